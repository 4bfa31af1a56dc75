import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { SystemClock } from '../../../base/system.ts';
import { encodeOperand } from '../../../cmd/kv/value-syntax.ts';
import { runProgram } from '../../../cmd/program.ts';
import type { ProgramDeps } from '../../../cmd/program.ts';
import { encodeKey } from '../../../api/model/index.ts';
import { FakeClient } from '../fake-client.ts';
import { FakeIo } from '../fake-io.ts';

let io: FakeIo;
let client: FakeClient;
beforeEach(() => {
  io = new FakeIo();
  client = new FakeClient();
});

async function kv(...args: string[]): Promise<number> {
  const deps = { io, clock: new SystemClock(), version: '0', openClient: () => client };
  return await runProgram(['kv', ...args], deps as unknown as ProgramDeps);
}

function add(name: string, expireAtMs?: number | null): void {
  const value = { encoding: 'bytes', bytes: Buffer.of(1) } as const;
  const entry = { key: encodeKey([name]), value, versionstamp: new Uint8Array(10) };
  client.add({ ...entry, ...(expireAtMs !== undefined && { expireAtMs }) });
}

const mutations = () => client.writes.flatMap((write) => write.mutations);

describe('delete', () => {
  const prefix = encodeKey(['a']);

  test.each([
    [['--prefix', 'a/'], Buffer.of(...prefix, 0), Buffer.of(...prefix, 0xff)],
    [['--start', 'a', '--end', 'b'], prefix, encodeKey(['b'])],
    [['--start', 'a'], prefix, Buffer.of(0xff)],
    [['--all'], Buffer.of(0), Buffer.of(0xff)],
  ])('%j --yes is one mutation, and reads nothing', async (args, key, end) => {
    expect(await kv('delete', ...args, '--yes')).toBe(0);
    expect(mutations()).toEqual([{ kind: 'deleteRange', key, end }]);
    expect(client.lists).toEqual([]);
  });

  test.each([
    [['--prefix', 'a'], 'pass --yes'],
    [['--all'], 'in the whole database; pass --yes'],
    [['--yes'], 'specify either keys, or a range'],
    [['a', '--prefix', 'b', '--yes'], 'specify either keys, or a range'],
    [['--prefix', '', '--yes'], 'use --all'],
    [['--prefix', '/', '--yes'], 'use --all'],
    [['--start', '', '--end', 'b', '--yes'], 'use --all'],
    [['--all', '--prefix', 'a', '--yes'], 'cannot be combined'],
    [['--start', 'b', '--end', 'a', '--yes'], 'greater than end'],
  ])('%j deletes nothing', async (args, problem) => {
    expect(await kv('delete', ...args)).toBe(2);
    expect(io.stderr).toContain(problem);
    expect(client.writes).toEqual([]);
  });

  test('--dry-run counts, even with --yes', async () => {
    for (const name of ['a', 'b', 'c']) add(name);
    await kv('delete', '--prefix', 'p', '--dry-run', '--yes');
    await kv('delete', 'a', 'a', 'gone', '--dry-run');
    expect(io.stdout).toBe(
      'would permanently delete 3 entries under p/\nwould permanently delete 1 entry\n',
    );
    expect(client.writes).toEqual([]);
  });

  test.each([
    ['y', 0, 1],
    ['', 1, 0],
  ])('on a terminal, the reply %j to the prompt gives exit %i', async (typed, code, writes) => {
    add('a');
    Object.assign(io, { stdinIsTerminal: true, typed });
    expect(await kv('delete', '--prefix', 'p')).toBe(code);
    expect(io.questions[0]).toContain('permanently delete 1 entry under p/');
    expect(client.writes).toHaveLength(writes);
  });
});

