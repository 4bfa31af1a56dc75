import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { findRepairedNodes, permitLine } from '../../../../verify/chaos/cluster/find-repairs.ts';

test.each([
  ['set the damaged state aside', 'storage/repair/repair.ts', 'stateSetAside'],
  [
    'keeping the unusable directory until the others have a quorum',
    'node/heal/give-up-directory.ts',
    'directoryKept',
  ],
])('a node that logs "%s" is found', (message, source, name) => {
  expect(readFileSync(join(import.meta.dirname, '../../../..', source), 'utf8')).toContain(
    `logLines.${name}`,
  );
  const directory = mkdtempSync(join(tmpdir(), 'kvorum-repairs-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  mkdirSync(join(directory, 'n1'));
  writeFileSync(join(directory, 'n1.log'), '{"msg":"node started"}\n');
  writeFileSync(join(directory, 'n2.log'), `{"msg":"node started"}\n{"msg":"${message}"}\n`);
  writeFileSync(join(directory, 'n3.log'), '{"level":"audit","action":"node.setAside"}\n');
  expect(findRepairedNodes(directory)).toEqual(['n2', 'n3']);
});

test('a fault permits only its own kind of repair, on its own node, until it ends', () => {
  const directory = mkdtempSync(join(tmpdir(), 'kvorum-repairs-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const [begin, end] = [permitLine(['log'], 'flipped'), permitLine([], 'ended')];
  const repair = '{"msg":"the log is damaged"}';
  const logs = {
    during: [begin, repair, end],
    early: [repair, begin, end],
    late: [begin, end, repair],
    other: [repair],
    wider: [begin, repair, '{"action":"node.setAside"}', end],
  };
  for (const [name, lines] of Object.entries(logs))
    writeFileSync(join(directory, `${name}.log`), lines.join('\n'));
  expect(findRepairedNodes(directory)).toEqual(['early', 'late', 'other', 'wider']);
});
