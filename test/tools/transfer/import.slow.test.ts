/** Stops an import at each of its commits, before and after the commit is applied. */
import { Readable } from 'node:stream';
import { expect, onTestFinished, test } from 'vitest';
import { SystemClock, SystemRandom } from '../../../base/system.ts';
import { Channel, KvorumCallError, KvorumClient } from '../../../client/core/index.ts';
import { openMemoryNode } from '../../../node/index.ts';
import { importItems, openStream, type Database } from '../../../tools/transfer/index.ts';
import { messageLine, typedLine } from './fixtures.ts';

const clock = new SystemClock();
const report = async () => await Promise.resolve();
const prefix = new Uint8Array();
const lines = Array.from({ length: 1200 }, (_, at) =>
  at % 10 === 0 ? messageLine(at) : typedLine(at),
);
const lost = new KvorumCallError('lost', {
  code: 'OUTCOME_UNKNOWN',
  retryable: false,
  outcome: 'unknown',
  grpcCode: 2,
  endpoint: '',
});

async function start() {
  const node = await openMemoryNode({ clock, random: new SystemRandom(), log: undefined });
  const dial = async () => await Promise.resolve(node.connect());
  const openChannel = (endpoint: string) => new Channel(endpoint, {}, { clock, dial });
  const client = new KvorumClient(
    { endpoints: ['memory'], timeoutMs: 30_000 },
    { clock, openChannel },
  );
  onTestFinished(async () => {
    client.close();
    await node.close();
  });
  const seen = { messages: 0 };
  /** `fault` is called before and after each commit. */
  const run = async (
    given: string[],
    fault = (_step: number): void => undefined,
    restarts = false,
  ) => {
    let step = 0;
    const atomic: KvorumClient['atomic'] = async (write) => {
      fault(step++);
      const outcome = await client.atomic(write);
      if (outcome.kind === 'committed') seen.messages += write.enqueues?.length ?? 0;
      fault(step++);
      return outcome;
    };
    const kv = {
      atomic,
      call: client.call.bind(client),
      read: client.read.bind(client),
      list: client.list.bind(client),
    };
    const database = {
      kv,
      queues: { stats: async () => await Promise.resolve([]) },
    } as unknown as Database;
    const source = await openStream('-', Readable.from([Buffer.from(given.join(''))]), {
      prefix,
      notes: new Set(),
    });
    const ifExists = restarts ? 'overwrite' : 'fail';
    await importItems(source, database, {
      prefix,
      ifExists,
      isDryRun: false,
      restarts,
      clock,
      onProgress: () => undefined,
      report,
    });
  };
  const totals = async () => {
    let entries = 0;
    for await (const page of client.list({ prefix })) entries += page.entries.length;
    return { entries, messages: seen.messages };
  };
  return { run, totals };
}

const failAt =
  (at: number, error = new Error('killed')) =>
  (step: number) => {
    if (step === at) throw error;
  };

test.each([0, 1, 2, 3, 4, 5, 6])('resumes after a crash at step %i', async (step) => {
  const { run, totals } = await start();
  await expect(run(lines, failAt(step))).rejects.toThrow('killed');
  await run(lines);
  expect(await totals()).toEqual({ entries: 1080, messages: 120 });
});

test.each([1, 2, 3, 5, 7])('resolves an unknown outcome at step %i', async (step) => {
  const { run, totals } = await start();
  await run(lines, failAt(step, lost));
  expect(await totals()).toEqual({ entries: 1080, messages: 120 });
});

test('does not resume from a source that has changed, unless it starts over', async () => {
  const { run, totals } = await start();
  await expect(run(lines, failAt(3))).rejects.toThrow('killed');
  const changed = [typedLine(-1), ...lines];
  await expect(run(changed)).rejects.toThrow('start over with --restart');
  await run(changed, undefined, true);
  expect(await totals()).toEqual({ entries: 1081, messages: 120 });
});

test('a repeated key is a conflict, and leaves no marker', async () => {
  const { run, totals } = await start();
  await expect(run([typedLine(1), typedLine(1)])).rejects.toThrow('line 2: the key ["n",1] exists');
  expect(await totals()).toEqual({ entries: 0, messages: 0 });
});

const sorted = (from: number, count: number) =>
  Array.from({ length: count }, (_, at) => typedLine(from + at));

test('finds a key that the batch before is still committing', async () => {
  const { run } = await start();
  await expect(run([...sorted(0, 999), ...sorted(998, 5)])).rejects.toThrow(
    'line 1000: the key ["n",998] exists',
  );
});

test('finds an existing key in a later batch', async () => {
  const { run } = await start();
  await run([typedLine(1002)]);
  await expect(run(sorted(0, 1005))).rejects.toThrow('the key ["n",1002] exists');
});
