import { expect, test } from 'vitest';
import { diskReadCounter } from '../../../storage/disk/disk-reads.ts';

test('the count follows the faults and reads of this thread, and ignores other threads', () => {
  let [ofProcess, faults, bytes] = [0, 7, 4096];
  const count = diskReadCounter({
    countOfProcess: () => (ofProcess += 1),
    readThreadFile: (name) =>
      name === 'stat'
        ? `51 (a) b) R 1 51 51 0 -1 4194304 ${ofProcess} 0 ${faults} 0 ${ofProcess} 3\n`
        : `rchar: ${ofProcess}\nread_bytes: ${bytes}\nwrite_bytes: ${ofProcess}\n`,
  });
  const first = count();
  expect(count()).toBe(first);
  faults += 1;
  const second = count();
  bytes += 512;
  expect(new Set([first, second, count()]).size).toBe(3);
});

test.each(['missing', 'empty'])('the process counts if the files of a thread are %s', (kind) => {
  const readThreadFile = () => {
    if (kind === 'missing') throw new Error('ENOENT');
    return '';
  };
  expect(diskReadCounter({ countOfProcess: () => 12, readThreadFile })()).toBe(12);
});
