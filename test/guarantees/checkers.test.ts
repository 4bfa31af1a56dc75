import { expect, test } from 'vitest';
import { checkers, type Breach, type History } from './checkers.ts';
import { guarantees, type Guarantee } from './matrix.ts';
import type { Observation, Operation } from './program/protocol.ts';

/** Step 0 is before the outage, step 1 within it, and step 2 after it. The register has the number of the step. */
const steps = [0, 1, 2];

function observe(operation: Operation, step: number, value: Observation['value']): Observation {
  return { cell: '', operation, beginMs: step * 100 + 30, endMs: step * 100 + 40, value };
}

const intact: History = {
  observations: [
    ...(['sum', 'get', 'watch', 'feed', 'user sum', 'user watch', 'page'] as const).flatMap(
      (operation) => steps.map((step) => observe(operation, step, step)),
    ),
    observe('duplicate', 0, true),
    ...steps.map((step) => observe('saves', step, true)),
    ...steps.map((step) => observe('posts', step, true)),
    ...steps.map((step) => observe('ticket', step, step + 1)),
    ...steps.map((step) => observe('report', step, true)),
    ...(['turn', 'mistake', 'late get'] as const).map((each) => observe(each, 0, true)),
    observe('receive', 0, 1),
    observe('enqueue', 0, 2),
    observe('receive ordered', 0, 1),
    observe('settle ordered', 0, true),
    ...(['peek', 'settle', 'upload', 'download', 'large watch', 'rights'] as const).map(
      (operation) => observe(operation, 0, true),
    ),
  ],
  register: steps.map((step) => ({ fromMs: step * 100 + 10, toMs: step * 100 + 20 })),
  hasFeed: true,
  repeatsStates: false,
  outage: { fromMs: 100, toMs: 200 },
  recoveredMs: 200,
  applied: new Map(steps.map((step) => [step, 1])),
  appliedOfUser: new Map(steps.map((step) => [step, 1])),
  tickets: steps.map((step) => ({ number: step + 1, call: step })),
  redeliveries: [],
  orderedRedeliveries: 0,
  batches: [[0], [1]],
  isUploadIntact: true,
};

/** Replaces one observation by a changed copy for each of `changes`. */
function edit(operation: Operation, step: number, ...changes: Partial<Observation>[]) {
  const target = intact.observations.filter((each) => each.operation === operation)[step];
  const observations = intact.observations.flatMap((each) =>
    each === target ? changes.map((change) => ({ ...each, ...change })) : [each],
  );
  return { observations };
}

const applied = (count: number) => ({ applied: new Map([...intact.applied, [0, count]]) });
const ticket = (number: number, call: number) => ({
  tickets: [...intact.tickets, { number, call }],
});
const failure = { error: 'refused', value: undefined };
const unknown = { error: 'the outcome of the write is unknown' };

function check(change: Partial<History>): string[][] {
  return guarantees.flatMap((guarantee) =>
    Array.from(checkers[guarantee]({ ...intact, ...change }), ({ kind }) => [guarantee, kind]),
  );
}

test.each<[string, Partial<History>]>([
  ['an intact history', {}],
  ['an EventSource that repeats a state', { ...edit('watch', 1, {}, {}), repeatsStates: true }],
  ['a watch that skips a state', { ...edit('watch', 1), outage: undefined }],
  ['a read that misses a concurrent write', edit('get', 1, { beginMs: 115, value: 0 })],
])('%s passes', (_, change) => {
  expect(check(change)).toEqual([]);
});

