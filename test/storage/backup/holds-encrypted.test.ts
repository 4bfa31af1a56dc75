import { expect, test } from 'vitest';
import { holdsEncrypted, type Store } from '../../../storage/backup/index.ts';

const [first, second] = ['1', '2'].map((digit) => digit.repeat(32));
const log = Array.from({ length: 1000 }, (_, at) => `${first}/log/${at}.kvlog`);

test.each([
  [[`${second}/full/01.kvbackup`], false],
  [[`${second}/full/01.kvbackup.age`, `${second}/full/02.kvbackup`], true],
  [[`${second}/history/2-20300101T000000.000Z`, `${second}/full-2/01.kvbackup.age`], true],
  [['today.kvbackup.age'], true],
  [['other/today.kvbackup.age', 'notes.age'], false],
])('a bucket with %j holds encrypted backups: %s', async (names, expected) => {
  let listed = 0;
  const list: Store['list'] = async function* (folder, { startAfter = '' } = {}) {
    for (const name of [...log, ...names].toSorted()) {
      if (!name.startsWith(folder) || name <= startAfter) continue;
      listed += 1;
      yield await Promise.resolve({ name, bytes: 0 });
    }
  };
  expect(await holdsEncrypted({ list } as Store, new AbortController().signal)).toBe(expected);
  expect(listed).toBeLessThan(10);
});