describe('expiry', () => {
  test('is shown alone, and beside entries', async () => {
    add('a', 5000);
    add('b', null);
    expect([
      await kv('expiry', 'a'),
      await kv('expiry', 'b'),
      await kv('expiry', 'c', '--quiet'),
    ]).toEqual([0, 0, 3]);
    expect(io.stdout).toBe('1970-01-01T00:00:05.000Z\nnever\n');
    await kv('get', 'a', 'b', '--with-expiry');
    expect(io.stdout).toMatch(/EXPIRES\na .*05\.000Z\nb .*never\n$/);
    await kv('list', '--with-expiry', '--output', 'ndjson');
    expect(io.stdout).toMatch(/"expireAt":"1970.*\n.*"expireAt":null}\n$/);
    expect([...client.readOptions, ...client.lists].every((each) => each.withExpiry)).toBe(true);
  });

  test('is changed or cleared, but not both', async () => {
    await kv('expiry', 'a', '--expire-in', '1m');
    await kv('expiry', 'a', '--clear');
    expect(await kv('expiry', 'a', '--clear', '--expire-in', '1m')).toBe(2);
    const change = { kind: 'setExpiry', key: encodeKey(['a']) };
    expect(mutations()).toEqual([{ ...change, expiry: { kind: 'in', ms: 60_000 } }, change]);
  });

  test('of an absent key exits with 3', async () => {
    client.result = { kind: 'conflict', failedChecks: [], missingEntries: [0] };
    expect(await kv('expiry', 'a', '--clear')).toBe(3);
    expect(io.stderr).toContain('not found, nothing was changed: a');
  });
});

test('an atomic operation reads standard input only once', async () => {
  expect(await kv('atomic', '--set', 'a=text:-', '--set', 'b=text:-')).toBe(2);
  expect(client.writes).toEqual([]);
});

describe('blob', () => {
  let directory = '';
  let file = '';
  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'kvorum-blob-'));
    file = join(directory, 'file');
    writeFileSync(file, 'old');
  });
  afterEach(() => rmSync(directory, { recursive: true }));
  const contents = () =>
    readdirSync(directory).map((name) => readFileSync(join(directory, name), 'utf8'));

  test('put uploads a file or standard input, then commits it', async () => {
    io.stdin = ' new';
    expect(await kv('blob', 'put', 'a', file, '--expire-in', '1s')).toBe(0);
    expect(mutations()[0]).toMatchObject({ kind: 'setBlob', bytes: 3, expiry: { ms: 1000 } });
    expect(await kv('blob', 'put', 'a', '-')).toBe(0);
    expect(client.uploaded).toBe('old new');
    expect([
      await kv('blob', 'put', 'a', directory),
      await kv('blob', 'put', 'a', `${file}2`),
    ]).toEqual([2, 2]);
  });

  test('get replaces a file, or writes only the bytes to standard output', async () => {
    client.blobParts = ['ne', 'w'];
    expect(await kv('blob', 'get', 'a')).toBe(0);
    expect(io.stdout).toBe('new');
    expect(await kv('blob', 'get', 'a', file)).toBe(0);
    expect(contents()).toEqual(['new']);
  });

  test.each([
    [[], 3],
    [['ne', new Error('lost')], 1],
  ])('a get of %j exits with %i, and leaves the file as it was', async (parts, code) => {
    client.blobParts = parts;
    expect(await kv('blob', 'get', 'a', file)).toBe(code);
    expect(contents()).toEqual(['old']);
  });

  test('an interrupted get leaves no partial file', async () => {
    const end = new AbortController();
    // The abort may come before the write has returned, and the file would then stay open.
    const ended = once(end.signal, 'abort');
    client.blobs.read = async function* () {
      yield { data: Buffer.from('ne') };
      await ended;
    };
    const running = kv('blob', 'get', 'a', file);
    await vi.waitFor(() => expect(contents()).toContain('ne'), { interval: 1, timeout: 30_000 });
    io.interrupt();
    expect(await running).toBe(130);
    expect(contents()).toEqual(['old']);
    end.abort();
  });
});

test('incr takes a negative amount, and prints the counter with its expiry', async () => {
  const counters = [{ value: encodeOperand('-5', 'number'), expireAtMs: 1_700_000_000_000 }];
  const atomic = vi
    .spyOn(client, 'atomic')
    .mockResolvedValue({ kind: 'committed', versionstamp: new Uint8Array(10), counters });
  expect(await kv('incr', 'a', '-5', '--expire-in', '1m', '--output', 'json')).toBe(0);
  expect(atomic.mock.lastCall?.[0].mutations).toEqual([
    {
      kind: 'increment',
      key: encodeKey(['a']),
      value: counters[0]?.value,
      expiry: { kind: 'in', ms: 60_000 },
    },
  ]);
  expect(JSON.parse(io.stdout)).toMatchObject({ value: -5, expireAt: '2023-11-14T22:13:20.000Z' });
});

test('incr sends its bounds, and exits with 4 outside them', async () => {
  const atomic = vi
    .spyOn(client, 'atomic')
    .mockResolvedValue({ kind: 'conflict', failedChecks: [], outOfBounds: [0] });
  expect(await kv('incr', 'a', '--min', '-2', '--max', '0')).toBe(4);
  const [min, max] = ['-2', '0'].map((text) => encodeOperand(text, 'number').bytes);
  expect(atomic.mock.lastCall?.[0].mutations).toMatchObject([
    { kind: 'boundedIncrement', min, max },
  ]);
  expect(io.stderr).toContain('out of bounds');
  expect(await kv('incr', 'a', '--max', 'many')).toBe(2);
});
