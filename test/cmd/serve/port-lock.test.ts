import { expect, test } from 'vitest';
import { NoLeaderError } from '../../../api/index.ts';
import type { TokenRequest } from '../../../api/index.ts';
import { asMonotonicMs } from '../../../base/brand.ts';
import { PortLock } from '../../../cmd/serve/port-lock.ts';
import { CatalogAccess } from '../../../service/index.ts';
import { FakeGateway } from '../../rpc/grpc/fake-gateway.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { CATALOG_CLUSTER, CatalogFixture, tokenIdOf } from '../../support/rpc/catalog-fixture.ts';

const deadline = asMonotonicMs(1000);
const anonymous = { authorization: undefined, database: undefined };

function setUp() {
  const fixture = new CatalogFixture();
  const cluster = { hasLeader: true, onCatchUp: (): void => undefined };
  const deps = { clock: new ManualClock(), catalog: () => fixture.catalog };
  const lock = new PortLock({
    ...deps,
    isInCharge: () => true,
    catchUp: async () => await Promise.try(cluster.onCatchUp),
    ensure: async (token: TokenRequest) => {
      if (!cluster.hasLeader) await Promise.reject(new NoLeaderError());
      fixture.apply({ ...token, kind: 'createToken', database: 0 });
    },
    onFatal: (error) => expect.unreachable(String(error)),
  });
  const node = { ...deps, gateway: new FakeGateway(), clusterId: CATALOG_CLUSTER, hasState: true };
  const accessDeps = { ...node, ageMs: () => 0, hasLease: () => true };
  const access = new CatalogAccess(accessDeps);
  const local = new CatalogAccess({ ...accessDeps, localCluster: { isOwnToken: () => false } });
  return { ...deps, fixture, cluster, lock, access, local };
}

test('the lock ends running calls without a token, is not listed, and leaves a local cluster open', async () => {
  const { fixture, lock, access, local } = setUp();
  fixture.createDatabases('shop');
  const running = access.admit({ ...anonymous, database: 'shop' }, 'data');
  const { version } = fixture.catalog;
  await lock.ensure(deadline);
  expect(fixture.catalog.changedSince(version)).toBeUndefined();
  expect(running?.recheck).toThrow('requires a token');
  expect(fixture.catalog.tokensAfter('', 10)).toEqual([]);
  expect(local.isOpen).toBe(true);
});

test('an admin token brings the lock, and a token of a database does not', async () => {
  const { clock, fixture, lock, access } = setUp();
  fixture.createToken(1, 'of-default', 'full');
  await lock.beforeRevoking(tokenIdOf(1), deadline);
  await clock.advance(5000);
  expect(access.isOpen).toBe(true);
  fixture.createToken(2, 'root', 'admin');
  await clock.advance(5000);
  fixture.revokeToken(2);
  expect(access.isClosed).toBe(true);
});

test('the revocation of an admin token needs the lock, even on a node that lags', async () => {
  const { fixture, cluster, lock, access } = setUp();
  cluster.onCatchUp = () => void fixture.createToken(1, 'root', 'admin');
  cluster.hasLeader = false;
  await expect(lock.beforeRevoking(tokenIdOf(1), deadline)).rejects.toThrow(NoLeaderError);
  cluster.hasLeader = true;
  await lock.beforeRevoking(tokenIdOf(1), deadline);
  fixture.revokeToken(1);
  expect(access.isClosed).toBe(true);
});
