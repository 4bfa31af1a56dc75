import { expect, test } from 'vitest';
import { asTerm } from '../../../base/brand.ts';
import { pause } from '../../../base/clock.ts';
import { silentLogger } from '../../../base/logger.ts';
import { PeerUnreachableError } from '../../../api/index.ts';
import { SnapshotSources } from '../../../node/replica/snapshot-sources.ts';
import type { FetchOutcome } from '../../../rpc/index.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { KeepingReceiver, snapshotMeta } from '../../support/raft/snapshot-fixtures.ts';
import { nodeId } from '../../support/rpc/peer-nodes.ts';

type Place = {
  region: string;
  zone?: string;
  ms?: number;
  outcome?: FetchOutcome['kind'] | 'dead';
};

/** A replica in asia, zone a. The first place is the leader's, and a member's address is its position. */
function startReplica(places: readonly Place[]) {
  const clock = new ManualClock();
  const asked: number[] = [];
  const members = new Map(
    places.map((place, at) => [
      nodeId(at + 1),
      { ...place, name: `n${at}`, peerAddress: String(at), grpcAddress: '' },
    ]),
  );
  const base = snapshotMeta(70);
  const membership = { ...base.membership.membership, members };
  const meta = { ...base, membership: { ...base.membership, membership } };
  const sources = new SnapshotSources({
    self: { nodeId: nodeId(99), region: 'asia', zone: 'a' },
    node: {
      offerSnapshot: async (_, defers) =>
        await Promise.resolve(
          defers?.() === true
            ? { kind: 'deferred' }
            : { kind: 'wanted', snapshot: new KeepingReceiver() },
        ),
    },
    hello: async (address) => {
      const { ms = 1, outcome } = places[Number(address)] ?? {};
      await pause(clock, ms);
      if (outcome === 'dead') throw new PeerUnreachableError('no response');
      return { nodeId: nodeId(Number(address) + 1) };
    },
    fetch: async ({ address, minIndex }) => {
      expect(minIndex).toBe(70);
      asked.push(Number(address));
      const { outcome: kind = 'installed' } = places[Number(address)] ?? {};
      return await Promise.resolve({ kind, reason: 'broken' } as FetchOutcome);
    },
    clock,
    random: { next: () => 0.5 },
    logger: silentLogger,
    onFatal: (error) => expect.unreachable(String(error)),
  });
  /** Returns the response to the leader's offer, and whom the replica then asked. */
  const offer = async () => {
    const { kind } = await sources.onOffer({ from: nodeId(1), term: asTerm(3), meta });
    await clock.advance(1000);
    return [kind, ...asked.splice(0)];
  };
  return { sources, offer };
}

test('asks its zone, its region, the regions nearer than the leader, and then the leader', async () => {
  const { offer } = startReplica([
    { region: 'us', ms: 190 },
    { region: 'sa', ms: 300 },
    { region: 'eu', ms: 160, outcome: 'failed' },
    { region: 'au', ms: 90, outcome: 'unable' },
    { region: 'asia', zone: 'b', outcome: 'failed' },
    { region: 'asia', zone: 'a', ms: 5, outcome: 'unable' },
    { region: 'asia', zone: 'a', outcome: 'dead' },
  ]);
  expect(await offer()).toEqual(['deferred', 5, 4, 3, 2]);
  expect(await offer()).toEqual(['wanted']);
});

test('takes the snapshot of a leader that is the nearest at once', async () => {
  const { offer } = startReplica([{ region: 'asia', zone: 'a' }, { region: 'asia' }]);
  expect(await offer()).toEqual(['wanted']);
});

test('spares the leader if another member is as near', async () => {
  const { offer } = startReplica([{ region: 'asia' }, { region: 'asia', ms: 9 }]);
  expect(await offer()).toEqual(['deferred', 1]);
});

test('waits for a busy neighbour instead of leaving the region', async () => {
  const neighbour: Place = { region: 'asia', outcome: 'busy' };
  const { offer } = startReplica([{ region: 'us', ms: 190 }, { region: 'eu' }, neighbour]);
  expect(await offer()).toEqual(['deferred', 2]);
  expect(await offer()).toEqual(['deferred', 2]);
});

test('turns to the leader if a snapshot did not suffice, until it has caught up', async () => {
  const { offer, sources } = startReplica([{ region: 'us' }, { region: 'asia' }]);
  expect(await offer()).toEqual(['deferred', 1]);
  expect(await offer()).toEqual(['wanted']);
  sources.onCaughtUp();
  expect(await offer()).toEqual(['deferred', 1]);
});
