import { beforeEach, describe, expect, test, vi } from 'vitest';
import { asLogIndex } from '../../../base/brand.ts';
import { encodeGetRequest } from '../../../client/core/index.ts';
import { BlobService } from '../../../rpc/grpc/blob-service.ts';
import * as wire from '../../../protos/gen/kv.ts';
import { defaultAccess } from '../../../service/index.ts';
import { encodeDelivery, readMessages, type Command } from '../../../storage/index.ts';
import { encodeKey, versionstampAt, type Mutation } from '../../../api/model/index.ts';
import { unappliedWeightMax } from '../../../storage/kv/touches/unapplied-entries.ts';
import {
  collect,
  makeHandler,
  pointRange,
  prefixRange,
  request,
  TestAccess,
} from '../../rpc/kvconnect/connect-client.ts';
import { decodeReadOutput, encodeRead } from '../../rpc/kvconnect/datapath-reference.ts';
import { replacementOf, uuidOf } from '../../support/rpc/catalog-fixture.ts';
import { term } from '../../support/storage/driven-machine.ts';
import { atomic, bytesValue } from '../../support/storage/kv-fixture.ts';
import { deadline, LeaseHolder } from './lease-holder.ts';
import { overBytes } from '../../support/rpc/over-bytes.ts';

const key = (name: string) => encodeKey(['k', name]);
const prefix = encodeKey(['k']);
const set = (name: string, byte = 1, ttlMs?: number): Mutation => ({
  kind: 'set',
  key: key(name),
  value: bytesValue(byte),
  ...(ttlMs !== undefined && { expiry: { kind: 'in', ms: ttlMs } }),
});

let holder: LeaseHolder;
beforeEach(async () => {
  holder = await LeaseHolder.open();
  holder.commit(set('a'), set('b'), set('c'));
});

async function valuesOf(...names: readonly string[]) {
  const { entries } = await holder.get(names.map((name) => key(name)));
  return entries.map(({ value }) => value?.bytes[0]);
}

describe('a get (G-6)', () => {
  test('is served synchronously, at the applied index, while other keys are written', async () => {
    const applied = holder.machine.lastApplied;
    holder.propose(set('b', 2));
    const response = holder.service.get(encodeGetRequest([key('a')], {}), deadline, defaultAccess);
    expect(response).toBeInstanceOf(Uint8Array);
    expect((await holder.get([key('a')])).readAt.versionstamp).toEqual(versionstampAt(applied));
    expect(holder.requests.reads).toMatchObject({ readLease: 2, readLeaseWaited: 0, readIndex: 0 });
  });

  test('waits for the last write to one of its keys, and for no later entry', async () => {
    holder.propose(set('b', 2));
    const last = holder.propose(set('b', 3));
    holder.propose(set('c', 4));
    expect(await valuesOf('a', 'b')).toEqual([1, 3]);
    expect(holder.waits).toEqual([last]);
    expect(holder.requests.reads).toMatchObject({ readLease: 0, readLeaseWaited: 1 });
  });

  test('does not wait for entries that arrive after it', async () => {
    const first = holder.propose(set('a', 2));
    holder.propose(set('b', 2));
    const reading = valuesOf('a');
    holder.propose(set('a', 3));
    expect(await reading).toEqual([2]);
    expect(holder.waits).toEqual([first]);
  });

  test('of no keys waits for every entry, so that its versionstamp is the latest', async () => {
    const last = asLogIndex(holder.propose(set('b', 2)));
    expect((await holder.get([])).readAt.versionstamp).toEqual(versionstampAt(last));
  });

  test('falls back to ReadIndex if the lease ends during its wait', async () => {
    holder.propose(set('a', 2));
    holder.onWait = 'loseLease';
    expect(await valuesOf('a')).toEqual([2]);
    expect(holder.requests.reads).toMatchObject({ readLeaseWaited: 0, readIndex: 1 });
  });

  test('falls back to ReadIndex if the lease has ended when the value was read (G-8)', async () => {
    holder.isConfirmed = false;
    expect(await valuesOf('a')).toEqual([1]);
    expect(holder.requests.reads).toMatchObject({ readLease: 0, readIndex: 1 });
  });

  test.each([
    ['NO_LEADER', async () => await holder.clock.advance(deadline)],
    ['STOPPING', async () => await Promise.resolve(holder.gateway.stop())],
  ])('that waits in vain fails with %s', async (code, end) => {
    holder.propose(set('a', 2));
    holder.onWait = 'hang';
    const failure = valuesOf('a').catch((error: unknown) => error);
    await end();
    expect(await failure).toMatchObject({ code });
  });

  test('is not refused for the size of values that are being replaced', async () => {
    const names = Array.from({ length: 150 }, (_, number) => `large${number}`);
    const value = { bytes: Buffer.alloc(60_000), encoding: 'bytes' } as const;
    holder.commit(...names.map((name) => ({ kind: 'set', key: key(name), value }) as const));
    holder.propose(...names.map((name) => set(name, 2)));
    expect(await valuesOf(...names)).toEqual(names.map(() => 2));
  });

  test('with a staleness bound that the node cannot prove uses the lease', () => {
    holder.propose(set('b', 2));
    const bounded = encodeGetRequest([key('a')], { consistency: 'eventual', maxStalenessMs: 1 });
    expect(holder.service.get(bounded, deadline, defaultAccess)).toBeInstanceOf(Uint8Array);
  });
});

