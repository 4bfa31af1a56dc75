import { expect, test } from 'vitest';
import { CorruptionError, NewerVersionError } from '../../../storage/errors.ts';
import { asTerm } from '../../../base/brand.ts';
import { ClusterVersion } from '../../../storage/kv/cluster-version.ts';
import { decodeCommand, encodeCommand } from '../../../storage/kv/command-codec.ts';
import { latestClusterVersion } from '../../../api/model/index.ts';

const term = asTerm(3);
const raiseTo = (version: number) => ({ kind: 'raiseClusterVersion', term, version }) as const;

test('a state without a version record has version 1, and a raise is stored', () => {
  const version = new ClusterVersion(() => undefined);
  expect(version.current).toBe(1);
  const { writes } = version.raise(raiseTo(2), { term });
  expect([...writes]).toEqual([['mversion', '2']]);
  expect(version.current).toBe(2);
  expect(new ClusterVersion((key) => writes.get(key)).current).toBe(2);
});

test.each([
  ['in an entry of another term', undefined, raiseTo(2), 4, 1],
  ['to the current version', '2', raiseTo(2), 3, 2],
  ['to a lower version', '2', raiseTo(1), 3, 2],
])('a raise %s changes nothing', (_, stored, command, entryTerm, expected) => {
  const version = new ClusterVersion(() => stored);
  expect(version.raise(command, { term: asTerm(entryTerm) }).writes.size).toBe(0);
  expect(version.current).toBe(expected);
});

test('a version newer than this build stops the node and is not treated as corruption', () => {
  const newer = latestClusterVersion + 1;
  const version = new ClusterVersion(() => undefined);
  expect(() => version.raise(raiseTo(newer), { term })).toThrow(NewerVersionError);
  expect(() => new ClusterVersion(() => String(newer))).toThrow(NewerVersionError);
});

test.each(['', '0', 'two', '2 '])('the stored version %j is reported as corrupt', (stored) => {
  expect(() => new ClusterVersion(() => stored)).toThrow(CorruptionError);
});

test('the command has fixed bytes', () => {
  const bytes = encodeCommand(raiseTo(2));
  expect(Buffer.from(bytes).toString('hex')).toBe('a2060408031002');
  expect(decodeCommand(bytes)).toEqual(raiseTo(2));
});
