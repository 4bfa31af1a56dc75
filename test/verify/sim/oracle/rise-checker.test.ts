import { expect, test } from 'vitest';
import { encodeCommand } from '../../../../storage/index.ts';
import { RiseChecker } from '../../../../verify/sim/oracle/rise-checker.ts';
import { Findings } from '../../../../verify/sim/world/findings.ts';

const entryOf = (kind, command) => ({
  kind,
  index: 3,
  term: 2,
  command: command === undefined ? new Uint8Array() : encodeCommand(command),
});
const riseOf = (version, term = 2) =>
  entryOf('internal', { kind: 'raiseClusterVersion', term, version });
const write = entryOf('normal', { kind: 'atomic', database: 0, checks: [], mutations: [] });

function findingOf(entries, applied = []) {
  const findings = new Findings(() => 0);
  const checker = new RiseChecker(findings);
  for (const entry of applied) checker.onApplied(entry);
  checker.onWriteIssued({ name: 'n1' }, { entries });
  return findings.first?.message;
}

test('a leader begins its term and proposes the rise, and writes follow the applied rise', () => {
  expect(findingOf([entryOf('leaderStart'), riseOf(6)])).toBeUndefined();
  expect(findingOf([write, entryOf('config')], [riseOf(6)])).toBeUndefined();
});

test.each([
  ['a write behind a rise that is not applied', [riseOf(6), write], [], 'atomic'],
  ['a write after a rise of another term, which has no effect', [write], [riseOf(6, 1)], 'atomic'],
  ['a change of the members', [entryOf('config')], [], 'config'],
  ['a rise to version 5', [riseOf(5)], [], 'raiseClusterVersion'],
])('%s is a violation', (_, entries, applied, kind) => {
  expect(findingOf(entries, applied)).toBe(`n1 writes entry 3 (${kind}) below cluster version 6`);
});
