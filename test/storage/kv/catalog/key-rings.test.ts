/** Signing keys in the state machine (U-2). golden/signing-keys.json and golden/issuer-rules.json are never regenerated. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { decodeWhere } from '../../../../api/model/index.ts';
import { decodeCommand, encodeCommand } from '../../../../storage/index.ts';
import { replacementOf, uuidOf } from '../../../support/rpc/catalog-fixture.ts';
import { DrivenMachine, term } from '../../../support/storage/driven-machine.ts';
import { signingKeyOf } from '../../../support/storage/every-record.ts';

const addition = (number, change = {}) => ({ ...signingKeyOf(number, 1), ...change });
const removal = (number, requestId = `removal ${number}`) => ({
  kind: 'removeSigningKey',
  database: 1,
  id: `key${number}`,
  requestId,
});

async function open() {
  const driven = await DrivenMachine.openOld();
  for (const n of [1, 2]) driven.apply({ kind: 'createDatabase', id: uuidOf(n), name: `db${n}` });
  driven.apply({ kind: 'raiseClusterVersion', term, version: 4 });
  const apply = (...commands) => commands.map((command) => driven.apply(command).outcome).join();
  const ids = (database = 1) => driven.machine.catalog.signingKeysOf(database).map(({ id }) => id);
  const records = async () =>
    (await driven.storedKeys('m'))
      .filter((key) => key.startsWith('mk'))
      .map((key) => [key, driven.machine.findStored(key)]);
  return { driven, apply, ids, records };
}

test('a database has up to 10 keys, each id and each public key once', async () => {
  const { apply, ids } = await open();
  const { id, publicKey } = addition(1);
  expect(apply(addition(1), addition(2, { id }), addition(2, { publicKey }))).toBe(
    'done,exists,exists',
  );
  for (let number = 2; number <= 10; number += 1) apply(addition(number));
  expect(apply(addition(11), addition(1), removal(1), addition(11))).toBe('limit,done,done,done');
  expect([ids().length, ids(0), ids(2)]).toEqual([10, [], []]);
});

test('a late retry undoes no later change, also after a restart', async () => {
  const { driven, apply, ids } = await open();
  const duplicate = addition(1, { requestId: 'duplicate' });
  apply(addition(1), duplicate, removal(1));
  await driven.restart();
  expect(apply(addition(1), duplicate, removal(1), removal(1, 'new'))).toBe(
    'exists,exists,done,notFound',
  );
  expect(apply(addition(1, { requestId: 'again' }), removal(1))).toBe('done,exists');
  expect(ids()).toEqual(['key1']);
});

test('adding a key at every start ends no cached decision, and stores a bounded history', async () => {
  const { driven, apply, records } = await open();
  const { catalog } = driven.machine;
  apply(addition(1));
  const { version } = catalog;
  for (let n = 2; n < 300; n += 1) apply(addition(1, { requestId: addition(n).requestId }));
  expect(catalog.version).toBe(version);
  expect((await records())[0][1].length).toBeLessThan(4000);
  apply(removal(1), addition(2));
  expect([catalog.version, catalog.userSecretOf(1)]).toEqual([version + 2, 'secret1']);
});

test('keys stay through a replacement, and go with a drop', async () => {
  const { driven, apply, ids, records } = await open();
  expect(apply(addition(1), signingKeyOf(2, 2), replacementOf(1, 2, 3))).toBe('done,done,done');
  const kept = driven.machine.catalog.findById(uuidOf(3)).number;
  expect([ids(1), ids(2), ids(kept)]).toEqual([['key1'], [], []]);
  expect(apply({ kind: 'dropDatabase', id: uuidOf(1) }, addition(3))).toBe('done,notFound');
  expect(ids()).toEqual([]);
  await driven.cleanUp();
  expect(await records()).toEqual([]);
});

test('the log that an earlier build wrote gives the same records', async () => {
  const path = join(import.meta.dirname, '../../golden/signing-keys.json');
  const golden = JSON.parse(await readFile(path, 'utf8'));
  const { driven, apply, ids, records } = await open();
  apply(...golden.log.map((command) => decodeCommand(Buffer.from(command, 'base64'))));
  await driven.restart();
  expect(await records()).toEqual(golden.records);
  expect([ids(0), ids(1)]).toEqual([['key4'], ['key2', 'key3']]);
});

test('a log with the rules of issuers gives the same outcomes and records (U-9)', async () => {
  const path = join(import.meta.dirname, '../../golden/issuer-rules.json');
  const golden = JSON.parse(await readFile(path, 'utf8'));
  const { driven, apply, records } = await open();
  const log = golden.log.map((command) => decodeCommand(Buffer.from(command, 'base64')));
  expect(log.map((each) => Buffer.from(encodeCommand(each)).toString('base64'))).toEqual(
    golden.log,
  );
  driven.apply({ kind: 'raiseClusterVersion', term, version: 6 });
  expect(apply(...log)).toBe('done,done,limit,done,done,done');
  await driven.restart();
  expect(await records()).toEqual(golden.records);
  const [{ audiences, read, rules }, other] = driven.machine.catalog.issuersOf(1);
  expect([audiences, read.length, decodeWhere(rules.require), decodeWhere(rules.refuse)]).toEqual([
    ['app'],
    1,
    { acct: 0, client_id: null, sts: 'active' },
    { anonymous: true },
  ]);
  expect(other.rules).toBeUndefined();
});
