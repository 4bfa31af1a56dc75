/** How `CatalogAccess` turns signed tokens into grants (U-3), on a follower. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { NoLeaderError, PermissionDeniedError, UnauthenticatedError } from '../../../api/index.ts';
import { RecentCache } from '../../../base/recent-cache.ts';
import { CallAudit } from '../../../rpc/index.ts';
import { isSignedBy } from '../../../service/access/signature.ts';
import { CatalogAccess } from '../../../service/index.ts';
import { FakeGateway } from '../../rpc/grpc/fake-gateway.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { CATALOG_CLUSTER, CatalogFixture } from '../../support/rpc/catalog-fixture.ts';
import { makeKey, signClaims } from '../../support/signing.ts';

const [key, newKey] = [makeKey('key'), makeKey('new')];
const ada = { database: 1, user: 'subject:ada' };

function setUp() {
  const [fixture, gateway, clock] = [new CatalogFixture(), new FakeGateway(), new ManualClock()];
  fixture.clusterVersion = 4;
  fixture.createDatabases('shop', 'blog');
  fixture.addSigningKey(1, key.stored);
  const verify = vi.fn<typeof isSignedBy>(isSignedBy);
  const catalog = () => fixture.catalog;
  const access = new CatalogAccess({
    gateway,
    clock,
    catalog,
    clusterId: CATALOG_CLUSTER,
    hasState: true,
    ageMs: () => 1,
    hasLease: () => false,
    isSignedBy: verify,
  });
  const exp = Math.floor(clock.wall() / 1000) + 60;
  const headOf = ({ privateKey } = key, sub = 'ada') => ({
    authorization: `Bearer ${signClaims(privateKey, { aud: 'shop', sub, exp, read: [[]] })}`,
    database: undefined,
  });
  return { fixture, catalog, gateway, clock, verify, access, headOf };
}

test('a token is verified once, and then granted synchronously on both ports', async () => {
  const { access, fixture, gateway, verify, headOf } = setUp();
  const head = headOf();
  await access.prepare(head);
  fixture.createToken(1, 'root', 'admin');
  expect(access.prepare({ ...head })).toBeUndefined();
  for (const need of ['data', 'http'] as const)
    expect(access.authorize({ ...head }, need)).toMatchObject(ada);
  expect([verify.mock.calls.length, gateway.barriers]).toEqual([1, 0]);
});

test.each(['open', 'closed'])(
  'a cluster that is %s confines it to the data of its database',
  async (kind) => {
    const { access, fixture, headOf } = setUp();
    if (kind === 'closed') fixture.createToken(1, 'root', 'admin');
    const head = headOf();
    expect(await access.authorize(head, 'data')).toMatchObject(ada);
    for (const need of ['admin', 'currentAdmin', 'status'] as const)
      expect(() => access.authorize(head, need)).toThrow(PermissionDeniedError);
    for (const database of ['blog', 'default', 'absent'])
      expect(() => access.authorize({ ...head, database }, 'data')).toThrow(PermissionDeniedError);
  },
);

test.each(['data', 'http'] as const)(
  'a node that lacks the key catches up first (%s)',
  async (need) => {
    const { access, fixture, gateway, headOf } = setUp();
    const head = headOf(newKey);
    await expect(access.authorize(head, need)).rejects.toThrow(UnauthenticatedError);
    gateway.onBarrier = () => Promise.reject(new NoLeaderError());
    await expect(access.authorize(head, need)).rejects.toThrow(NoLeaderError);
    gateway.onBarrier = async () => {
      await Promise.resolve();
      fixture.addSigningKey(1, newKey.stored);
    };
    expect(await access.authorize(head, need)).toMatchObject(ada);
  },
);

test('an expired token costs neither a verification nor a read barrier', async () => {
  const { access, clock, gateway, verify, headOf } = setUp();
  await clock.advance(60_000);
  await expect(access.authorize(headOf(), 'data')).rejects.toThrow('has expired');
  expect([verify.mock.calls.length, gateway.barriers]).toEqual([0, 0]);
});

test('a pipelined request does not overtake one that waits for the key', async () => {
  const { access, clock, fixture, gateway, headOf } = setUp();
  gateway.onBarrier = () =>
    new Promise((resolve) => {
      clock.after(10, resolve);
    });
  const head = headOf(newKey);
  const order: number[] = [];
  const send = async (id: number) => {
    await access.authorize(head, 'data');
    order.push(id);
  };
  const first = send(1);
  await clock.run();
  fixture.addSigningKey(1, newKey.stored);
  await access.prepare(head);
  // The pipeline would otherwise take a shorter way than through the relay.
  expect(access.admit(head, 'data')).toBeUndefined();
  await Promise.all([first, send(2), clock.advance(10)]);
  expect(order).toEqual([1, 2]);
  expect(access.authorize(head, 'data')).toMatchObject(ada);
});

test('a grant outlasts the cache and other keys, but not its own key', async () => {
  const { access, fixture, headOf } = setUp();
  const { recheck } = await access.authorize(headOf(), 'data');
  const evicted = vi.spyOn(RecentCache.prototype, 'get').mockReturnValue(undefined);
  onTestFinished(() => evicted.mockRestore());
  fixture.addSigningKey(1, newKey.stored);
  expect(recheck).not.toThrow();
  fixture.removeSigningKey(1, 'key');
  expect(recheck).toThrow(UnauthenticatedError);
});

test('a shared identity lends no grant to another token', async () => {
  const { access, headOf } = setUp();
  const identity = {};
  for (const name of ['ada', 'bob']) {
    const { user } = await access.authorize({ ...headOf(key, name), identity }, 'http');
    expect(user).toBe(`subject:${name}`);
  }
});

test('the audit log names the subject, also of a token that was verified during the call', async () => {
  const { access, catalog, headOf } = setUp();
  const actors: object[] = [];
  const audit = new CallAudit({
    access,
    catalog,
    log: { record: ({ actor }) => void actors.push(actor) },
  });
  const head = headOf();
  const record = audit.begin('database.drop', { head, remoteAddress: undefined }, undefined);
  await expect(access.authorize(head, 'admin')).rejects.toThrow(PermissionDeniedError);
  record({ outcome: 'refused', code: 'PERMISSION_DENIED' });
  expect(actors).toEqual([{ kind: 'user', subject: 'ada', keyId: 'key' }]);
});
