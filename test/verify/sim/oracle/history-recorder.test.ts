import { expect, test } from 'vitest';
import { HistoryRecorder } from '../../../../verify/sim/oracle/history-recorder.ts';
import { textOf } from '../../../../verify/sim/oracle/model/model-key.ts';
import { bytesOf } from '../../../../verify/sim/workload/client.ts';
import type { OperationResult, Operation } from '../../../../verify/sim/workload/operation.ts';
import { Findings } from '../../../../verify/sim/world/findings.ts';
import type { Finding } from '../../../../verify/sim/world/findings.ts';
import { encodeKey } from '../../../../api/model/index.ts';

const key = textOf(encodeKey(['r', '0']));
const prefix = textOf(encodeKey(['r']));

type Calls = readonly (readonly [Operation, OperationResult])[];

/** Checks sequential calls against an empty log. */
function check(...calls: Calls): Finding | undefined {
  return checkWithLog(new Map(), ...calls);
}

/** `log` maps each committed write to its index. */
function checkWithLog(log: ReadonlyMap<number, number>, ...calls: Calls): Finding | undefined {
  const findings = new Findings(() => 0);
  const recorder = new HistoryRecorder();
  calls.forEach(([operation, response], position) => {
    const invokedAt = position * 10;
    recorder.add({ client: 1, node: 1, operation, invokedAt, floor: 0 }, response, invokedAt + 5);
  });
  recorder.check(findings, (id) => log.get(id));
  return findings.first;
}

function write(id: number): Operation {
  const value = { encoding: 'bytes', bytes: bytesOf(`${id}`) } as const;
  const mutations = [{ kind: 'set', key: bytesOf(key), value }] as const;
  return { kind: 'atomic', id, write: { checks: [], mutations } };
}

function get(consistency: 'strong' | 'eventual'): Operation {
  return { kind: 'get', keys: [key], consistency };
}

const list: Operation = { kind: 'list', prefix, consistency: 'strong', reverse: false, limit: 0 };

function found(value: string | undefined, index: number | undefined): OperationResult {
  return { kind: 'read', entries: [{ key, value, index }], readAt: undefined };
}

const nothing: OperationResult = { kind: 'read', entries: [], readAt: undefined };

test('responses in log order pass', () => {
  const calls = [
    [get('strong'), found(undefined, undefined)],
    [write(1), { kind: 'committed', index: 7 }],
    [write(2), { kind: 'unknown' }],
    [write(3), { kind: 'notApplied' }],
    [get('strong'), found('2', 8)],
    [list, found('2', 8)],
  ] as const;
  expect(check(...calls)).toBeUndefined();
});

test.each([
  ['a stale strong get', get('strong'), found('1', 7)],
  ['a get of a version that never existed', get('strong'), found('2', 9)],
  ['a list that misses an entry', list, nothing],
  ['a write that commits below an earlier one', write(3), { kind: 'committed', index: 6 }],
] as const)('%s is reported as not linearizable', (_, operation, response) => {
  const finding = check(
    [write(1), { kind: 'committed', index: 7 }],
    [write(2), { kind: 'committed', index: 8 }],
    [operation, response],
  );
  expect(finding).toMatchObject({ rule: 'I-14' });
  expect(finding?.message).toContain('not linearizable');
});

test('a write reported as not applied must not be observed', () => {
  const finding = check([write(1), { kind: 'notApplied' }], [get('strong'), found('1', 7)]);
  expect(finding).toMatchObject({ rule: 'I-14' });
});

test('an eventual read may be stale', () => {
  const calls = [
    [write(1), { kind: 'committed', index: 7 }],
    [get('eventual'), found(undefined, undefined)],
  ] as const;
  expect(check(...calls)).toBeUndefined();
});

test.each([
  ['committed', new Map([[2, 8]]), '1', 7],
  ['not committed', new Map(), '2', 8],
] as const)(
  'a log that wrongly has an unknown write as %s causes no violation',
  (_, log, value, index) => {
    const finding = checkWithLog(
      log,
      [write(1), { kind: 'committed', index: 7 }],
      [write(2), { kind: 'unknown' }],
      [get('strong'), found(value, index)],
      [get('strong'), found(value, index)],
    );
    expect(finding).toBeUndefined();
  },
);

test('the log does not excuse a stale read after an unknown write', () => {
  const finding = checkWithLog(
    new Map([[2, 8]]),
    [write(1), { kind: 'committed', index: 7 }],
    [write(2), { kind: 'unknown' }],
    [get('strong'), found('2', 8)],
    [get('strong'), found('1', 7)],
  );
  expect(finding).toMatchObject({ rule: 'I-14' });
});
