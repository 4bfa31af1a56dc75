import { expect, test } from 'vitest';
import { nameOfArchive } from '../../../../storage/backup/repository.ts';
import { DirectoryStore } from '../../../../storage/backup/stores/directory-store.ts';
import { findInRepository } from '../../../../cmd/backup/restore/source.ts';
import type { SourceOptions } from '../../../../storage/backup/restore/index.ts';
import {
  fullHeader,
  logHeader,
  streamOf,
  temporaryDirectory,
} from '../../../storage/backup/samples.ts';
import { readRepository } from '../../../../storage/backup/index.ts';

test('a restore to the end is refused if a segment in between is missing', async () => {
  const store = new DirectoryStore(temporaryDirectory());
  for (const header of [fullHeader(7), logHeader(8, 10), logHeader(14, 15)]) {
    await store.put(nameOfArchive(header, false), streamOf(Uint8Array.of(0)));
  }
  const choice = { goal: { kind: 'end' }, cluster: undefined, database: undefined } as const;
  await expect(
    findInRepository(await readRepository(store), choice, { store } as unknown as SourceOptions),
  ).rejects.toThrow('is missing. To restore up to there, pass --at 000000000000000a0000');
});
