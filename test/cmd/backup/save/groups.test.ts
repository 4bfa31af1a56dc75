import { expect, test } from 'vitest';
import { saveGroups } from '../../../../cmd/backup/save/groups.ts';
import { CommandError } from '../../../../cmd/common/errors.ts';
import { clusterId, fullHeader } from '../../../storage/backup/samples.ts';

const names = ['g1', 'g2'];

/** `ownerAt` gives the group of the only database during each save. Returns the groups in the order of their saves. */
async function save(ownerAt: (count: number, saved: number) => number) {
  const asked: string[] = [];
  await saveGroups(names, async (name) => {
    const [version, number] = [asked.push(name), names.indexOf(name)];
    const owner = ownerAt(version, number);
    const group = {
      rootId: clusterId,
      number,
      name,
      names,
      version,
      residences: [[0, owner]],
      owned: owner === number ? [0] : [],
    };
    return await Promise.resolve({ header: { ...fullHeader(), group } });
  });
  return asked;
}

test('a group is saved again only if a database has moved there since', async () => {
  expect(await save(() => 1)).toEqual(['g1', 'g2']);
  expect(await save((count) => (count === 1 ? 0 : 1))).toEqual(['g1', 'g2']);
  expect(await save((count) => (count === 1 ? 1 : 0))).toEqual(['g1', 'g2', 'g1']);
});

test('a database that escapes every save is a failure', async () => {
  await expect(save((_, saved) => 1 - saved)).rejects.toThrow('1 database kept moving');
});

test('a group that is down is named, after the others are saved', async () => {
  const saving = save((_, saved) => {
    if (saved === 0) throw new CommandError('down', { code: 'UNAVAILABLE', exitCode: 6 });
    return 1;
  });
  await expect(saving).rejects.toThrow('group g1 failed (down). Saved: g2');
});
