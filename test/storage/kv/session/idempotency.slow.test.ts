import { expect, test } from 'vitest';
import { encodeKey } from '../../../../api/model/index.ts';
import { asWallMs } from '../../../../base/brand.ts';
import { DrivenMachine, term } from '../../../support/storage/driven-machine.ts';
import { atomic, u64 } from '../../../support/storage/kv-fixture.ts';

test('100,000 clients that write once and vanish evict no session, and leave nothing behind', async () => {
  const driven = await DrivenMachine.openOld();
  driven.apply({ kind: 'raiseClusterVersion', term, version: 3 });
  driven.apply({ kind: 'openSession', ttlMs: 3_600_000 });
  const session = { id: driven.machine.lastApplied, seq: 1, ackedUpTo: 0 };
  const add = atomic({ mutations: [{ kind: 'increment', key: encodeKey(['n']), value: u64(1n) }] });
  const deadlineMs = driven.now + 300_000;
  const write = (client: number) =>
    driven.apply({ ...add, idempotency: { key: Buffer.from(`${client}`), deadlineMs } });
  for (let client = 0; client < 100_000; client += 1) write(client);
  expect(await driven.storedKeys('i')).toHaveLength(100_000);
  expect(write(0)).toMatchObject({ counters: [{ value: u64(1n) }] });
  expect(driven.machine.sessionCount).toBe(1);

  driven.now = deadlineMs;
  const swept = await driven.machine.sweeps.findExpiry(asWallMs(deadlineMs), term, 400);
  for (const command of swept?.commands ?? []) driven.apply(command);
  expect(await driven.storedKeys('ei')).toEqual([]);
  expect(driven.apply({ ...add, session })).toMatchObject({ counters: [{ value: u64(100_001n) }] });
  await driven.machine.close();
});
