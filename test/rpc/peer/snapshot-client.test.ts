import { afterEach, describe, expect, it } from 'vitest';
import { asLogIndex, asTerm } from '../../../base/brand.ts';
import type { SnapshotOfferResult, SnapshotOutcome, SnapshotSource } from '../../../raft/index.ts';
import type { StreamHandlers } from '../../../rpc/peer/channel.ts';
import type { PeerServer } from '../../../rpc/peer/server.ts';
import { paceMs } from '../../../rpc/peer/snapshot-pace.ts';
import { SnapshotClient, SnapshotTransfer } from '../../../rpc/peer/snapshot-client.ts';
import {
  decodeSnapshotRequest,
  encodeSnapshotResponse,
} from '../../../rpc/peer/codec/snapshot-codec.ts';
import type { SnapshotResponse } from '../../../rpc/peer/codec/snapshot-codec.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import {
  clusterA,
  dialPeer,
  identity,
  membershipCodec,
  nodeId,
  startPeer,
  systemClock,
} from '../../support/rpc/peer-nodes.ts';
import { KeepingReceiver, snapshotMeta, sourceOf } from '../../support/raft/snapshot-fixtures.ts';

const term = asTerm(4);

/** Starts a transfer over a stream whose remote end the test controls. */
function startTransfer(texts: readonly string[], overrides: Partial<SnapshotSource> = {}) {
  const clock = new ManualClock();
  const sent: string[] = [];
  const abort = new AbortController();
  let handlers: StreamHandlers | undefined;
  let isClosed = false;
  const transfer = new SnapshotTransfer(
    {
      handshake: {
        protocol: 1,
        maxClusterVersion: 6,
        clusterId: clusterA,
        from: nodeId(1),
        to: nodeId(2),
        incarnation: 1,
        electionTimeoutMs: 500,
        peerAddress: 'h:1',
        startedAtMs: 1,
      },
      term,
      source: { ...sourceOf(texts), ...overrides },
    },
    {
      clock,
      membershipCodec,
      dial: (given) => {
        handlers = given;
        return {
          write: (bytes) => {
            const request = decodeSnapshotRequest(bytes, membershipCodec.decode);
            sent.push(request.kind === 'chunk' ? `chunk ${request.chunk.number}` : request.kind);
          },
          close: () => {
            isClosed = true;
          },
        };
      },
    },
  );
  const outcome = transfer.run(abort.signal);
  const respond = async (response: SnapshotResponse): Promise<void> => {
    handlers?.onMessage(encodeSnapshotResponse(response));
    for (let turn = 0; turn < 5; turn++) await clock.advance(1);
  };
  return {
    clock,
    sent,
    abort,
    outcome,
    respond,
    end: (reason: string) => handlers?.onEnd({ kind: 'lost', reason }),
    isClosed: () => isClosed,
  };
}

const eight = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'];

describe('a transfer', () => {
  it('sends its handshake and offer, then waits', () => {
    expect(startTransfer(eight).sent).toEqual(['handshake', 'offer']);
  });

  it('keeps twelve chunks ahead of what is staged, and ends after the last', async () => {
    const { sent, respond, outcome, isClosed } = startTransfer([...eight, ...eight]);
    await respond({ kind: 'wanted', next: 0 });
    expect(sent.slice(2)).toEqual(Array.from({ length: 12 }, (_, number) => `chunk ${number}`));
    await respond({ kind: 'wanted', next: 1 });
    expect(sent.slice(14)).toEqual(['chunk 12']);
    await respond({ kind: 'wanted', next: 4 });
    await respond({ kind: 'wanted', next: 5 });
    expect(sent.slice(15)).toEqual(['chunk 13', 'chunk 14', 'chunk 15', 'end']);
    await respond({ kind: 'wanted', next: 16 });
    await respond({ kind: 'done' });
    expect(await outcome).toEqual({ kind: 'installed' });
    expect([sent.length, isClosed()]).toEqual([19, true]);
  });

  it('resumes at the chunk that the receiver wants (S-5)', async () => {
    const { sent, respond } = startTransfer(eight);
    await respond({ kind: 'wanted', next: 6 });
    expect(sent.slice(2)).toEqual(['chunk 6', 'chunk 7', 'end']);
  });

  it('reports a repeated acknowledgement as a step of the verification', async () => {
    let stepCount = 0;
    const { respond } = startTransfer(eight, { onVerifying: () => void (stepCount += 1) });
    for (const next of [7, 8, 8, 8]) await respond({ kind: 'wanted', next });
    expect(stepCount).toBe(2);
  });

  it('succeeds if the receiver already has the snapshot', async () => {
    const { respond, outcome } = startTransfer(eight);
    await respond({ kind: 'done' });
    expect(await outcome).toEqual({ kind: 'installed' });
  });

  it.each([
    ['this node links its files', { read: async () => await new Promise<never>(() => undefined) }],
    ['the receiver installs a terabyte', {}],
  ])('goes on while %s', async (_, source) => {
    const { clock, respond, isClosed } = startTransfer([], source);
    await respond({ kind: 'wanted', next: 2_000_000 });
    await clock.advance(600_000);
    expect(isClosed()).toBe(false);
  });

  it('respects its rate limit (S-4)', async () => {
    // The limit allows 512 KiB every 31 ms.
    const { clock, sent, respond } = startTransfer(
      Array.from({ length: 4 }, () => 'x'.repeat(2 ** 19)),
    );
    const before = clock.monotonic();
    await respond({ kind: 'wanted', next: 0 });
    expect(sent.slice(2)).toEqual(['chunk 0']);
    while (sent.length < 6) await clock.advance(1);
    expect(clock.monotonic() - before).toBeGreaterThan(90);
    expect(clock.monotonic() - before).toBeLessThan(110);
  });

  it.each<[string, (started: ReturnType<typeof startTransfer>) => Promise<void>, string]>([
    ['the stream ends', async ({ end }) => await Promise.resolve(end('reset')), 'reset'],
    [
      'the receiver is in a later term',
      async ({ respond }) => await respond({ kind: 'refused', term: asTerm(9) }),
      'the peer refused the snapshot in term 9',
    ],
    [
      'it is aborted',
      async ({ abort }) => await Promise.resolve(abort.abort()),
      'the transfer was cancelled',
    ],
    [
      'the receiver is silent for a minute',
      async ({ clock }) => await clock.advance(60_001),
      'the peer does not respond',
    ],
  ])('fails when %s', async (_what, happen, reason) => {
    const started = startTransfer(eight);
    await happen(started);
    expect(await started.outcome).toEqual({ kind: 'failed', reason });
  });
});

