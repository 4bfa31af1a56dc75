import { expect, test } from 'vitest';
import { choosePartBytes } from '../../../../cmd/backup/save/kept.ts';
import type { Store } from '../../../../storage/backup/index.ts';

test.each([
  [1, 8],
  [100, 128],
  [157, 200],
  [5000, 200],
])('a named S3 object of %i GiB is one upload, with parts of %i MiB', (gib, mib) => {
  const store = { multipart: {} } as unknown as Store;
  expect(choosePartBytes({ kind: 'archive', store, name: 'x' }, gib * 2 ** 30)).toBe(mib * 2 ** 20);
});
