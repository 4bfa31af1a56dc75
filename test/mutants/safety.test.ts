import { expect, test } from 'vitest';
import { checkFreshReads } from '../../verify/chaos/checks/fresh-reads.ts';
import { judgeHashes } from '../../verify/chaos/checks/hashes.ts';
import {
  checkDurability,
  LinearizabilityChecker,
} from '../../verify/chaos/checks/linearizability.ts';
import { checkRecovery } from '../../verify/chaos/checks/recovery.ts';
import { checkRunner } from '../../verify/chaos/checks/runner.ts';
import { runCheck } from '../../verify/chaos/workload/workload.ts';
import { showsBreach } from './safety.ts';

const recovered = { damaged: [], bugs: [], failure: undefined, tookMs: 1 };

const invented = { key: 'k', value: 'never written', versionstamp: '1'.padStart(20, '0') };
const outcome = { kind: 'read', completedAt: 2, entries: [invented] };
const histories = new LinearizabilityChecker();
histories.check('a', [{ client: 1, invokedAt: 1, kind: 'get', keys: ['k'], outcome }]);

test.each([
  histories.result(),
  judgeHashes([{ name: 'n1', role: 'leader', divergence: { diverged: ['n2'] } }], 1, 3),
  checkFreshReads({ reads: 1, stale: ['n2 read 1 after 2'] }),
  checkDurability(1, ['k is gone']),
  checkRecovery({ ...recovered, damaged: ['n1'] }),
])('a breach of $name catches a mutant', ({ name, text }) => {
  expect(showsBreach(`✘ ${name}: ${text}`)).toBe(true);
});

test.each([
  checkRunner([]),
  checkFreshReads({ reads: 0, stale: [] }),
  new LinearizabilityChecker().result(),
  checkRecovery({ ...recovered, tookMs: 100_000 }),
  await runCheck('durability', Promise.reject(new Error('timeout'))),
])('a slow run that fails $name catches no mutant', ({ name, text }) => {
  expect(showsBreach(`✘ ${name}: ${text}`)).toBe(false);
});