test.each<[Guarantee, Breach['kind'], Partial<History>]>([
  ['write', 'may be applied twice', applied(2)],
  ['write', 'is lost', applied(0)],
  ['sequence', 'is out of order', edit('saves', 1, { value: false })],
  ['chain', 'is out of order', edit('posts', 1, { value: false })],
  ['write', 'fails', edit('sum', 0, failure)],
  ['write', 'may have an unknown outcome', { ...edit('sum', 0, unknown), ...applied(0) }],
  ['write', 'waits for the node', edit('sum', 1, { endMs: 210 })],
  ['write', 'hangs', edit('sum', 2)],
  ['read', 'is stale', edit('get', 1, { value: 0 })],
  ['read', 'is wrong', edit('get', 1, { value: 2 })],
  ['read', 'fails', edit('get', 0, failure)],
  ['read', 'hangs', edit('get', 2)],
  ['duplicate', 'is wrong', edit('duplicate', 0, { value: false })],
  ['transaction', 'is wrong', ticket(3, 3)],
  ['transaction', 'may be applied twice', ticket(4, 2)],
  ['transaction', 'is lost', { tickets: intact.tickets.slice(0, 2) }],
  ['transaction', 'is lost', edit('ticket', 1, { value: 1 })],
  ['transaction', 'fails', edit('ticket', 0, failure)],
  ['transaction', 'hangs', edit('ticket', 2)],
  ['report', 'is wrong', edit('report', 1, { value: false })],
  ['turn', 'fails', edit('turn', 0, failure)],
  ['mistake', 'is wrong', edit('mistake', 0, { value: false })],
  ['late start', 'hangs', edit('late get', 0)],
  ['job', 'may be delivered again', { redeliveries: [1] }],
  ['job', 'loses an attempt', { redeliveries: [2] }],
  ['job', 'is wrong', edit('settle', 0, { value: false })],
  ['job', 'may be delivered again', edit('peek', 0, { value: false })],
  ['job', 'is out of order', { batches: [[1], [0]] }],
  ['job', 'is out of order', { batches: [[0, 1]] }],
  ['job', 'hangs', edit('receive', 0)],
  ['ordered job', 'may be delivered again', { orderedRedeliveries: 1 }],
  ['ordered job', 'is wrong', edit('settle ordered', 0, { value: false })],
  ['stream', 'is out of order', edit('watch', 1, {}, { value: 0 })],
  ['stream', 'is out of order', edit('feed', 1, {}, {})],
  ['stream', 'is out of order', edit('watch', 1, {}, {})],
  ['stream', 'has a gap', { ...edit('feed', 1), outage: undefined }],
  ['stream', 'may get a resync', { ...edit('feed', 1, { value: 'resync' }), outage: undefined }],
  ['stream', 'fails', edit('feed', 2, {}, failure)],
  ['stream', 'waits for the node', edit('watch', 1)],
  ['stream', 'hangs', edit('watch', 2)],
  ['transfer', 'fails', edit('upload', 0, failure)],
  ['transfer', 'may break off', edit('download', 0, { error: 'failed to read response body' })],
  ['transfer', 'is lost', { isUploadIntact: false }],
  ['transfer', 'is wrong', edit('download', 0, { value: false })],
  ['transfer', 'hangs', edit('large watch', 0)],
  ['signed token', 'is wrong', edit('rights', 0, { value: false })],
  ['signed token', 'fails', edit('rights', 0, failure)],
  ['renewal', 'may be applied twice', { appliedOfUser: applied(2).applied }],
  ['renewal', 'is lost', { appliedOfUser: applied(0).applied }],
  ['renewal', 'fails', edit('user sum', 0, failure)],
  ['renewal', 'is out of order', edit('user watch', 1, {}, {})],
  ['renewal', 'hangs', edit('user watch', 2)],
  ['live list', 'is wrong', edit('page', 1, {}, { value: false })],
  ['live list', 'is out of order', edit('page', 1, {}, {})],
  ['live list', 'is out of order', edit('page', 1, {}, { value: 0 })],
  ['live list', 'fails', edit('page', 2, {}, failure)],
  ['live list', 'waits for the node', edit('page', 1)],
  ['live list', 'hangs', edit('page', 2)],
])('the checker finds that a %s %s (%#)', (guarantee, kind, change) => {
  expect(check(change)).toEqual([[guarantee, kind]]);
});
