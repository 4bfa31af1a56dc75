/** Reads, watches and change feeds of a database that moves (Z-1, Z-6, Z-9, Z-10). */
import { beforeEach, describe, expect, test, vi } from 'vitest';
import { DatabaseMovingError } from '../../../api/index.ts';
import { encodeKey, versionstampAt } from '../../../api/model/index.ts';
import { asLogIndex } from '../../../base/brand.ts';
import {
  decodeGetResponse,
  decodeListResponse,
  encodeGetRequest,
  encodeListRequest,
} from '../../../client/core/index.ts';
import * as wire from '../../../protos/gen/kv.ts';
import { BlobService } from '../../../rpc/grpc/blob-service.ts';
import { probe } from '../../../rpc/grpc/probe-service.ts';
import { bytesOfMessage } from '../../../rpc/grpc/stream-writer.ts';
import { SnapshotReads } from '../../../rpc/kvconnect/snapshot-reads.ts';
import { ChangesHub, defaultAccess, WatchHub } from '../../../service/index.ts';
import type { Command } from '../../../storage/index.ts';
import { sampleStatus } from '../../rpc/grpc/fake-gateway.ts';
import { prefixRange, request } from '../../rpc/kvconnect/connect-client.ts';
import { encodeRead } from '../../rpc/kvconnect/datapath-reference.ts';
import { pullStates } from '../../support/rpc/watch-states.ts';
import { atomic, bytesValue, setOf } from '../../support/storage/kv-fixture.ts';
import { deadline, LeaseHolder } from './lease-holder.ts';
import { arrival, comeBack, leave, seal, settle, stay } from './move-commands.ts';

const key = encodeKey(['k', 'a']);
const prefix = encodeKey(['k']);
const write = atomic({ mutations: [setOf(['k', 'a'], bytesValue(1))] });
const stamp = (index: number) => versionstampAt(asLogIndex(index));
const { signal } = new AbortController();

let holder: LeaseHolder;
let watches: WatchHub;
let feeds: ChangesHub;
beforeEach(async () => {
  holder = await LeaseHolder.open();
  const { clock, gateway, machine } = holder;
  const { watchedKeys, watchedRanges } = machine;
  const deps = { clock, gateway, watchedKeys, watchedRanges, catalog: () => machine.catalog };
  watches = new WatchHub(deps);
  feeds = new ChangesHub({ ...deps, changes: () => machine.changes });
  apply(write, ...leave);
});

/** Applies the commands as one batch. */
function apply(...commands: readonly Command[]): void {
  for (const command of commands) holder.append(command);
  const entries = holder.unapplied.splice(0);
  holder.gateway.onApplied(entries, holder.machine.apply(entries));
  watches.onApplied();
  feeds.onApplied();
}

/** Returns the result or the error of `work`, or 'pending'. */
async function outcomeOf(work: Promise<unknown>): Promise<unknown> {
  let outcome: unknown = 'pending';
  const keep = (value: unknown) => (outcome = value);
  work.then(keep, keep);
  await holder.clock.advance(50);
  return outcome;
}

async function get(...args: Parameters<typeof encodeGetRequest>) {
  const response = await holder.service.get(encodeGetRequest(...args), deadline, defaultAccess);
  return decodeGetResponse(response).readAt.versionstamp;
}

/** Each returns its read versionstamp. */
const strongReads = Object.entries({
  get: () => get([key], {}),
  'get of no keys': () => get([], {}),
  list: async () => {
    let last;
    for await (const message of holder.service.list(
      encodeListRequest({ prefix }),
      deadline,
      defaultAccess,
    ))
      last = decodeListResponse(bytesOfMessage(message));
    return last?.readAt.versionstamp;
  },
  'blob read': async () => {
    const absent = { ...wire.ReadBlobRequest.decode(new Uint8Array()), key: prefix };
    const { value } = await new BlobService(holder)
      .readBlob(absent, deadline, defaultAccess)
      .next();
    return value?.readVersionstamp;
  },
});

describe.each(strongReads)('a %s', (_, read) => {
  test.each([true, false])('fails behind an unapplied seal; read lease: %s', async (hasLease) => {
    holder.hasLease = hasLease;
    holder.append(seal);
    await expect(read()).rejects.toThrow(DatabaseMovingError);
    apply(stay);
    expect(await read()).toEqual(stamp(holder.machine.lastApplied));
  });

  test('fails under the lease of the leader until the arrival, and then has the offset', async () => {
    vi.spyOn(holder.gateway, 'tryLeaseRead').mockReturnValue({
      kind: 'lease',
      confirm: () => true,
    });
    apply(seal);
    for (const command of comeBack()) {
      await expect(read()).rejects.toThrow(DatabaseMovingError);
      apply(command);
    }
    // The second list comes from the cache.
    expect([await read(), await read()]).toEqual([stamp(arrival), stamp(arrival)]);
  });
});

test('a snapshot read closes its view when it meets a seal', async () => {
  const { gateway, clock, machine } = holder;
  const reads = new SnapshotReads({ gateway, clock });
  const view = machine.openView();
  const close = vi.spyOn(view, 'close');
  vi.spyOn(machine, 'openView').mockReturnValue(view);
  holder.append(seal);
  const call = request('/v2/snapshot_read', encodeRead({ ranges: [prefixRange(['k'], 5)] }));
  await expect(reads.read(defaultAccess, call)).rejects.toThrow(DatabaseMovingError);
  expect(close).toHaveBeenCalledOnce();
});

