/** For tests of large values in the state and in its change log. */
import { asLogIndex } from '../../../base/brand.ts';
import type { Entry } from '../../../raft/index.ts';
import type { EngineWrite } from '../../../storage/engine/engine.ts';
import { ValueLogEngine } from '../../../storage/engine/value-log/value-log-engine.ts';
import { entryChecksum } from '../../../storage/index.ts';
import type { ChangeReads, Command, Disk } from '../../../storage/index.ts';
import { decodeRecord } from '../../../storage/kv/model/record.ts';
import { SimEngine } from '../../../verify/sim/disk/sim-engine.ts';
import { immediateClock } from '../immediate-clock.ts';
import { entryOf } from './kv-fixture.ts';

/** Deliberate bugs. */
export type ValueLogFault = {
  readonly valueDisk?: (disk: Disk) => Disk;
  /** Changes what LevelDB's stand-in gets. */
  readonly batch?: (writes: readonly EngineWrite[]) => readonly EngineWrite[];
};

/** Opens a value log in `/values` on top of the simulator's engine. */
export async function openSimValueLog(
  disk: Disk,
  fileBytesMax: number,
  fault: ValueLogFault = {},
): Promise<ValueLogEngine> {
  const sim = await SimEngine.open({ directory: '/host', isBarrierOn: true }, disk);
  const host = {
    get: (key: string) => sim.get(key),
    fetch: async (key: string) => await sim.fetch(key),
    mayBlock: () => sim.mayBlock(),
    budget: { charge: () => undefined },
    snapshot: () => sim.snapshot(),
    write: async (writes: Iterable<EngineWrite>, beforeCommit?: () => Promise<void>) => {
      const batch = [...writes];
      await beforeCommit?.();
      await sim.write(fault.batch?.(batch) ?? batch);
    },
    tables: () => [],
    close: async () => await sim.close(),
  };
  await disk.makeDirectory('/values');
  const deps = { disk: fault.valueDisk?.(disk) ?? disk, clock: immediateClock };
  return await ValueLogEngine.open(host as never, { path: '/values', fileBytesMax }, deps);
}

/** Like `entryOf`, with the checksum from which apply derives a large value's. */
export function checkedEntryOf(index: number, command: Command): Entry {
  const entry = entryOf(index, command);
  return { ...entry, crc: entryChecksum(entry) };
}

export type FedChange = {
  readonly index: number;
  readonly key: string;
  readonly bytes: Uint8Array | undefined;
};

/** Returns all changes of the default database after `since`, or undefined if a feed would have to resync. */
export function readFeed(
  log: ChangeReads,
  since: number = log.oldest,
): readonly FedChange[] | undefined {
  const range = { slot: 0, start: new Uint8Array(), end: Uint8Array.of(255) };
  const fed: FedChange[] = [];
  for (let after = asLogIndex(since); after < log.newest;) {
    const found = log.read(range, after);
    if (found.kind === 'compacted') return undefined;
    for (const { index, changes } of found.commits)
      for (const { key, record } of changes)
        fed.push({
          index,
          key,
          bytes: record === undefined ? undefined : decodeRecord(record).value.bytes,
        });
    after = found.upTo;
  }
  return fed;
}
