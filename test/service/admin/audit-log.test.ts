import { expect, test } from 'vitest';
import {
  MembershipBusyError,
  OutcomeUnknownError,
  PeerRefusedError,
  PeerUnreachableError,
} from '../../../api/index.ts';
import { auditJoin, AuditLog, RecentEvents } from '../../../service/index.ts';
import type { JoinRequest, JoinResult } from '../../../service/index.ts';
import { asLogIndex, asNodeId, asTerm } from '../../../base/brand.ts';
import { silentLogger } from '../../../base/logger.ts';
import type { LogFields } from '../../../base/logger.ts';
import { auditRecovery } from '../../../cmd/recover/audited-recovery.ts';
import type { RecoveryHandlers } from '../../../rpc/index.ts';
import { ManualClock } from '../../support/manual-clock.ts';

function setUp() {
  const clock = new ManualClock();
  const lines: LogFields[] = [];
  const logger = {
    ...silentLogger,
    audit: (fields: LogFields, msg: string) => void lines.push({ ...fields, msg }),
  };
  const events = new RecentEvents({ clock, nameOf: () => 'n1' });
  return { clock, lines, events, log: new AuditLog({ logger, clock, events }) };
}

const ada = { kind: 'token', tokenId: '01', label: 'ada', address: '10.0.0.7' } as const;
const drop = { action: 'database.drop', actor: ada, arguments: { name: 'shop', id: undefined } };
const refused = { outcome: 'refused', code: 'UNAUTHENTICATED' } as const;
const leader = asNodeId('a'.repeat(16));

test('an action is logged, and shown to admins only', () => {
  const { log, lines, events, clock } = setUp();
  log.record(drop, { outcome: 'done' });
  log.record(drop, { outcome: 'failed', code: 'NOT_LEADER' });
  expect(lines).toMatchObject([{ ...drop, outcome: 'done' }, { code: 'NOT_LEADER' }]);
  expect(events.list({ isAdmin: true })).toEqual([
    {
      timeMs: clock.wall(),
      kind: 'admin',
      message: 'database.drop done: name="shop"',
      actor: 'token 01 (ada) from 10.0.0.7',
      audit: {
        action: 'database.drop',
        outcome: 'done',
        code: '',
        fields: [{ name: 'name', json: '"shop"' }],
      },
    },
  ]);
  expect(events.list({ isAdmin: false })).toEqual([]);
});

test("many refusals are counted, and hide neither another token's nor any other action", () => {
  const { log, lines, clock } = setUp();
  for (let count = 0; count < 1000; count++)
    log.record({ ...drop, actor: { kind: 'anonymous' } }, refused);
  log.record(drop, refused);
  log.record(drop, { outcome: 'done' });
  clock.jump(60_000);
  log.record({ ...drop, actor: { kind: 'anonymous' } }, refused);
  expect(lines.slice(60)).toMatchObject([
    { msg: 'too many refused actions; leaving some out' },
    { actor: ada, outcome: 'refused' },
    { outcome: 'done' },
    { msg: 'refused actions were left out', count: 940 },
    { actor: { kind: 'anonymous' }, outcome: 'refused' },
  ]);
});

test('only a finished save of all databases counts as a backup', () => {
  const { log, clock } = setUp();
  const save = { action: 'backup.save', actor: ada, arguments: {} };
  log.record(save, { outcome: 'failed', code: 'CANCELLED' });
  log.record({ ...save, arguments: { database: 'shop' } }, { outcome: 'done' });
  expect(log.backupSavedAtMs).toBeUndefined();
  log.record(save, { outcome: 'done' });
  expect(log.backupSavedAtMs).toBe(clock.wall());
});

test('events are bounded in length, and in number for each kind', () => {
  const { events } = setUp();
  events.onCoreEvent({ kind: 'leaderChanged', term: asTerm(2), leader });
  for (let count = 0; count < 100; count++) events.add('admin', `${count} ${'😀'.repeat(500)}`);
  const [election, ...others] = events.list({ isAdmin: true });
  expect(election?.message).toBe('n1 leads in term 2');
  expect(others).toHaveLength(32);
  expect(others[0]?.message).toBe(`68 ${'😀'.repeat(148)}…`);
});

test('elections, settled memberships, snapshots and alarms are events', () => {
  const { events } = setUp();
  const index = asLogIndex(7);
  const term = asTerm(2);
  const members = new Map([[leader, { name: 'n1', peerAddress: '', grpcAddress: '' }]]);
  const membership = { voters: [leader], learners: [], members };
  events.onCoreEvent({ kind: 'leaderChanged', term, leader: undefined });
  events.onCoreEvent({
    kind: 'membershipChanged',
    index,
    membership: { ...membership, votersOld: [] },
  });
  events.onCoreEvent({ kind: 'membershipChanged', index, membership });
  events.onCoreEvent({ kind: 'snapshotInstalled', last: { index, term } });
  events.onCoreEvent({ kind: 'clockChanged', clock: { kind: 'off', skewMs: 20_000 } });
  expect(events.list({ isAdmin: false }).map(({ kind, message }) => `${kind}: ${message}`)).toEqual(
    [
      'membership: voters: n1',
      'snapshot: installed a snapshot at index 7',
      'health: the clock is skewed',
    ],
  );
});

const because = (cause: Error) => new PeerUnreachableError(cause.message, { cause });

test.each([
  [{ kind: 'joined' }, ['done']],
  [{ kind: 'redirect' }, []],
  [new PeerUnreachableError('a membership change is in progress'), []],
  [new PeerRefusedError('the name is taken'), ['refused']],
  [because(new MembershipBusyError('busy')), ['failed']],
  [because(new OutcomeUnknownError('lost')), ['unknown']],
])('a join that ends with %o is logged as %j', async (end, outcomes) => {
  const { log, lines } = setUp();
  const joining = end instanceof Error ? Promise.reject(end) : Promise.resolve(end as JoinResult);
  const request = { name: 'n4', peerAddress: 'n4:4514' } as JoinRequest;
  expect(await auditJoin(log, request, joining).catch((error: unknown) => error)).toBe(end);
  expect(lines).toMatchObject(outcomes.map((outcome) => ({ action: 'member.join', outcome })));
});

test.each([
  [
    { id: '01', otherIds: ['02'] },
    { outcome: 'done', arguments: { revoked: ['02'] } },
  ],
  [new PeerRefusedError('no proof'), { outcome: 'refused' }],
  [because(new MembershipBusyError('after the first step')), { outcome: 'unknown' }],
])('an admin reset that ends with %o is logged without the hash', async (end, line) => {
  const { log, lines } = setUp();
  const resetAdmin = async () =>
    await (end instanceof Error ? Promise.reject(end) : Promise.resolve(end));
  const handlers = auditRecovery(log, { resetAdmin } as unknown as RecoveryHandlers);
  const request = { hash: 'ab'.repeat(32), revokesOthers: true, timeoutMs: 1 };
  expect(await handlers.resetAdmin(request, '10.0.0.7').catch((error: unknown) => error)).toBe(end);
  expect(lines).toMatchObject([{ actor: { kind: 'peer', address: '10.0.0.7' }, ...line }]);
  expect(JSON.stringify(lines)).not.toContain(request.hash);
});