const atLeast = (index: number) =>
  get([key], { consistency: 'eventual', atLeastVersionstamp: stamp(index) }, stamp(index));

test('eventual reads end at the seal, also one that waits for a versionstamp', async () => {
  const waiting = atLeast(arrival);
  apply(seal);
  expect(await outcomeOf(waiting)).toBeInstanceOf(DatabaseMovingError);
  await expect(get([key], { consistency: 'eventual' })).rejects.toThrow(DatabaseMovingError);
});

test('a wait for a versionstamp follows a new offset', async () => {
  const [old, coming] = [atLeast(arrival - 5), atLeast(arrival + 1)];
  apply(seal, ...comeBack());
  expect([await outcomeOf(old), await outcomeOf(coming)]).toEqual([stamp(arrival), 'pending']);
  apply(write);
  expect(await outcomeOf(coming)).toEqual(stamp(arrival + 1));
});

test('a probe gets an index only from the owner, and otherwise its addresses', () => {
  vi.spyOn(holder.gateway, 'status').mockReturnValue(sampleStatus);
  vi.spyOn(holder.gateway, 'ageMs').mockReturnValue(3);
  const report = () => probe(holder.gateway, { membershipIndex: 0 }, deadline, defaultAccess);
  apply(seal);
  // With a staleness, a client would take its commits for lost.
  const away = { isServing: false, appliedIndex: 0, stalenessMs: undefined };
  expect(report()).toMatchObject({ ...away, ownerAddresses: [] });
  apply(settle);
  expect(report()).toMatchObject({ ...away, ownerAddresses: ['g2:1'] });
  apply(...comeBack());
  expect(report()).toMatchObject({ isServing: true, appliedIndex: arrival, ownerAddresses: [] });
});

test('an idle watch ends at the seal, and a later one has the offset', async () => {
  const open = () => pullStates(watches, { database: 0, keys: [key] }, signal);
  const states = open();
  await outcomeOf(states.next());
  const idle = states.next();
  apply(seal);
  expect(await outcomeOf(idle)).toBeInstanceOf(DatabaseMovingError);
  expect(await outcomeOf(open().next())).toBeInstanceOf(DatabaseMovingError);
  expect(watches.load.watches).toBe(0);
  apply(...comeBack());
  expect(await outcomeOf(open().next())).toMatchObject({ value: { appliedIndex: arrival } });
});

function follow(since: number) {
  const range = { database: 0, start: prefix, end: encodeKey(['l']) };
  const reader = feeds.read({ range, since: asLogIndex(since), isCaughtUp: true, signal });
  return { reader, next: () => reader.events.next().then(({ value }) => value) };
}

describe('a change feed', () => {
  test('ends at the seal without progress beyond it, and resumes after an abort', async () => {
    const since = holder.machine.lastApplied;
    const { reader, next } = follow(since);
    await next();
    const idle = next();
    await outcomeOf(idle);
    // The hub matches this write to its readers before it checks their access.
    holder.commit(setOf(['z'], bytesValue(1)));
    holder.append(seal);
    holder.applyUpTo(holder.append(settle));
    await holder.clock.advance(50);
    expect(reader.deliveredUpTo).toBe(since);
    feeds.onApplied();
    expect(await outcomeOf(idle)).toBeInstanceOf(DatabaseMovingError);
    await expect(follow(arrival).next()).rejects.toThrow(DatabaseMovingError);
    expect(feeds.readerCount).toBe(0);
    apply(stay);
    expect(await follow(since).next()).toMatchObject({ kind: 'commits', upTo: since });
  });

  test('from before the arrival gets a resync, also on a node that skipped the absence', async () => {
    const open = follow(holder.machine.lastApplied);
    await open.next();
    apply(seal, ...comeBack());
    for (const { next } of [open, follow(2), follow(arrival - 1)])
      expect(await outcomeOf(next())).toMatchObject({ reason: 'replaced', newest: arrival });
    expect(await follow(arrival + 1).next()).toMatchObject({
      reason: 'neverReached',
      newest: arrival,
    });
  });

  test('reports commits, progress and range deletions with the offset', async () => {
    apply(seal, ...comeBack(), write);
    const { reader, next } = follow(arrival);
    expect(await next()).toMatchObject({ upTo: arrival });
    expect(await outcomeOf(next())).toMatchObject({
      commits: [{ index: arrival + 1 }],
      upTo: arrival + 1,
    });
    const idle = next();
    await outcomeOf(idle);
    expect(reader.deliveredUpTo).toBe(arrival + 1);
    apply(atomic({ mutations: [{ kind: 'deleteRange', key: prefix, end: encodeKey(['l']) }] }));
    expect(await outcomeOf(idle)).toMatchObject({ commits: [], upTo: arrival + 1 });
    const resync = { reason: 'rangeDeleted', oldest: arrival + 2, newest: arrival + 2 };
    expect([await next(), await follow(arrival + 1).next()]).toMatchObject([resync, resync]);
  });
});
