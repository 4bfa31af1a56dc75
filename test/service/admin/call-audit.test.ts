/** Administrative calls, from their bytes through the real handlers and access control to the audit log. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  NotLeaderError,
  DatabaseMovingError,
  OutcomeUnknownError,
  adminMethods,
  backupMethods,
  indexMethods,
  kvMethods,
  queueMethods,
  signingKeyMethods,
} from '../../../api/index.ts';
import { asLogIndex } from '../../../base/brand.ts';
import { encodeAtomicRequest } from '../../../client/core/index.ts';
import * as wire from '../../../protos/gen/admin.ts';
import { CallAudit, CatalogService, ClientServices, QueueService } from '../../../rpc/index.ts';
import { CatalogAccess } from '../../../service/index.ts';
import { encodeKey, type Mutation } from '../../../api/model/index.ts';
import type { CatalogCommand } from '../../../storage/kv/model/catalog-command.ts';
import { FakeAdmin } from '../../rpc/grpc/fake-admin.ts';
import { FakeGateway } from '../../rpc/grpc/fake-gateway.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import {
  CATALOG_CLUSTER as clusterId,
  CatalogFixture,
  hashOf,
  tokenIdOf,
  uuidOf,
} from '../../support/rpc/catalog-fixture.ts';
import { recordingCall } from '../../support/rpc/recording-call.ts';
import type { Method } from '../../../api/index.ts';

const read = (path: string) => readFileSync(join(import.meta.dirname, '../../..', path), 'utf8');
const succeed = async () => await Promise.resolve(undefined);
const headOf = (token: string) => ({ authorization: `Bearer ${token}`, database: undefined });
const address = '10.0.0.7';
const root = { kind: 'token', tokenId: tokenIdOf(1), label: '', address };

function setUp() {
  const fixture = new CatalogFixture();
  fixture.createDatabases('shop');
  fixture.createToken(1, 'root-secret', 'admin');
  fixture.createToken(2, 'shop-secret', 'full', 1);
  fixture.createToken(3, 'read-secret', 'readOnly', 1);
  const catalog = () => fixture.catalog;
  const [gateway, admin, clock] = [new FakeGateway(), new FakeAdmin(), new ManualClock()];
  const commit = gateway.onWrite;
  gateway.onWrite = async (command) =>
    command.kind === 'atomic' ? await commit(command) : fixture.apply(command as CatalogCommand);
  const guard = new CatalogAccess({
    gateway,
    clock,
    clusterId,
    catalog,
    hasState: true,
    ageMs: () => 0,
    hasLease: () => true,
  });
  const lines: object[] = [];
  const log = { record: (action: object, end: object) => void lines.push({ ...action, ...end }) };
  const { handlers } = new ClientServices({
    gateway,
    admin,
    clock,
    guard,
    audit: new CallAudit({ log, access: guard, catalog }),
    catalog: new CatalogService({ gateway, clock, random: { next: () => 0 }, clusterId, catalog }),
    groups: { administer: succeed } as never,
    continuousBackup: {
      start: succeed,
      stop: succeed,
      probe: async () => await Promise.resolve({ nodeIds: [] }),
    },
    scrub: {
      request: () => undefined,
      pendingCount: 0,
      progress: {
        isRunning: true,
        completedAtMs: 0,
        checkedBytes: 0,
        damagedCount: 0,
        repairedCount: 0,
        lostKeys: [],
      },
    },
    compaction: {
      request: () => undefined,
      progress: { isRunning: true, beforeBytes: 0, afterBytes: 0, lacksSpace: false },
    },
    queues: new QueueService({ gateway, clock } as never),
    openBackup: () => expect.unreachable(),
    onBug: (error) => expect.unreachable(String(error)),
  });
  const send = async (method: string, request: { finish(): Uint8Array }, token = 'root-secret') => {
    const handler = [...handlers].find(([path]) => path.endsWith(`/${method}`))?.[1];
    if (handler === undefined) throw new Error(`no method ${method}`);
    const head = { authorization: token ? `Bearer ${token}` : undefined, database: undefined };
    let failure: string | undefined;
    const fail = ({ message }: { message: string }) => void (failure = message);
    const call = { ...recordingCall().call, head, remoteAddress: address, fail };
    if (handler.kind === 'stream') handler.open(call);
    else handler.handle(call, Buffer.from(request.finish()));
    await nextTurn();
    return failure;
  };
  return { send, lines, gateway, admin, guard, fixture };
}

const bytes = (request: Uint8Array) => ({ finish: () => request });
const methods = Object.entries<Method>({
  ...kvMethods,
  ...queueMethods,
  ...indexMethods,
  ...signingKeyMethods,
  ...adminMethods,
  ...backupMethods,
});
const actions = methods.flatMap(([name, { audit }]) =>
  audit === undefined ? [] : [[name, { action: audit }] as const],
);

test('every method of the Admin and Backup services is audited, but those that only read', () => {
  const unaudited = Object.entries<Method>({ ...adminMethods, ...backupMethods }).filter(
    ([, { audit }]) => audit === undefined,
  );
  expect(unaudited.map(([name]) => name)).toEqual([
    'Status',
    'Members',
    'FindUnshipped',
    'SampleTraffic',
    'ListDatabases',
    'ListTokens',
    'ListGroups',
    'PlanRestore',
  ]);
});

test.each([
  'Atomic',
  'OpenSession',
  'CloseSession',
  'BeginBlob',
  'WriteBlob',
  'AbortBlob',
  'SetImportRecord',
  'Listen',
  'Poll',
  'Receive',
  'Cancel',
  'Purge',
  'Release',
  'Settle',
  'Extend',
  'RetryDeadLetters',
  'PurgeDeadLetters',
  'RunSchedule',
  'CreateIndex',
  'DropIndex',
])('a read-only token is refused %s, even with a malformed request', async (name) => {
  const { send, lines } = setUp();
  expect(await send(name, bytes(Buffer.of(0x0f)), 'read-secret')).toBe('the token is read-only');
  expect(lines).toMatchObject(
    /DeadLetters|Cancel|Purge|Release|RunSchedule|Index|SigningKey|Issuer/.test(name)
      ? [{ outcome: 'refused' }]
      : [],
  );
});

test('the manual lists every action', () => {
  const page = read('docs/operations/audit.md');
  expect(actions.filter(([, { action }]) => !page.includes(`\`${action}\``))).toEqual([]);
});

test.each(
  actions.filter(
    ([name]) => !/DeadLetters|Cancel|Purge|Release|RunSchedule|Index|SigningKey|Issuer/.test(name),
  ),
)('a refused %s is logged with its caller', async (name, { action }) => {
  const { send, lines } = setUp();
  for (const token of ['', 'wrong-secret', 'shop-secret'])
    await send(name, bytes(Buffer.of()), token);
  expect(lines).toMatchObject([
    {
      action,
      outcome: 'refused',
      code: 'UNAUTHENTICATED',
      actor: { kind: 'anonymous', address },
    },
    { action, outcome: 'refused', actor: { kind: 'invalidToken', address } },
    { action, outcome: 'refused', code: 'PERMISSION_DENIED', actor: { tokenId: tokenIdOf(2) } },
  ]);
  expect(JSON.stringify(lines)).not.toContain('secret');
});

test('a revoked token adds no signing key through a node that lags', async () => {
  const { send, gateway, fixture, lines } = setUp();
  const readBarrier = gateway.readBarrier.bind(gateway);
  gateway.tryLeaseRead = () => undefined;
  gateway.readBarrier = async (times) => {
    fixture.revokeToken(2);
    return await readBarrier(times);
  };
  const publicKey = JSON.stringify({ kty: 'OKP', crv: 'Ed25519', x: 'a'.repeat(43) });
  const request = () => signingKeyMethods.AddSigningKey.request.encode({ publicKey, id: 'first' });
  for (const token of ['shop-secret', 'root-secret']) await send('AddSigningKey', request(), token);
  expect(fixture.catalog.signingKeysOf(1)).toEqual([]);
  expect(lines).toMatchObject([
    { code: 'UNAUTHENTICATED' },
    { outcome: 'done', arguments: { id: 'first', algorithm: 'EdDSA' } },
  ]);
});

test('a dropped database and a token that revokes itself are still named', async () => {
  const { send, lines } = setUp();
  await send('DropDatabase', wire.DropDatabaseRequest.encode({ databaseId: uuidOf(1) }));
  await send('RevokeToken', wire.RevokeTokenRequest.encode({ tokenId: tokenIdOf(1) }));
  expect(lines).toEqual([
    {
      action: 'database.drop',
      actor: root,
      arguments: { name: 'shop', id: uuidOf(1) },
      outcome: 'done',
    },
    { action: 'token.revoke', actor: root, arguments: { id: tokenIdOf(1) }, outcome: 'done' },
  ]);
});

test("neither a token's hash nor a secret in the wrong field is logged", async () => {
  const { send, lines } = setUp();
  const sha256 = Buffer.from(hashOf('new'), 'hex');
  const kind = wire.TokenKind.TOKEN_KIND_FULL;
  await send(
    'CreateToken',
    wire.CreateTokenRequest.encode({ tokenId: tokenIdOf(9), sha256, kind, label: 'ci' }),
  );
  await send('RevokeToken', wire.RevokeTokenRequest.encode({ tokenId: 'shop-secret' }));
  const setting = { target: 's3://bucket/kv', everyMs: 1000, keepMs: 1000 };
  await send(
    'StartBackup',
    wire.StartBackupRequest.encode({ ...setting, target: 's3://key:secret@bucket' }),
  );
  await send(
    'StartBackup',
    wire.StartBackupRequest.encode({ ...setting, recipients: ['AGE-SECRET-KEY-1'] }),
  );
  const invalid = { actor: root, arguments: undefined, outcome: 'failed', code: 'INVALID_REQUEST' };
  expect(lines).toEqual([
    {
      action: 'token.create',
      actor: root,
      arguments: { id: tokenIdOf(9), kind: 'full', database: 'default', label: 'ci' },
      outcome: 'done',
    },
    { action: 'token.revoke', ...invalid },
    { action: 'backup.start', ...invalid },
    { action: 'backup.start', ...invalid },
  ]);
});

test('a membership change is logged with each new outcome, and not with each poll', async () => {
  const { send, lines, admin } = setUp();
  const remove = async () =>
    await send('ChangeMembership', wire.ChangeMembershipRequest.encode({ remove: 'n3' }));
  admin.failures.push(new NotLeaderError('follower'), new OutcomeUnknownError('lost'));
  for (let count = 0; count < 5; count++) await remove();
  admin.changeResult = { ...admin.changeResult, membershipIndex: asLogIndex(999) };
  await remove();
  expect(lines).toMatchObject([
    {
      outcome: 'failed',
      code: 'NOT_LEADER',
      arguments: { kind: 'remove', member: 'n3', force: false },
    },
    { outcome: 'unknown', code: 'OUTCOME_UNKNOWN' },
    { outcome: 'done' },
    { outcome: 'done' },
  ]);
});

test('reads, polls and the successful data steps of a restore are not logged', async () => {
  const { send, lines, gateway } = setUp();
  gateway.onWrite = async () => await Promise.resolve({ kind: 'catalog', outcome: 'done', id: '' });
  for (const method of ['Status', 'Members', 'ListTokens', 'Compact'])
    await send(method, bytes(Buffer.of()));
  await send('Compact', wire.CompactRequest.encode({ start: true }));
  const blobChunk = { key: encodeKey(['file']), data: Buffer.of(1) };
  const steps = [{ begin: { name: 'copy' } }, { blobChunk }, { records: {} }, { publish: {} }];
  for (const [step, action] of steps.entries())
    await send(
      'LoadDatabase',
      wire.LoadDatabaseRequest.encode({ databaseId: uuidOf(7), step, ...action }),
    );
  expect(lines).toMatchObject([
    { action: 'node.compact', outcome: 'done' },
    { action: 'database.restore', arguments: { step: 'begin', name: 'copy' } },
    { action: 'database.restore', arguments: { step: 'data' }, code: 'INVALID_REQUEST' },
    { action: 'database.restore', arguments: { step: 'publish', id: uuidOf(7) } },
  ]);
});

test('a range deletion is logged with every outcome, and no other write', async () => {
  const { send, lines, gateway } = setUp();
  const write = async (token: string, mutation: Mutation) =>
    await send('Atomic', bytes(encodeAtomicRequest({ checks: [], mutations: [mutation] })), token);
  const prefix = encodeKey(['carts', 7n]);
  const [key, end] = [Buffer.of(...prefix, 0), Buffer.of(...prefix, 0xff)];
  const range = { kind: 'deleteRange', key, end } as const;
  for (const token of ['shop-secret', 'read-secret']) {
    await write(token, { kind: 'delete', key: prefix });
    await write(token, range);
  }
  // This one is repeated at the owner.
  gateway.onWrite = async () => await Promise.reject(new DatabaseMovingError());
  await write('shop-secret', range);
  gateway.onWrite = async () => await Promise.resolve({ kind: 'conflict', failedChecks: [0] });
  await write('shop-secret', range);
  gateway.onWrite = async () => await Promise.reject(new OutcomeUnknownError('lost'));
  await write('shop-secret', range);
  expect(lines).toMatchObject([
    {
      action: 'range.delete',
      outcome: 'done',
      arguments: { database: 'shop', ranges: [{ prefix: '["carts", 7n]' }] },
    },
    { outcome: 'refused', actor: { tokenId: tokenIdOf(3) } },
    { outcome: 'failed', code: 'CHECK_FAILED' },
    { outcome: 'unknown' },
  ]);
});

test('any bytes yield arguments or an invalid request', async () => {
  const { send, lines } = setUp();
  const request = fc.uint8Array({ max: 40, maxLength: 12 });
  await fc.assert(
    fc.property(fc.constantFrom(...actions), request, async ([name], garbage) => {
      await send(name, bytes(garbage), '');
      expect(lines.splice(0)).toMatchObject([{ outcome: 'refused' }]);
    }),
    { numRuns: 2000, seed: 1 },
  );
});

test('a node that cannot identify a caller does not take it for an admin', () => {
  const { guard, gateway, fixture } = setUp();
  expect(['root-secret', 'shop-secret'].map((token) => guard.mayAdminister(headOf(token)))).toEqual(
    [true, false],
  );
  fixture.revokeToken(1);
  const anonymous = { authorization: undefined, database: undefined };
  expect(guard.mayAdminister(anonymous)).toBe(true);
  expect(guard.mayAdminister(headOf('shop-secret'))).toBe(false);
  const deps = {
    gateway,
    clock: new ManualClock(),
    clusterId,
    catalog: () => fixture.catalog,
    hasLease: () => false,
  };
  const isolated = new CatalogAccess({ ...deps, hasState: true, ageMs: () => undefined });
  expect(isolated.mayAdminister(anonymous)).toBe(false);
});

test('a placement is logged with the names as they are stored', async () => {
  const { send, lines } = setUp();
  await send('SetPlacement', wire.SetPlacementRequest.encode({ leaderRegions: { names: ['US'] } }));
  expect(lines).toMatchObject([
    {
      action: 'placement.set',
      actor: root,
      outcome: 'done',
      arguments: { leaderRegions: ['us'], force: false },
    },
  ]);
});
