/** A history of six log entries, and backups of it. */
import { writeLog } from '../../../../storage/backup/format/write-archive.ts';
import { nameOfArchive, openFullBackup } from '../../../../storage/backup/index.ts';
import { asClusterId, asTerm, asWallMs } from '../../../../base/brand.ts';
import type { Entry } from '../../../../raft/index.ts';
import { encodeKey } from '../../../../api/model/index.ts';
import { entryChecksum, type Command } from '../../../../storage/index.ts';
import { immediateClock as clock } from '../../../support/immediate-clock.ts';
import {
  atomic,
  bytesValue,
  entryOf,
  openMachine,
  setOf,
} from '../../../support/storage/kv-fixture.ts';
import { MemoryDirectory } from '../../../support/storage/memory-directory.ts';
import { bytesOf } from '../samples.ts';

export type Objects = Map<string, Buffer>;

export const clusterId = asClusterId('c'.repeat(32));
const set = (name: string, byte: number) => setOf([name], bytesValue(byte));
/** Entry i has the log time 1000 + i. */
const commands: readonly Command[] = [
  { kind: 'raiseClusterVersion', term: asTerm(1), version: 2 },
  atomic({ mutations: [set('a', 2)] }),
  atomic({ mutations: [set('b', 3)] }),
  { ...atomic({ mutations: [set('a', 4), set('b', 4), set('c', 4)] }), areSeparate: true },
  atomic({ mutations: [{ kind: 'delete', key: encodeKey(['a']) }] }),
  atomic({ mutations: [set('c', 6)] }),
];

/** Returns full backups at the given indexes, and segments from one index to another, by name. `later` extends the history. */
export async function backUp(
  fulls: readonly number[],
  segments: readonly number[][],
  hash?: string,
  later: readonly Command[] = [],
): Promise<Objects> {
  const entries = [...commands, ...later].map((command, at): Entry => {
    const entry = entryOf(at + 1, command);
    return { ...entry, crc: entryChecksum(entry) };
  });
  const objects: Objects = new Map();
  const machine = await openMachine(new MemoryDirectory(), clock);
  for (const entry of entries) {
    machine.apply([entry]);
    if (fulls.includes(entry.index)) {
      const full = openFullBackup(machine, { clusterId, clock });
      objects.set(nameOfArchive(full.header, false), await bytesOf(full.bytes));
      full.close();
    }
    for (const [from = 0] of segments.filter(([, to]) => to === entry.index)) {
      const held = entries.slice(from - 1, entry.index);
      const { index, stampedAt } = held[0] ?? entry;
      const header = {
        kind: 'log',
        clusterId,
        clusterVersion: 2,
        savedAt: asWallMs(0),
        first: { index, time: stampedAt },
        last: { index: entry.index, term: entry.term, time: entry.stampedAt },
        hash: hash ?? machine.hashAt(entry.index),
      } as const;
      objects.set(nameOfArchive(header, false), await bytesOf(writeLog(header, [held])));
    }
  }
  await machine.close();
  return objects;
}
