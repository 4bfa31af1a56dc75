/** After an import, versionstamps are above the source's (N-10). */
import { Readable } from 'node:stream';
import { expect, onTestFinished, test, vi } from 'vitest';
import {
  encodeKey,
  formatVersionstamp,
  importedIndexMax,
  type KeyPart,
} from '../../../api/model/index.ts';
import { SystemClock, SystemRandom } from '../../../base/system.ts';
import { Channel, KvorumClient, QueueCalls } from '../../../client/core/index.ts';
import { openMemoryNode } from '../../../node/index.ts';
import {
  encodeItems,
  importItems,
  openStream,
  readDatabase,
} from '../../../tools/transfer/index.ts';
import { SourceStamps } from '../../../tools/transfer/import/source-stamps.ts';
import type { Entry } from '../../../tools/transfer/item.ts';
import { bytesValue, setOf } from '../../support/storage/kv-fixture.ts';
import { collect } from './fixtures.ts';

const clock = new SystemClock();
const prefix = new Uint8Array();
const stampOf = (index: number): string => `${index.toString(16).padStart(16, '0')}0000`;
/** Far ahead of the clock. */
const high = stampOf(importedIndexMax - 5);
const hosted = '0100000000c0ffe00000';

function entryOf(part: KeyPart, stamp?: string): Entry {
  const versionstamp = stamp === undefined ? undefined : Buffer.from(stamp, 'hex');
  return {
    kind: 'entry',
    key: encodeKey(['e', part]),
    value: bytesValue(1),
    expireAtMs: undefined,
    versionstamp,
  };
}

async function start() {
  const node = await openMemoryNode({ clock, random: new SystemRandom() });
  const dial = async () => await Promise.resolve(node.connect());
  const openChannel = (endpoint: string) => new Channel(endpoint, {}, { clock, dial });
  const kv = new KvorumClient({ endpoints: ['memory'], timeoutMs: 30_000 }, { clock, openChannel });
  onTestFinished(async () => {
    kv.close();
    await node.close();
  });
  const database = { kv, queues: new QueueCalls(kv), close: () => undefined };
  const notes = new Set<string>();
  const report = vi.fn<() => Promise<void>>();
  /** Returns the database's versionstamp afterwards. */
  const load = async (entries: readonly Entry[], format = 'ndjson') => {
    const file = Readable.from(encodeItems(Readable.from([entries]), { format, notes }));
    const source = await openStream('-', file, { prefix, notes });
    onTestFinished(() => source.close());
    const options = { prefix, notes, clock, report, isDryRun: false, restarts: false };
    await importItems(source, database, {
      ...options,
      ifExists: 'fail',
      keepsVersionstamps: true,
      onProgress: () => undefined,
    });
    return formatVersionstamp((await kv.read([])).readAt.versionstamp ?? prefix);
  };
  return { kv, database, notes, report, load };
}

test.each([
  ['an entry of NDJSON', [entryOf(1, high)], 'ndjson'],
  ['an entry of SQLite', [entryOf(1), entryOf(2, high)], 'sqlite'],
  ['a key', [entryOf(high)], 'ndjson'],
  ['a part of a string', [entryOf(`event:${high}:paid`)], 'sqlite'],
  [
    'a late batch',
    Array.from({ length: 4000 }, (_, at) => entryOf(at < 3999 ? at : high)),
    'ndjson',
  ],
] as const)('an import passes the versionstamp in %s', async (_, entries, format) => {
  const { load } = await start();
  expect((await load(entries, format)) > high).toBe(true);
});

test.each([hosted, stampOf(2 ** 53 - 2), 'f'.repeat(20)])(
  '%s leaves the range alone',
  async (stamp) => {
    const { load } = await start();
    const before = stampOf((Date.now() - 60_000) * 1024);
    const after = await load([entryOf(stamp, stamp)]);
    expect([before < after, after < high]).toEqual([true, true]);
  },
);

test('a resumed import passes the entries that were written without a jump', async () => {
  const { load, report } = await start();
  const withoutJump = vi.spyOn(SourceStamps.prototype, 'pass').mockResolvedValue();
  report.mockRejectedValueOnce(new Error('killed'));
  await expect(load([entryOf(1, high)])).rejects.toThrow('killed');
  withoutJump.mockRestore();
  expect((await load([entryOf(1, high)])) > high).toBe(true);
});

test('nothing is imported into a cluster that ignores the jump', async () => {
  const { kv, database, load, notes } = await start();
  const atomic = kv.atomic.bind(kv);
  vi.spyOn(kv, 'atomic').mockImplementation(({ checks, mutations }) =>
    atomic({ checks, mutations }),
  );
  await expect(load([entryOf(1, high)])).rejects.toThrow('upgrade the cluster');
  expect(await collect(readDatabase(database, prefix, notes))).toEqual([]);
});

test.each([
  ['kvorum.import', importedIndexMax + 1, 'at most'],
  ['other', 1, 'sets a key under'],
])('a jump with the key %s to %d is refused', async (name, importedIndex, text) => {
  const { kv } = await start();
  const mutations = [setOf([name, 1], bytesValue(1))];
  await expect(kv.atomic({ checks: [], mutations, importedIndex })).rejects.toThrow(text);
});

test.each([stampOf(7), undefined])(
  'a random id in a key is no versionstamp, if its entry has %s',
  async (stamp) => {
    const { load } = await start();
    expect((await load([entryOf(`${high.slice(0, 16)}9c4e`, stamp)])) < high).toBe(true);
  },
);
