import { expect, test } from 'vitest';
import { asNodeId } from '../../../base/brand.ts';
import { previewChange, previewTransfer } from '../../../cmd/cluster/change-preview.ts';
import { CommandError } from '../../../cmd/common/errors.ts';
import type { AdminChange } from '../../../api/admin.ts';
import { idOf, sampleMembers } from '../node-status.ts';
import type { ClusterMembers } from '../../../api/index.ts';

const three = sampleMembers();
/** n3 is a learner. */
const two: ClusterMembers = {
  ...three,
  members: three.members.map((member) => ({ ...member, voter: member.name !== 'n3' })),
};
const add = { kind: 'add', peerAddress: 'h:1', staysLearner: false, replaces: undefined } as const;

test.each<[AdminChange, ClusterMembers, string]>([
  [
    add,
    three,
    'add the node at h:1 as a learner, to be promoted once it catches up; the cluster will have 4 voters and tolerate 1 failure',
  ],
  [
    { ...add, staysLearner: true },
    three,
    'add the node at h:1 as a permanent learner; the cluster will have 3 voters and tolerate 1 failure',
  ],
  [
    { ...add, replaces: 'n3' },
    three,
    `add the node at h:1 to replace voter n3 (${idOf('n3')}); ` +
      'the cluster will have 3 voters and tolerate 1 failure',
  ],
  [
    { kind: 'remove', member: 'n3' },
    three,
    `permanently remove voter n3 (${idOf('n3')}); the cluster will have 2 voters and tolerate 0 failures`,
  ],
  [
    { kind: 'remove', member: idOf('n3') },
    two,
    `permanently remove learner n3 (${idOf('n3')}); the cluster will have 2 voters and tolerate 0 failures`,
  ],
  [
    { kind: 'promote', member: 'n3' },
    two,
    `promote learner n3 (${idOf('n3')}); the cluster will have 3 voters and tolerate 1 failure`,
  ],
  [
    { kind: 'demote', member: 'n2' },
    two,
    `demote voter n2 (${idOf('n2')}); the cluster will have 1 voter and tolerate 0 failures`,
  ],
  [
    { kind: 'replace', dead: 'n2', replacement: 'n3' },
    two,
    `permanently remove voter n2 (${idOf('n2')}) and replace it with learner n3 (${idOf('n3')})`,
  ],
  [
    { kind: 'replace', dead: 'n2', replacement: 'h:1' },
    two,
    `permanently remove voter n2 (${idOf('n2')}) and replace it with the node at h:1`,
  ],
  [
    { kind: 'replace', dead: 'n2', replacement: 'n1' },
    three,
    `permanently remove voter n2 (${idOf('n2')}) (n1 is already a voter); ` +
      'the cluster will have 2 voters and tolerate 0 failures',
  ],
  [
    { kind: 'replace', dead: 'n0', replacement: 'n1' },
    { ...two, removed: [{ id: asNodeId('00000000000000a0'), name: 'n0' }] },
    'do nothing: n0 was already removed, and n1 is a voter',
  ],
  [
    { kind: 'updateAddresses', member: 'n1', peerAddress: 'a:1', grpcAddress: 'a:2' },
    two,
    `update the addresses of voter n1 (${idOf('n1')}) to a:1 and a:2`,
  ],
])('%j', (change, view, sentence) => {
  expect(previewChange(change, view)).toBe(sentence);
});

test.each<AdminChange>([
  { kind: 'remove', member: 'n9' },
  { kind: 'replace', dead: 'n9', replacement: 'h:1' },
  { kind: 'replace', dead: 'n9', replacement: 'n1' },
  { kind: 'replace', dead: 'n1', replacement: 'n9' },
  { ...add, replaces: 'n9' },
])('%j names an unknown member', (change) => {
  expect(() => previewChange(change, three)).toThrow(CommandError);
  expect(() => previewChange(change, three)).toThrow('the members are n1, n2, n3');
});

test('the last voter cannot be removed or demoted', () => {
  const members = three.members.map((member) => ({ ...member, voter: member.name === 'n1' }));
  for (const kind of ['remove', 'demote'] as const) {
    const change = { kind, member: 'n1' };
    expect(() => previewChange(change, { ...three, members })).toThrow(
      'The last voter cannot be removed or demoted.',
    );
  }
});

test('a node cannot replace itself', () => {
  const change = { kind: 'replace', dead: 'n1', replacement: idOf('n1') } as const;
  expect(() => previewChange(change, three)).toThrow('A node cannot replace itself.');
});

test.each([
  [undefined, 'transfer leadership from n1 to the most up-to-date voter'],
  ['n2', 'transfer leadership from n1 to n2'],
  [idOf('n2'), 'transfer leadership from n1 to n2'],
  ['n1', 'do nothing: n1 is already the leader'],
])('a transfer to %s', (target, sentence) => {
  expect(previewTransfer(target, two)).toBe(sentence);
});

test('a transfer to an unknown member or a learner is rejected', () => {
  expect(() => previewTransfer('n9', two)).toThrow('the members are n1, n2, n3');
  expect(() => previewTransfer('n3', two)).toThrow('Only a voter can lead.');
});

test('M-8: the preview warns if the leader would reject the change because a voter is unreachable', () => {
  const members = three.members.map((member) => ({
    ...member,
    silentMs: { n2: 10, n3: 9000 }[member.name],
  }));
  const view = { ...three, members };
  expect(previewChange({ kind: 'remove', member: 'n2' }, view)).toMatch(
    /0 failures; but the leader cannot reach n3, and will reject the change without --force$/,
  );
  expect(previewChange({ kind: 'remove', member: 'n3' }, view)).toMatch(/0 failures$/);
  expect(previewChange(add, view)).toMatch(/1 failure; but the leader cannot reach n3$/);
  expect(previewTransfer('n3', view)).toMatch(/cannot reach n3, and will reject the transfer$/);
  expect(previewTransfer('n2', view)).toBe('transfer leadership from n1 to n2');
});
