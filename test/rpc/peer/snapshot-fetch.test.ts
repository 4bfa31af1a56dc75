/** Both ends of FetchSnapshot, over a real connection. */
import * as fc from 'fast-check';
import { expect, onTestFinished, test, vi } from 'vitest';
import { asLogIndex, asTerm } from '../../../base/brand.ts';
import { silentLogger } from '../../../base/logger.ts';
import { PeerProtocolError } from '../../../api/index.ts';
import type { SnapshotSource } from '../../../raft/index.ts';
import { untilDiverged } from '../../../raft/snapshot/shared-state.ts';
import { fetchSnapshot, SnapshotSharing } from '../../../rpc/index.ts';
import {
  decodeReplicaReport,
  decodeReplicaStanding,
  encodeReplicaStanding,
} from '../../../rpc/peer/codec/join-codec.ts';
import { decodeFetchRequest } from '../../../rpc/peer/codec/snapshot-codec.ts';
import { SnapshotRejectedError } from '../../../storage/errors.ts';
import { KeepingReceiver, sourceOf } from '../../support/raft/snapshot-fixtures.ts';
import {
  Arrivals,
  dialPeer,
  identity,
  membershipCodec,
  nodeId,
  startPeer,
  systemClock as clock,
} from '../../support/rpc/peer-nodes.ts';

const texts = Array.from({ length: 200 }, (_, number) => `chunk ${number}`);

const hang = async () => await new Promise<undefined>(() => undefined);

/** A member whose state ends at entry 70. */
async function startMember(source: SnapshotSource) {
  const closed = new Arrivals<true>();
  const opened = new Arrivals<true>();
  const sharing = new SnapshotSharing({
    clock,
    logger: silentLogger,
    membershipCodec,
    awaitApplied: async () => await Promise.resolve(),
    open: (minIndex) => {
      if (minIndex > 70) return undefined;
      opened.push(true);
      return { term: asTerm(3), source: { ...source, close: () => closed.push(true) } };
    },
    onFatal: (error) => expect.unreachable(String(error)),
  });
  const server = await startPeer({
    id: nodeId(1),
    cluster: { shareSnapshot: (...args) => sharing.share(...args) },
  });
  onTestFinished(() => server.close());
  const fetch = async (minIndex: number, signal = new AbortController().signal, id = '') => {
    const snapshot = new KeepingReceiver();
    const address = `127.0.0.1:${server.port}`;
    const outcome = await fetchSnapshot(
      { from: nodeId(1), address, minIndex: asLogIndex(minIndex), signal, id },
      {
        self: identity(nodeId(2)),
        clock,
        dialPeer,
        membershipCodec,
        offerSnapshot: async () => await Promise.resolve({ kind: 'wanted', snapshot }),
      },
    );
    return { ...outcome, snapshot };
  };
  return { fetch, opened, closed };
}

test('a replica gets every chunk, and the member then closes its view', async () => {
  const { fetch, closed } = await startMember(sourceOf(texts));
  expect(await fetch(70)).toMatchObject({ kind: 'installed', snapshot: { texts, isWhole: true } });
  await closed.atLeast(1);
});

test('a node that resumes takes no other snapshot (S-5)', async () => {
  const source = sourceOf(['a']);
  const { fetch } = await startMember(source);
  expect(await fetch(70, undefined, 'other-1-1')).toMatchObject({
    kind: 'unable',
    snapshot: { texts: [] },
  });
  expect(await fetch(70, undefined, source.meta.id)).toMatchObject({ kind: 'installed' });
});

test('a member that lags declines', async () => {
  const { fetch } = await startMember(sourceOf(texts));
  expect(await fetch(71)).toMatchObject({ kind: 'unable', snapshot: { texts: [] } });
});

test('a transfer that the member cannot continue fails', async () => {
  const { fetch } = await startMember(untilDiverged(sourceOf(texts), { isDiverged: true }));
  expect(await fetch(70)).toMatchObject({ kind: 'failed', snapshot: { isWhole: false } });
});

test('a member is busy while it sends to two, and frees the views of replicas that hang up', async () => {
  const { fetch, opened, closed } = await startMember({ ...sourceOf(texts), read: hang });
  const abort = new AbortController();
  const stuck = [fetch(70, abort.signal), fetch(70, abort.signal)];
  await opened.atLeast(2);
  expect(await fetch(70)).toMatchObject({ kind: 'busy' });
  abort.abort();
  expect(await Promise.all(stuck)).toMatchObject([{ kind: 'failed' }, { kind: 'failed' }]);
  await closed.atLeast(2);
  expect(await fetch(71)).toMatchObject({ kind: 'unable' });
});

test("a replica's standing survives the wire", () => {
  const all = [
    { kind: 'member' },
    { kind: 'removed' },
    { kind: 'redirect', leader: 'h:1' },
  ] as const;
  expect(all.map((standing) => decodeReplicaStanding(encodeReplicaStanding(standing)))).toEqual(
    all,
  );
});

test.each([decodeFetchRequest, decodeReplicaReport])('%o rejects random bytes', async (decode) => {
  const property = fc.property(fc.uint8Array(), (bytes) => {
    expect(() => decode(bytes)).toThrow(PeerProtocolError);
  });
  await fc.assert(property, { seed: 7 });
});

test('the member learns that the replica rejects its files (S-16)', async () => {
  const write = vi
    .spyOn(KeepingReceiver.prototype, 'write')
    .mockRejectedValue(new SnapshotRejectedError('damaged'));
  onTestFinished(() => write.mockRestore());
  const [source, onRejected] = [sourceOf(texts), vi.fn<(reason: string) => void>()];
  const files = { ...source, meta: { ...source.meta, isFiles: true }, onRejected };
  const { fetch } = await startMember(untilDiverged(files, { isDiverged: false }));
  expect(await fetch(70)).toMatchObject({ kind: 'failed' });
  expect(onRejected.mock.calls).toEqual([['damaged']]);
});
