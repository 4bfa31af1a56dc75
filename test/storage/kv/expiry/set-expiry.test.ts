import { expect, test } from 'vitest';
import { encodeKey, type Expiry, type Mutation } from '../../../../api/model/index.ts';
import { DrivenMachine } from '../../../support/storage/driven-machine.ts';
import { atomic, bytesValue, setOf } from '../../../support/storage/kv-fixture.ts';

const key = encodeKey(['k']);
const setExpiry = (expiry?: Expiry, of = key): Mutation => ({
  kind: 'setExpiry',
  key: of,
  ...(expiry && { expiry }),
});

test('an entry keeps its value, gets a new versionstamp, and expires only by its latest deadline', async () => {
  const driven = await DrivenMachine.open();
  driven.commit({ kind: 'set', key, value: bytesValue(7), expiry: { kind: 'in', ms: 10 } });
  const result = driven.commit(setExpiry({ kind: 'in', ms: 50 }));
  const entry = driven.machine.get(0, key);
  expect(result).toEqual({ kind: 'committed', versionstamp: entry?.versionstamp });
  expect([entry?.value.bytes[0], entry?.expiresAt]).toEqual([7, driven.now + 50]);
  driven.now += 49;
  await driven.cleanUp();
  driven.commit(setExpiry());
  driven.now += 1000;
  await driven.cleanUp();
  expect(driven.machine.get(0, key)).not.toHaveProperty('expiresAt');
  expect(await driven.storedKeys('e')).toEqual([]);
});

test('an absent or expired entry fails the commit, with the same result for a retry', async () => {
  const driven = await DrivenMachine.open();
  driven.commit({ kind: 'set', key, value: bytesValue(7), expiry: { kind: 'in', ms: 10 } });
  driven.now += 10;
  driven.apply({ kind: 'openSession', ttlMs: 1000 });
  const mutations = [
    setOf(['other'], bytesValue(1)),
    setExpiry(),
    setExpiry(undefined, encodeKey(['none'])),
  ];
  const command = {
    ...atomic({ mutations }),
    session: { id: driven.machine.lastApplied, seq: 1, ackedUpTo: 0 },
  };
  const conflict = { kind: 'conflict', failedChecks: [], missingEntries: [1, 2] };
  expect([driven.apply(command), driven.apply(command)]).toEqual([conflict, conflict]);
  expect(driven.machine.get(0, encodeKey(['other']))).toBeUndefined();
});

test('a small request cannot make every node rewrite more than the write size limit', async () => {
  const driven = await DrivenMachine.open();
  driven.commit({ kind: 'set', key, value: { bytes: new Uint8Array(65_536), encoding: 'bytes' } });
  const repeated = (length: number) =>
    driven.commit(...Array.from({ length }, () => setExpiry()))?.kind;
  expect([repeated(12), repeated(13)]).toEqual(['committed', 'rejected']);
});