describe('over a real connection', () => {
  const servers: PeerServer[] = [];
  afterEach(() => {
    for (const server of servers.splice(0)) server.close();
  });

  async function sendTo(
    result: SnapshotOfferResult,
    texts: readonly string[],
    isFiles = false,
  ): Promise<SnapshotOutcome> {
    const offerSnapshot = async (): Promise<SnapshotOfferResult> => await Promise.resolve(result);
    const server = await startPeer({ id: nodeId(2), cluster: { offerSnapshot } });
    servers.push(server);
    const client = new SnapshotClient(identity(nodeId(1)), {
      dialPeer,
      clock: systemClock,
      membershipCodec,
      addressOf: (peer) => (peer === nodeId(2) ? `127.0.0.1:${server.port}` : undefined),
    });
    const { signal } = new AbortController();
    return await client.send(
      { peer: nodeId(2), term },
      sourceOf(texts, { ...snapshotMeta(70), isFiles }),
      signal,
    );
  }

  it.each([false, true])('delivers every chunk in order (files: %s)', async (isFiles) => {
    const snapshot = new KeepingReceiver();
    const texts = Array.from({ length: 12 }, (_, number) => `${number}`.repeat(100_000));
    expect(await sendTo({ kind: 'wanted', snapshot }, texts, isFiles)).toEqual({
      kind: 'installed',
    });
    expect(snapshot.texts).toEqual(texts);
    expect(snapshot.isWhole).toBe(true);
  });

  it("reports the receiver's refusal", async () => {
    expect(await sendTo({ kind: 'refused', term: asTerm(8) }, [])).toEqual({
      kind: 'failed',
      reason: 'the peer refused the snapshot in term 8',
    });
  });

  it('fails for a non-member', async () => {
    const client = new SnapshotClient(identity(nodeId(1)), {
      dialPeer,
      clock: systemClock,
      membershipCodec,
      addressOf: () => undefined,
    });
    const { signal } = new AbortController();
    const outcome = await client.send({ peer: nodeId(9), term }, sourceOf([]), signal);
    expect(outcome).toEqual({ kind: 'failed', reason: `${nodeId(9)} is not a member` });
  });
});

it('slower reads lower the send rate, from 16 to 6 MiB a second (S-4)', () => {
  const paces = [0, 15, 5000].map((readMs) => Math.round(paceMs(1024 * 1024, readMs)));
  expect(paces).toEqual([63, 120, 167]);
});

it('files are sent more slowly while entries are applied (S-4)', async () => {
  const counts: number[] = [];
  for (const step of [0, 1]) {
    let index = 70;
    const { clock, sent, respond, abort } = startTransfer(
      Array.from({ length: 12 }, () => 'x'.repeat(512 * 1024)),
      {
        meta: { ...snapshotMeta(70), isFiles: true },
        lastApplied: () => asLogIndex((index += step)),
      },
    );
    await respond({ kind: 'wanted', next: 0 });
    for (let ms = 0; ms < 50; ms += 1) await clock.advance(1);
    counts.push(sent.filter((kind) => kind.startsWith('chunk')).length);
    abort.abort();
  }
  expect(counts).toEqual([12, 3]);
});
