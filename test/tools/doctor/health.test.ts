import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  decodeStatusResponse,
  encodeStatus,
  diskStates,
  impairments,
  unreadyCauses,
} from '../../../api/index.ts';
import { describeHealth, diagnose, stateOf, viewCluster } from '../../../tools/doctor/index.ts';
import { idOf, sampleStatus } from '../../cmd/node-status.ts';
import { healthy, stalled, unreadyFor, withDisk } from '../../support/sample-health.ts';
import { SampleCluster } from './sample-cluster.ts';

const cluster = () => new SampleCluster();
const quorum = {
  impaired: [{ id: idOf('n3'), impairment: 'catching up' }],
  toleratedFailures: 0,
} as const;

test.each([
  [
    cluster().set('n3', { health: stalled }),
    'degraded, 0, disk stalled, NO_FAILURE_TOLERATED, DISK_STALLED',
  ],
  [
    cluster().set('n3', { health: unreadyFor('catching up') }),
    'degraded, 0, catching up, NO_FAILURE_TOLERATED, NODE_LAGS',
  ],
  [
    cluster()
      .set('n1', { health: { ...healthy, quorum } })
      .set('n3', { health: undefined }),
    'degraded, 0, catching up, NO_FAILURE_TOLERATED, NODE_LAGS',
  ],
  [
    cluster()
      .set('n2 n3', { health: stalled })
      .set('n1', { health: unreadyFor('no quorum') }),
    'unavailable, -1, disk stalled, NO_QUORUM, DISK_STALLED, DISK_STALLED',
  ],
  [cluster().set('n3', { health: withDisk({ syncMs: 50 }) }), 'healthy, 1, disk slow, SLOW_DISK'],
  [cluster().set('all', { health: withDisk({ syncMs: 50 }) }), 'healthy, 1, ok'],
  [
    cluster().set('all', { electionTimeoutMs: 500 }).set('n3', { electionTimeoutMs: 900 }),
    'healthy, 1, ok, MIXED_ELECTION_TIMEOUTS',
  ],
])(
  'health, tolerated failures, the state of n3 and the findings agree (%#)',
  async ({ client, endpoints }, expected) => {
    const view = await viewCluster(client, endpoints);
    const state = view.members.map((member) => stateOf(member, view)).at(-1);
    const codes = diagnose(view).findings.map(({ code }) => code);
    expect([describeHealth(view), view.toleratedFailures, state, ...codes].join(', ')).toBe(
      expected,
    );
  },
);

const optional = <T>(value: fc.Arbitrary<T>) => fc.option(value, { nil: undefined });

test('any health, or none, survives the wire', async () => {
  const voter = fc.record({
    id: fc.constant(idOf('n2')),
    impairment: fc.constantFrom(...impairments),
  });
  const anyHealth = fc.record({
    unready: optional(fc.record({ cause: fc.constantFrom(...unreadyCauses), reason: fc.string() })),
    servesEventual: fc.boolean(),
    isLive: fc.boolean(),
    lagMs: optional(fc.nat()),
    disk: fc.record({
      state: fc.constantFrom(...diskStates),
      syncMs: fc.nat(),
      stalledMs: fc.nat(),
      syncAgeMs: fc.nat(),
    }),
    quorum: optional(
      fc.record({ impaired: fc.array(voter), toleratedFailures: fc.integer({ min: -4, max: 3 }) }),
    ),
  });
  for (const health of await fc.sample(optional(anyHealth), { numRuns: 200, seed: 1 })) {
    const status = sampleStatus('n1', health && { health });
    expect(decodeStatusResponse(encodeStatus(status)).health).toEqual(health);
  }
});
