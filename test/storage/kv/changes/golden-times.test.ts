/** Pins the stored change log on both sides of the rise to cluster version 7. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { encodeKey } from '../../../../api/model/index.ts';
import { asLogIndex, asTerm, asWallMs } from '../../../../base/brand.ts';
import type { Command } from '../../../../storage/index.ts';
import { changeLogPrefix } from '../../../../storage/kv/model/keyspace.ts';
import { envelopeLength } from '../../../../storage/kv/record-checksum.ts';
import { forEachRecord } from '../../../../storage/kv/scan/engine-scan.ts';
import { immediateClock } from '../../../support/immediate-clock.ts';
import { replacementOf, uuidOf } from '../../../support/rpc/catalog-fixture.ts';
import {
  atomic,
  bytesValue,
  entryOf,
  openMachine,
  setOf,
} from '../../../support/storage/kv-fixture.ts';
import { MemoryDirectory } from '../../../support/storage/memory-directory.ts';

const startMs = Date.UTC(2030, 0, 1);
const raise = (version: number): Command => ({
  kind: 'raiseClusterVersion',
  term: asTerm(1),
  version,
});
const set = atomic({ mutations: [setOf(['a'], bytesValue(1))] });

test('the change log has times only from version 7, and is read back in both forms', async () => {
  const directory = new MemoryDirectory();
  const machine = await openMachine(directory, immediateClock);
  const store = async (...commands: readonly Command[]) => {
    for (const command of commands) {
      const entry = entryOf(machine.lastApplied + 1, command);
      machine.apply([{ ...entry, stampedAt: asWallMs(startMs + entry.index) }]);
    }
    await machine.checkpoint();
    const records: string[] = [];
    await forEachRecord(directory.engine, changeLogPrefix, (key, text) =>
      records.push(`${key.slice(0, 2)} ${text.slice(envelopeLength)}`),
    );
    return {
      records,
      file: Buffer.from(directory.files.disk.contents('/1/1') ?? []).toString('hex'),
    };
  };
  const copy: Command = { kind: 'createDatabase', id: uuidOf(1), name: 'copy' };
  const stored = {
    6: await store(raise(6), set),
    7: await store(raise(7), set, copy, replacementOf(0, 1, 2), atomic({})),
  };
  const golden = new URL('../../golden/change-times.json', import.meta.url);
  expect(stored).toEqual(JSON.parse(readFileSync(golden, 'utf8')));
  await machine.close();
  const { changes } = await openMachine(directory.reopen(), immediateClock);
  const range = { slot: 0, start: encodeKey(['a']), end: encodeKey(['b']) };
  expect(changes.read(range, asLogIndex(0))).toMatchObject({
    commits: [
      { index: 2, timeMs: undefined },
      { index: 4, timeMs: startMs + 4 },
    ],
    upTo: 6,
  });
});
