import { expect, test } from 'vitest';
import { indexMethods, kvMethods, queueMethods, signingKeyMethods } from '../../../api/index.ts';
import { Consistency, MutationKind } from '../../../protos/gen/kv.ts';
import { featureOf } from '../../../rpc/relay/features.ts';

const methods = { ...kvMethods, ...indexMethods, ...queueMethods, ...signingKeyMethods };
const bounded = [{ kind: MutationKind.MUTATION_KIND_BOUNDED_INCREMENT }];
const consistency = Consistency.CONSISTENCY_VIEW;

test.each([
  ['Atomic', {}, undefined, undefined],
  ['Atomic', { enqueues: [{ orderingKey: 'a' }] }, 'an ordering key', 4],
  ['Atomic', { checks: [{ range: {} }], enqueues: [{ orderingKey: 'a' }] }, 'a range check', 4],
  ['AtomicOnce', { checks: [{ range: {} }], mutations: bounded }, 'an increment with bounds', 5],
  ['Atomic', { checks: [{ after: {} }], mutations: bounded }, 'a predecessor of a commit', 6],
  ['Get', {}, undefined, undefined],
  ['List', { consistency }, 'a read in a view', 5],
  ['Validate', {}, 'a validation of checks', 4],
  ['Validate', { checks: [{ count: {} }] }, 'a check of a count', 5],
  ['WatchList', {}, 'a live list', 4],
  ['CreateIndex', {}, undefined, undefined],
  ['CreateIndex', { selection: {} }, 'an index with depth or where', 4],
  ['SetSchedule', { schedule: { orderingKey: 'a' } }, 'a schedule with an ordering key', 6],
  ['SetIssuer', {}, 'an issuer', 5],
  ['SetIssuer', { rules: {} }, 'a rule about claims', 6],
])('names the newest feature of %s %j', (method, message, name, version) => {
  const { path, request } = methods[method];
  const feature = featureOf(path, request.encode(message).finish(), false);
  expect([feature?.name, feature?.version]).toEqual([name, version]);
});
