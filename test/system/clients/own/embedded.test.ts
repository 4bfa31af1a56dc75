/** Tests an embedded node: the compatibility cases, clean exits, and kills. */
import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { openKv } from '../../../../client/index.ts';
import { reasonNotToRun } from '../case.ts';
import { catalog } from '../cases/catalog.ts';
import { root, runCases } from '../client-process.ts';

/** The cases about tokens, which an embedded node does not use. */
const casesOfServers: ReadonlySet<number> = new Set([195]);
const casesMsMax = 600_000;

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'kvorum-embedded-'));
});
afterEach(() => {
  rmSync(folder, { recursive: true, force: true });
});

test(
  'an embedded node passes the same cases as a cluster',
  async () => {
    const numbers = catalog.flatMap((it) =>
      'leftOut' in it || 'writer' in it || casesOfServers.has(it.number)
        ? []
        : reasonNotToRun(it, 'kvorum', 'kvorum') === undefined
          ? [it.number]
          : [],
    );
    const target = { path: '', grpc: join(folder, 'data') };
    const results = await runCases('kvorum', target, { only: numbers });
    expect(results.filter(({ outcome }) => outcome === 'failed')).toEqual([]);
    expect(results.map(({ number }) => number).toSorted((a, b) => a - b)).toEqual(
      numbers.toSorted((a, b) => a - b),
    );
    expect(results.length).toBeGreaterThan(80);
  },
  casesMsMax,
);

/** Starts a program with the client's path and the data directory as its arguments. */
function start(program: string): ChildProcess {
  const path = join(folder, 'program.mjs');
  writeFileSync(path, program);
  const client = join(root, 'dist', 'client', 'index.js');
  const args = [path, client, join(folder, 'data')];
  return spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'pipe'] });
}

async function outputOf(child: ChildProcess): Promise<string> {
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream?.setEncoding('utf8').on('data', (text: string) => {
      output += text;
    });
  }
  await once(child, 'close');
  return output;
}

const opening = `
const { openKv } = await import(process.argv[2]);
const kv = await openKv(process.argv[3]);
`;

test('a program exits by itself after close(), and the node prints nothing', async () => {
  const use = `
const listening = kv.listenQueue((message) => { console.log(message); kv.close(); });
await kv.enqueue('hello');
await listening;
`;
  const child = start(opening + use);
  expect(await outputOf(child)).toBe('hello\n');
  expect(child.exitCode).toBe(0);
});

test('the server code is loaded only when a directory is first opened', async () => {
  const child = start(`
import { createRequire } from 'node:module';
const { cache } = createRequire(import.meta.url);
const count = () => Object.keys(cache).filter((path) => /@grpc|classic-level/.test(path)).length;
const { openKv } = await import(process.argv[2]);
const before = count();
const kv = await openKv(process.argv[3]);
console.log(before, count() > 0);
kv.close();
`);
  expect(await outputOf(child)).toBe('0 true\n');
});

test('a killed program loses no acknowledged write', async () => {
  const data = join(folder, 'data');
  let last = 0;
  for (const until of [100, 200, 300]) {
    const child = start(`${opening}
for (let at = ${last + 1}; ; at += 1) {
  const key = ['row', at];
  await kv.atomic().check({ key, versionstamp: null }).set(key, at).sum(['count'], 1n).commit();
  console.log(at);
}
`);
    for await (const line of createInterface({ input: child.stdout ?? process.stdin })) {
      last = Number(line);
      if (last < until) continue;
      // The directory is locked against other processes meanwhile.
      await expect(openKv(data)).rejects.toMatchObject({ code: 'LOCKED' });
      child.kill('SIGKILL');
      break;
    }
    if (child.signalCode === null) await once(child, 'exit');
  }
  const kv = await openKv(data);
  const rows = await kv.count({ prefix: ['row'] });
  expect(rows).toBeGreaterThanOrEqual(last);
  const { value } = await kv.get<{ readonly value: bigint }>(['count']);
  expect(Number(value?.value)).toBe(rows);
  await kv[Symbol.asyncDispose]();
});
