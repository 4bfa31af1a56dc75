/** A restore into a new cluster keeps out what lost its access after the restored point. */
import { rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { encodeKey } from '../../../../api/model/index.ts';
import { asTerm } from '../../../../base/brand.ts';
import { SystemClock } from '../../../../base/system.ts';
import { reopenState } from '../../../../cmd/backup/restore/state.ts';
import { DirectoryStore } from '../../../../storage/backup/stores/directory-store.ts';
import { groupWire, toStoredRecords, type Command } from '../../../../storage/index.ts';
import { databaseKey, tokenKey } from '../../../../storage/kv/model/keyspace.ts';
import { backUp } from '../../../storage/backup/restore/history.ts';
import { streamOf, temporaryDirectory } from '../../../storage/backup/samples.ts';
import { idOf, signingKeyOf, tokenOf } from '../../../support/storage/every-record.ts';
import { FakeClient } from '../../fake-client.ts';
import { runCommand } from '../../run-command.ts';

const term = asTerm(1);
const requestOf = (number: number) => String(number).padStart(16, 'a');
const adminOf = (digit: number): Command => ({ ...tokenOf(digit, 0), tokenKind: 'admin' });
const revoke = (digit: number): Command => ({ kind: 'revokeToken', id: tokenOf(digit, 0).id });
const issuer = (name: string, request: number, audience?: string): Command => {
  const trust = {
    audiences: [audience],
    keysUrl: '',
    keys: [],
    read: [encodeKey(['a'])],
    write: [],
  };
  const action = audience
    ? { kind: 'set', trust, mayShare: false, secret: 's' }
    : { kind: 'remove' };
  return { kind: 'changeIssuer', database: 1, requestId: requestOf(request), name, action };
};
const setting = { target: '/backups', everyMs: 1000, keepMs: 9e9, recipients: ['age1a'] };

const before: readonly Command[] = [
  { kind: 'raiseClusterVersion', term, version: 6 },
  { kind: 'createDatabase', id: idOf(1), name: 'shop' },
  adminOf(1),
  tokenOf(2, 1),
  tokenOf(3, 1),
  signingKeyOf(1, 1),
  signingKeyOf(2, 1),
  issuer('changed', 1, 'wide'),
  issuer('removed', 2, 'wide'),
  { kind: 'setBackup', setting: { ...setting, recipients: [] } },
];
const withdrawals: readonly Command[] = [
  revoke(2),
  { kind: 'removeSigningKey', database: 1, requestId: requestOf(3), id: 'key1' },
  issuer('changed', 4, 'narrow'),
  issuer('removed', 5),
  // A repeat, which the cluster has refused.
  issuer('changed', 1, 'wide'),
  tokenOf(4, 1),
  adminOf(5),
  signingKeyOf(3, 1),
  issuer('added', 6, 'wide'),
  { kind: 'setBackup', setting },
];
const point = 6 + before.length;
const end = point + withdrawals.length;
const untouched = {
  tokens: '123',
  keys: ['key1', 'key2'],
  issuers: ['changed wide', 'removed wide'],
};
const withdrawn = { tokens: '13', keys: ['key2'], issuers: ['changed narrow'], stopped: setting };

let root = '';
beforeEach(() => {
  root = temporaryDirectory();
});

/** Returns the paths of the archives, in the order of their last entries. */
async function store(fulls: number[], segments: number[][], later = withdrawals) {
  const objects = await backUp(fulls, segments, undefined, [...before, ...later]);
  const repository = new DirectoryStore(join(root, 'backups'));
  for (const [name, bytes] of objects) await repository.put(name, streamOf(bytes));
  return [...objects.keys()].map((name) => repository.locate(name));
}

async function restore(source = join(root, 'backups'), at = point, ...flags: readonly string[]) {
  const data = join(root, 'new');
  const args = [
    'backup',
    'restore',
    source,
    '--data',
    data,
    '--at',
    new Date(1000 + at).toISOString(),
  ];
  const result = await runCommand([...args, ...flags], { openClient: () => new FakeClient() });
  if (result.code !== 0) return result;
  const machine = await reopenState(join(data, 'state'), new SystemClock());
  const { catalog, restoredBackup: stopped, backup } = machine;
  const found = {
    tokens: catalog
      .tokensAfter('', 100)
      .map(({ id }) => id[0])
      .join(''),
    hasPortLock: catalog.hasPortLock,
    keys: catalog.signingKeysOf(1).map(({ id }) => id),
    issuers: catalog.issuersOf(1).map(({ name, audiences }) => `${name} ${audiences.join()}`),
  };
  await machine.close();
  return { ...result, ...found, stopped, backup };
}

test.each([
  ['the log', [point], [[point + 1, end]]],
  ['the rest of a segment', [7], [[8, end]]],
  ['a later full backup', [point, end - 1, end], []],
  [
    'both sides of a hole',
    [point, point + 3],
    [
      [point + 1, point + 1],
      [point + 4, end],
    ],
  ],
])('withdrawals in %s hold, and later grants stay out', async (_, fulls, segments) => {
  await store(fulls, segments);
  expect(await restore()).toMatchObject({
    ...withdrawn,
    backup: undefined,
    stdout: expect.stringContaining(
      'revoked 1 token, removed 1 signing key, changed or removed 2 issuers',
    ),
  });
});

test('a drop revokes nothing, but hides no earlier withdrawal', async () => {
  const clear = { kind: 'clearDatabase', term, database: 1, isLast: true } as const;
  await store(
    [point, end + 2],
    [[point + 1, end + 2]],
    [
      ...withdrawals,
      { kind: 'dropDatabase', id: idOf(1) },
      { ...clear, keys: [tokenKey(tokenOf(3, 1).id)] },
    ],
  );
  expect(await restore()).toMatchObject(withdrawn);
});

test('after a rotation, the new admin token takes the place of the only one', async () => {
  await store([point], [[point + 1, point + 4]], [adminOf(5), adminOf(6), revoke(1), revoke(6)]);
  expect(await restore()).toMatchObject({ tokens: '235' });
});

test.each([
  ['a revocation', [], '13'],
  ['a drop', [databaseKey(1)], '123'],
])('another group follows %s in its copy of the directory', async (_, dropped, tokens) => {
  const records = toStoredRecords(
    new Map([tokenKey(tokenOf(2, 1).id), ...dropped].map((key) => [key, undefined])),
  );
  const change = groupWire.GroupChange.encode({ mirror: { records, version: 9 } }).finish();
  await store([point], [[point + 1, point + 1]], [{ kind: 'changeGroups', term, change }]);
  expect(await restore()).toMatchObject({ tokens });
});

test('the revocation of the last admin token leaves the port closed', async () => {
  await store([point], [[point + 1, point + 1]], [revoke(1)]);
  expect(await restore()).toMatchObject({ tokens: '23', hasPortLock: true });
});

test('a saved file keeps the setting of the backup, and says what it cannot know', async () => {
  const [file] = await store([point], []);
  expect(await restore(file)).toMatchObject({
    ...untouched,
    stopped: { keepMs: setting.keepMs },
    stderr: expect.stringContaining('a saved backup knows nothing later'),
  });
});

test.each([
  [(path: string) => truncateSync(path, 100), 'is damaged'],
  [rmSync, 'log is missing'],
])('a lost segment is named, and the withdrawals after it hold', async (lose, reason) => {
  const [, lost] = await store(
    [point],
    [
      [point + 1, point + 1],
      [point + 2, end],
    ],
  );
  lose(lost);
  expect(await restore()).toMatchObject({
    ...withdrawn,
    tokens: '123',
    stderr: expect.stringContaining(reason),
  });
});

test('a later segment with another key stops the restore, unless it is forced', async () => {
  const [, segment] = await store([point], [[point + 1, end]]);
  writeFileSync(segment, 'age-encryption.org/v1\n');
  expect(await restore()).toMatchObject({
    code: 2,
    stderr: expect.stringMatching(/--identity.*--force/),
  });
  expect(await restore(undefined, point, '--force')).toMatchObject(untouched);
});
