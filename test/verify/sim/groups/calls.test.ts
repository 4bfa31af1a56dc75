/** Shows the checks that no mutant reaches first, with a client that lies. */
import { expect, test } from 'vitest';
import { CheckedCalls, markKey, setText } from '../../../../verify/sim/groups/calls.ts';
import { DatabaseModel, keyOf } from '../../../../verify/sim/groups/model.ts';
import { versionstampAt } from '../../../../verify/sim/oracle/model/model-key.ts';
import { checkOf } from '../../../../verify/sim/workload/mutations.ts';
import { Findings } from '../../../../verify/sim/world/findings.ts';

const acknowledge = () => Promise.resolve({ kind: 'committed', versionstamp: versionstampAt(5) });

function open() {
  const findings = new Findings(() => 0);
  const world = {
    findings,
    count: () => undefined,
    cluster: { scheduler: { now: 0 }, trace: () => undefined },
  };
  const model = new DatabaseModel(0, world);
  const calls = new CheckedCalls(model, world);
  const commit = (write: object, respond = acknowledge) =>
    calls.write(
      (sent) => {
        model.onCommitted(sent, 5, 0);
        return respond();
      },
      () => write,
    );
  return { findings, model, calls, commit };
}

test('an acknowledged write must be in a log', async () => {
  const { findings, calls } = open();
  await calls.write(acknowledge, () => ({}));
  expect(findings.first.message).toContain('no log has it');
});

test('a refused write must be in none', async () => {
  const { findings, calls, commit } = open();
  await commit({}, () => Promise.resolve({ kind: 'conflict', failedChecks: [] }));
  calls.checkHistory();
  expect(findings.first.rule).toBe('I-23');
});

test('a check that should have failed is not linearizable', async () => {
  const { findings, calls, commit } = open();
  await commit({ checks: [checkOf(markKey, 3)] });
  calls.checkHistory();
  expect(findings.first.message).toContain('not linearizable');
});

test('an expired entry must not return', async () => {
  const { findings, model, commit } = open();
  const key = keyOf('expiring');
  const set = { ...setText(key, 'a'), expiry: { kind: 'in', ms: 10 } };
  await commit({ mutations: [set] });
  model.nowMs = 10;
  model.checkState('Z-9', [key], [], 6);
  model.checkState('Z-9', [key], [{ ...set, versionstamp: versionstampAt(5) }], 7);
  expect(findings.first.rule).toBe('Z-7');
});