describe('log time (G-7)', () => {
  test('touches a key only once it reaches its deadline', async () => {
    holder.commit(set('brief', 1, 100));
    holder.now += 99;
    holder.propose(set('b', 2));
    expect([await valuesOf('brief'), holder.waits]).toEqual([[1], []]);
    holder.now += 1;
    const last = holder.propose(set('b', 3));
    expect([await valuesOf('a'), holder.waits]).toEqual([[1], []]);
    expect([await valuesOf('brief'), holder.waits]).toEqual([[undefined], [last]]);
  });

  test('also touches the value that a read has waited for', async () => {
    const first = holder.propose(set('brief', 1, 100));
    holder.now += 100;
    const second = holder.propose(set('b', 2));
    expect([await valuesOf('brief'), holder.waits]).toEqual([[undefined], [first, second]]);
  });
});

describe.each([
  ['from a view', false],
  ['from the list cache', true],
])('a list %s', (_, isCached) => {
  async function warm() {
    if (!isCached) return;
    await holder.list({ prefix });
    vi.spyOn(holder.machine, 'openView').mockImplementation(() => {
      throw new Error('a view was opened');
    });
  }

  test('ignores writes beyond the entry at which it reaches its limit', async () => {
    await warm();
    holder.propose(set('bb'));
    expect(await holder.list({ prefix, limit: 2 })).toHaveLength(2);
    expect(await holder.list({ prefix, limit: 1, reverse: true })).toHaveLength(1);
    expect(holder.waits).toEqual([]);
  });

  test.each([{ limit: 3 }, { limit: 2, reverse: true }, {}])(
    'waits for a new key in the part that it covers: %j',
    async (options) => {
      await warm();
      const index = holder.propose(set('bb'));
      holder.onWait = 'throw';
      await expect(holder.list({ prefix, ...options })).rejects.toThrow('');
      expect(holder.waits).toEqual([index]);
    },
  );

  test('waits for the deadline of an entry that it meets, and of no other', async () => {
    holder.commit(set('d', 1, 100), { ...set('', 1, 50), key: encodeKey(['other']) });
    await warm();
    holder.now += 50;
    holder.propose();
    expect([(await holder.list({ prefix })).length, holder.waits]).toEqual([4, []]);
    vi.restoreAllMocks();
    holder.now += 50;
    const index = holder.propose();
    expect([(await holder.list({ prefix })).length, holder.waits]).toEqual([3, [index]]);
  });
});

test('a list that is too long to probe waits for any write to its range', async () => {
  for (const part of ['x', 'y']) {
    holder.commit(...Array.from({ length: 600 }, (_, number) => set(`${part}${number}`)));
  }
  const index = holder.propose(set('z'));
  expect(await holder.list({ prefix })).toHaveLength(1204);
  expect(holder.waits).toEqual([index]);
});

test('a blob is read without waiting for other keys, and waits for its own', async () => {
  const blobs = overBytes(new BlobService(holder));
  const open = async () => {
    const call = wire.ReadBlobRequest.encode({ key: key('blob') }).finish();
    await blobs.readBlob(call, deadline, defaultAccess).next();
  };
  const blob = holder.append({ kind: 'beginBlob', database: 0 });
  await open();
  const index = holder.propose({ kind: 'setBlob', key: key('blob'), blob, bytes: 0 });
  await open();
  expect(holder.waits).toEqual([index]);
});

async function enqueue(keysIfUndelivered: readonly Uint8Array[]) {
  const message = { payload: Buffer.of(9), deadlineMs: 0, delayMs: 0, backoffMs: [] };
  holder.applyUpTo(holder.append({ ...atomic({}), enqueues: [{ ...message, keysIfUndelivered }] }));
  const view = holder.machine.openView();
  const page = { countMax: 1, bytesMax: Infinity };
  const [stored] = (await readMessages(view, { slot: 0, topic: '' }, page)).items;
  view.close();
  return encodeDelivery({ key: stored?.key ?? '', attempts: 0 });
}

