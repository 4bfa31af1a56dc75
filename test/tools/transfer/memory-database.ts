import { Readable } from 'node:stream';
import { onTestFinished } from 'vitest';
import { asMonotonicMs } from '../../../base/brand.ts';
import { withWall } from '../../../base/clock.ts';
import { SystemClock, SystemRandom } from '../../../base/system.ts';
import { Channel, KvorumClient, QueueCalls } from '../../../client/core/index.ts';
import { openMemoryNode } from '../../../node/index.ts';
import type { ImportOptions } from '../../../tools/transfer/import/import.ts';
import { encodeItems, importItems, openStream } from '../../../tools/transfer/index.ts';
import { readDatabase, syncItems, type Format } from '../../../tools/transfer/index.ts';
import type { SyncOptions } from '../../../tools/transfer/sync/options.ts';
import { collect } from './fixtures.ts';

const clock = new SystemClock();
/** Each look at the monotonic time takes a minute, so a pass does not wait for one that was killed. */
let minutes = 0;
const hurriedClock = {
  ...withWall(clock, () => clock.wall()),
  monotonic: () => asMonotonicMs(60_000 * (minutes += 1)),
};
const all = new Uint8Array();
const report = async () => await Promise.resolve();
const onWrite = () => undefined;

/** A database in memory, with its imports and exports. `load` and `sync` return their notes. */
export async function openMemoryDatabase() {
  const node = await openMemoryNode({ clock, random: new SystemRandom(), log: undefined });
  const dial = async () => await Promise.resolve(node.connect());
  const openChannel = (endpoint: string) => new Channel(endpoint, {}, { clock, dial });
  const kv = new KvorumClient({ endpoints: ['memory'], timeoutMs: 30_000 }, { clock, openChannel });
  onTestFinished(async () => {
    kv.close();
    await node.close();
  });
  const database = { kv, queues: new QueueCalls(kv), close: () => undefined };
  const open = async (file: string | Buffer, prefix: Uint8Array = all) => {
    const notes = new Set<string>();
    const source = await openStream('-', Readable.from([Buffer.from(file)]), { prefix, notes });
    onTestFinished(() => source.close());
    return { source, shared: { prefix, notes, clock, onProgress: () => undefined } };
  };
  return {
    ...database,
    time: node.time,
    items: async () => await collect(readDatabase(database, all, new Set())),
    save: async (format: Format, prefix: Uint8Array = all) => {
      const notes = new Set<string>();
      const bytes = encodeItems(readDatabase(database, prefix, notes), { format, notes });
      return Buffer.concat(await Array.fromAsync(bytes));
    },
    load: async (file: string | Buffer, options: Partial<ImportOptions> = {}) => {
      const { source, shared } = await open(file, options.prefix);
      const defaults = { ifExists: 'fail', isDryRun: false, restarts: false, report } as const;
      await importItems(source, database, { ...shared, ...defaults, ...options });
      return [...shared.notes].join('\n');
    },
    sync: async (file: string | Buffer, options: Partial<SyncOptions> = {}) => {
      const { source, shared } = await open(file);
      const rewrites = { expiries: [], mappedPrefixes: [], keepsVersionstamps: false };
      const defaults = { mode: 'write', deletes: false, discardsChanges: false } as const;
      await syncItems(source, database, {
        ...shared,
        ...rewrites,
        ...defaults,
        clock: hurriedClock,
        onWrite,
        ...options,
      });
      return [...shared.notes].join('\n');
    },
  };
}
