/** Runs the programs in examples/client, unmodified, against three real nodes. */
import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { KvU64, openKv } from '../../../../client/index.ts';
import type { Kv } from '../../../../client/index.ts';
import { TestCluster, waitFor } from '../../../support/cluster/cluster-process.ts';
import { slowElections } from '../../../support/cluster/kv-cluster.ts';
import { root } from '../client-process.ts';

const examples = join(root, 'examples', 'client');

let folder: string;
let cluster: TestCluster;
let kv: Kv;
beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'kvorum-examples-'));
  cluster = await TestCluster.start(3, slowElections);
  kv = await openKv(cluster.nodes.map(({ endpoint }) => endpoint));
});
afterAll(async () => {
  await kv[Symbol.asyncDispose]();
  await cluster.close();
  rmSync(folder, { recursive: true, force: true });
});

/** A running example and its output. */
class Program {
  readonly #child: ChildProcess;
  output = '';

  constructor(file: string) {
    this.#child = spawn(process.execPath, [join(examples, file)], {
      cwd: folder,
      env: { KVORUM_ENDPOINT: cluster.nodes[1]?.endpoint ?? '' },
    });
    for (const stream of [this.#child.stdout, this.#child.stderr]) {
      stream?.setEncoding('utf8').on('data', (text: string) => {
        this.output += text;
      });
    }
    running.add(this);
  }

  /** Waits for the exit, after sending `signal` if given, and returns the exit code. */
  async end(signal?: NodeJS.Signals): Promise<number | null> {
    running.delete(this);
    const { exitCode, signalCode } = this.#child;
    if (exitCode !== null || signalCode !== null) return exitCode;
    const closed = once(this.#child, 'close');
    if (signal !== undefined) this.#child.kill(signal);
    await closed;
    return this.#child.exitCode;
  }

  async prints(text: string): Promise<void> {
    await waitFor(text, () => (this.output.includes(text) ? true : undefined));
  }
}

const running = new Set<Program>();
afterEach(async () => {
  for (const program of running) await program.end('SIGKILL');
});

test('first.mjs adds people, reads them, and exits', async () => {
  const program = new Program('first.mjs');
  expect(await program.end()).toBe(0);
  expect(program.output).toBe(`added: true true false
Ada was born in 1815
Ada { born: 1815 }
Grace { born: 1906 }
people: 2n
`);
});

test('worker.mjs counts each order once although a worker is killed, and exits cleanly on SIGTERM', async () => {
  const count = 500;
  const sending = kv.atomic();
  for (let order = 0; order < count; order += 1) {
    sending.enqueue({ item: 'book', count: 2 }, { topic: 'orders' });
  }
  await sending.commit();
  const first = new Program('worker.mjs');
  await first.prints('sold');
  await first.end('SIGKILL');
  const second = new Program('worker.mjs');
  await waitFor('all orders', async () =>
    (await kv.count({ prefix: ['orders'] })) === count ? true : undefined,
  );
  expect((await kv.get(['sold', 'book'])).value).toEqual(new KvU64(2n * BigInt(count)));
  expect(await second.end('SIGTERM')).toBe(0);
  expect(second.output.replaceAll('sold 2 book\n', '')).toBe('');
});

test('mirror.mjs copies all users to its file, and catches up after a restart', async () => {
  const users = (): unknown => {
    const { users: copied } = JSON.parse(readFileSync(join(folder, 'users.json'), 'utf8')) as {
      readonly users: unknown;
    };
    return copied;
  };
  const copied = async (expected: object): Promise<void> => {
    await waitFor(JSON.stringify(expected), () => {
      const isThere = readdirSync(folder).includes('users.json');
      return isThere && JSON.stringify(users()) === JSON.stringify(expected) ? true : undefined;
    });
  };
  await kv.set(['users', 'ada'], 1);
  await kv.set(['users', 'bob'], 1);
  const first = new Program('mirror.mjs');
  await copied({ ada: 1, bob: 1 });
  await kv.set(['users', 'cyd'], 1);
  await copied({ ada: 1, bob: 1, cyd: 1 });
  await first.end('SIGKILL');
  await kv.atomic().delete(['users', 'bob']).set(['users', 'ada'], 2).commit();
  const second = new Program('mirror.mjs');
  await copied({ ada: 2, cyd: 1 });
  await second.end('SIGKILL');
  // A versionstamp from another cluster, which this one has not reached.
  const lost = { since: '00000000ffffffff0000', users: { eve: 1 } };
  writeFileSync(join(folder, 'users.json'), JSON.stringify(lost));
  const third = new Program('mirror.mjs');
  await copied({ ada: 2, cyd: 1 });
  await kv.delete(['users', 'cyd']);
  await copied({ ada: 2 });
  await third.end('SIGKILL');
  expect([first.output, second.output, third.output]).toEqual(['', '', '']);
});

test('online.mjs prints users as they come and go', async () => {
  const program = new Program('online.mjs');
  await program.prints('online: nobody\n');
  await kv.set(['online', 'ada'], true);
  await program.prints('online: ada\n');
  await kv.set(['online', 'bob'], true, { expireIn: 500 });
  await program.prints('online: ada, bob\n');
  await program.prints('online: ada, bob\nonline: ada\n');
  expect(program.output).toBe('online: nobody\nonline: ada\nonline: ada, bob\nonline: ada\n');
});

test('every example is run here and listed in the README', () => {
  const own = readFileSync(import.meta.filename, 'utf8');
  const readme = readFileSync(join(root, 'examples', 'README.md'), 'utf8');
  const files = readdirSync(examples);
  expect(files).toHaveLength(4);
  for (const file of files) {
    expect(own).toContain(`new Program('${file}')`);
    expect(readme).toContain(`(./client/${file})`);
  }
});