describe('entries other than writes (G-7)', () => {
  const newToken = { kind: 'createToken', id: '1'.repeat(16), hash: '2'.repeat(64) } as const;

  test('routine ones make no read wait', async () => {
    const delivery = await enqueue([]);
    holder.applyUpTo(holder.append({ kind: 'createDatabase', id: uuidOf(1), name: 'other' }));
    const routine: Command[] = [
      { kind: 'openSession', ttlMs: 1000 },
      { kind: 'sweepSessions', term },
      { kind: 'expireEntries', term, indexKeys: [] },
      { kind: 'reclaimRanges', term, steps: [] },
      { kind: 'endQueueTimers', term, timers: [] },
      { kind: 'rejectMessages', term, slot: 0, deliveries: [delivery] },
      { kind: 'settleMessages', database: 0, acknowledge: [delivery], reject: [] },
      { ...newToken, tokenKind: 'full', database: 0, label: '' },
      atomic({ database: 1, mutations: [set('a', 2)] }),
      { kind: 'dropDatabase', id: uuidOf(1) },
    ];
    for (const command of routine) holder.append(command);
    holder.append(atomic({}), { kind: 'config', command: Buffer.from('{}') });
    expect(await valuesOf('a')).toEqual([1]);
    expect(await holder.list({ prefix })).toHaveLength(3);
    expect(holder.waits).toEqual([]);
  });

  test('a replacement is awaited, and the read gets the new data', async () => {
    holder.append({ kind: 'createDatabase', id: uuidOf(7), name: 'copy' });
    holder.append(replacementOf(0, 7, 8));
    holder.append(atomic({ mutations: [set('b', 5)] }));
    expect(await valuesOf('a')).toEqual([undefined]);
    expect(await valuesOf('b')).toEqual([5]);
  });

  test('a rejected message touches only its keysIfUndelivered', async () => {
    const reject = [await enqueue([key('b')])];
    holder.append({ kind: 'settleMessages', database: 0, acknowledge: [], reject });
    expect([await valuesOf('a'), holder.waits]).toEqual([[1], []]);
    expect(await valuesOf('b')).toEqual([9]);
  });

  test.each<Command>([
    { kind: 'revokeToken', id: newToken.id },
    { ...newToken, tokenKind: 'admin', database: 0, label: '' },
  ])('$kind touches every read', async (command) => {
    const index = holder.append(command);
    await valuesOf('a');
    expect(holder.waits).toEqual([index]);
  });

  test('so does a command that this build cannot decode', async () => {
    const index = holder.append(atomic({}), { command: Buffer.of(0xff) });
    holder.onWait = 'throw';
    await expect(valuesOf('a')).rejects.toThrow('');
    expect(holder.waits).toEqual([index]);
  });

  test('a database that is not live yet is read after all entries', async () => {
    holder.append({ kind: 'createDatabase', id: uuidOf(1), name: 'new' });
    const last = holder.propose();
    await holder.get([key('a')], 1);
    expect(holder.waits).toEqual([last]);
  });
});

describe('decoding', () => {
  test('happens once per entry, and not at all without a lease (G-10)', async () => {
    const touchesOf = vi.spyOn(holder.machine, 'touchesOf');
    for (let round = 0; round < 30; round += 1) {
      const index = holder.propose(set(`other${round}`));
      holder.applyUpTo(index - 5);
      await valuesOf('a');
    }
    expect(touchesOf).toHaveBeenCalledTimes(30);
    holder.hasLease = false;
    holder.propose(set('b'));
    await valuesOf('a');
    expect(touchesOf).toHaveBeenCalledTimes(30);
  });

  test('stops at its bound, where a read waits for all entries', async () => {
    const touchesOf = vi.spyOn(holder.machine, 'touchesOf');
    const many = Array.from({ length: 1000 }, (_, number) => set(`other${number}`));
    const count = Math.ceil(unappliedWeightMax / many.length) + 3;
    const last = Array.from({ length: count }, () => holder.propose(...many)).at(-1);
    expect([await valuesOf('a'), holder.waits]).toEqual([[1], [last]]);
    expect(touchesOf.mock.calls.length).toBeLessThan(count - 2);
  });
});

const read = (...ranges: readonly object[]) =>
  makeHandler({ gateway: holder.gateway, clock: holder.clock })(
    request('/v2/snapshot_read', encodeRead({ ranges })),
  );

const firstBytes = async (response: ReturnType<typeof read>) =>
  decodeReadOutput((await collect(response)).body).ranges.map(({ values }) =>
    values.map(({ value }) => value[0]),
  );

describe('over KV Connect', () => {
  test('gets are synchronous, and lists ignore writes beyond their limit', async () => {
    const index = holder.propose(set('c', 2));
    const fromKey = (name: string) => ({ start: key(name), end: Buffer.of(0xff), limit: 1 });
    expect(read(pointRange(key('a')), fromKey('b'))).not.toBeInstanceOf(Promise);
    expect(await firstBytes(read(fromKey('absent'), prefixRange(['k'], 2)))).toEqual([[1], [1, 1]]);
    expect(holder.waits).toEqual([]);
    expect(await firstBytes(read(prefixRange(['k'], 3)))).toEqual([[1, 1, 2]]);
    expect(holder.waits).toEqual([index]);
  });

  test('a read that waits for the revocation of its token is refused', async () => {
    holder.append({ kind: 'revokeToken', id: '1'.repeat(16) });
    const { gateway, clock } = holder;
    const access = new TestAccess({ gateway, clock });
    const body = encodeRead({ ranges: [prefixRange(['k'], 3)] });
    const response = makeHandler({ gateway, clock, access })(request('/v2/snapshot_read', body));
    access.revoke();
    expect((await collect(response)).status).toBe(401);
  });
});
