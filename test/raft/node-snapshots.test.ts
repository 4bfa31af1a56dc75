import { once } from 'node:events';
import { describe, expect, it } from 'vitest';
import { asLogIndex, asTerm } from '../../base/brand.ts';
import type { Envelope, ProposalOutcome, SnapshotMeta } from '../../raft/index.ts';
import { chunkOf } from '../support/raft/list-machine.ts';
import { alone, other, startNode, third } from '../support/raft/lone-node.ts';
import { makeEntry } from '../support/wal/log-fixtures.ts';

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
const voters = [alone, other, third];

function metaOf(index: number, { membership }: ReturnType<typeof startNode>): SnapshotMeta {
  return {
    id: `s-${index}`,
    last: { index: asLogIndex(index), term: asTerm(3) },
    membership: { index: asLogIndex(1), membership },
  };
}

/** Offers a two-chunk snapshot and returns it, ready to finish. */
async function receive(started: ReturnType<typeof startNode>, meta: SnapshotMeta) {
  const response = await started.node.offerSnapshot({ from: other, term: asTerm(3), meta });
  if (response.kind !== 'wanted') throw new Error(`the response is ${response.kind}`);
  await response.snapshot.write(chunkOf(0, 'x'));
  await response.snapshot.write(chunkOf(1, 'y'));
  return response.snapshot;
}

const responses = (sent: readonly Envelope[]): readonly unknown[] =>
  sent.filter(({ message }) => message.kind === 'appendAccepted').map(({ message }) => message);

describe('a node that is offered a snapshot', () => {
  it('replaces state machine and log, keeps term and vote, and reports the install', async () => {
    const started = startNode(voters);
    const { clock, log, machine, node, sent, installed, fatal } = started;
    await clock.run();
    const snapshot = await receive(started, metaOf(40, started));
    const finishing = snapshot.finish();
    await clock.run();
    await finishing;
    await clock.run();
    expect(machine.applied).toEqual(['x', 'y']);
    expect(log.rebasedTo).toMatchObject([
      { last: { index: 40, term: 3 }, hardState: { term: 3, commitIndex: 40 } },
    ]);
    expect(node.status()).toMatchObject({ lastApplied: 40, commitIndex: 40, lastIndex: 40 });
    expect(responses(sent)).toMatchObject([{ matchIndex: 40 }]);
    expect(installed).toEqual([40]);
    expect(fatal).toEqual([]);
  });

  it('accepts the entries that follow it', async () => {
    const started = startNode(voters);
    const { clock, machine, node } = started;
    await clock.run();
    const snapshot = await receive(started, metaOf(40, started));
    await Promise.all([snapshot.finish(), clock.run()]);
    node.receive([
      {
        from: other,
        to: alone,
        term: asTerm(3),
        message: {
          kind: 'append',
          prev: { index: asLogIndex(40), term: asTerm(3) },
          entries: [
            {
              index: asLogIndex(41),
              term: asTerm(3),
              kind: 'normal',
              stampedAt: clock.wall(),
              command: bytes('z'),
              crc: 7,
            },
          ],
          commitIndex: asLogIndex(41),
          round: 1,
        },
      },
    ]);
    await clock.run();
    expect(machine.applied).toEqual(['x', 'y', 'z']);
  });

  it('installs only after all earlier writes are durable', async () => {
    const started = startNode(voters);
    const { clock, log, machine } = started;
    await clock.run();
    log.settleAtOnce = false;
    // The offer comes in a later term, which is being written.
    const snapshot = await receive(started, metaOf(40, started));
    await clock.run();
    const finishing = snapshot.finish();
    await clock.run();
    expect(log.unsettledCount).toBe(1);
    expect(machine.calls).not.toContain('install');
    log.settleAtOnce = true;
    log.settleNext();
    await Promise.all([finishing, clock.run()]);
    expect(machine.calls).toContain('install');
  });

  it('installs when a write became durable since the last turn', async () => {
    const started = startNode(voters);
    const { clock, log, machine, fatal } = started;
    await clock.run();
    log.settleAtOnce = false;
    const snapshot = await receive(started, metaOf(40, started));
    await clock.run();
    log.settleAtOnce = true;
    log.settleNext();
    await Promise.all([snapshot.finish(), clock.run()]);
    expect(machine.calls).toContain('install');
    expect(fatal).toEqual([]);
  });

  it('refuses an offer from a node that is not the current leader', async () => {
    const started = startNode([alone]);
    const { clock, node } = started;
    await clock.advance(2000);
    expect(node.leadership().role).toBe('leader');
    const response = await node.offerSnapshot({
      from: other,
      term: asTerm(1),
      meta: metaOf(40, started),
    });
    expect(response.kind).toBe('refused');
  });

  it('does not need it if its log already covers it', async () => {
    const started = startNode(voters);
    const { clock, node } = started;
    await clock.run();
    const meta = { ...metaOf(1, started), last: { index: asLogIndex(1), term: asTerm(1) } };
    const response = await node.offerSnapshot({ from: other, term: asTerm(3), meta });
    expect(response).toEqual({ kind: 'held' });
  });

  it('fails if the log cannot be replaced', async () => {
    const started = startNode(voters);
    const { clock, log, fatal } = started;
    await clock.run();
    const snapshot = await receive(started, metaOf(40, started));
    log.rebase = async () => {
      await Promise.resolve();
      throw new Error('the disk is gone');
    };
    await Promise.all([expect(snapshot.finish()).rejects.toThrow('failed'), clock.run()]);
    expect(fatal).toMatchObject([{ message: 'the disk is gone' }]);
  });

  it.each(['before', 'during'])(
    'installs nothing if a write fails %s the install',
    async (when) => {
      const started = startNode(voters);
      const { clock, log, machine, fatal } = started;
      log.settleAtOnce = false;
      const snapshot = await receive(started, metaOf(40, started));
      await clock.run();
      const failure = new Error('the disk is gone');
      if (when === 'before') log.settleNext(failure);
      const finishing = snapshot.finish().catch((error: unknown) => error);
      await clock.run();
      if (when === 'during') log.settleNext(failure);
      expect(await finishing).toMatchObject({ code: 'SNAPSHOT_SUPERSEDED' });
      expect([machine.lastApplied, log.rebasedTo, fatal]).toEqual([1, [], [failure]]);
    },
  );

  it('refuses other offers during an install, and completes the install before it stops', async () => {
    const started = startNode(voters);
    const { clock, log, machine, node } = started;
    log.settleAtOnce = false;
    const finishing = (await receive(started, metaOf(40, started))).finish();
    await clock.run();
    const offer = { from: third, term: asTerm(4), meta: metaOf(50, started) };
    expect(await node.offerSnapshot(offer)).toEqual({ kind: 'refused', term: 3 });
    const stopping = node.stop();
    log.settleNext();
    await stopping;
    expect([machine.lastApplied, log.base.index]).toEqual([40, 40]);
    await finishing;
    expect(await node.offerSnapshot(offer)).toEqual({ kind: 'refused', term: 3 });
  });

  it('discards it after catching up from the log meanwhile', async () => {
    const started = startNode(voters);
    const { clock, machine, node } = started;
    const [term, meta] = [asTerm(3), metaOf(2, started)];
    const snapshot = await receive(started, meta);
    const fields = { term, kind: 'normal', stampedAt: 1, command: bytes('z'), crc: 7 };
    const entries = [2, 3].map((index) => ({ index, ...fields }));
    const prev = { index: 1, term: 1 };
    const message = { kind: 'append', prev, entries, commitIndex: 3, round: 1 };
    node.receive([{ from: other, to: alone, term, message }]);
    await clock.run();
    await snapshot.finish();
    expect([machine.calls.at(-1), machine.applied]).toEqual(['discard', ['z', 'z']]);
    expect(await node.offerFetchedSnapshot({ from: third, term, meta })).toEqual({ kind: 'held' });
  });

  it('keeps the entries after it if only the state was lost (S-12)', async () => {
    const started = startNode(voters, {
      prepare: (log) => {
        log.base = { index: 38, term: 3 };
        const entries = [39, 40, 41].map((index) => makeEntry({ index, term: 3 }));
        void log.append({ truncateFrom: 39, entries });
        log.stored.hardState = { term: 3, commitIndex: 41 };
      },
    });
    const { clock, log, machine, node } = started;
    expect(node.lacksState).toBe(true);
    await (await receive(started, metaOf(40, started))).finish();
    await clock.run();
    expect([node.lacksState, log.rebasedTo]).toEqual([false, []]);
    expect(machine.applied).toEqual(['x', 'y', 'command 41']);
  });
});

describe('a leader', () => {
  it('compacts its log when enough is applied, and keeps the trailing entries (S-1, S-3)', async () => {
    const { clock, log, node } = startNode([alone], {
      compaction: { compactAfterEntries: 1500, trailingEntries: 100 },
    });
    await clock.advance(2000);
    const outcomes: ProposalOutcome<string>[] = [];
    for (let count = 0; count < 2500; count++) {
      node.propose(bytes('a'), (outcome) => outcomes.push(outcome));
    }
    for (let turn = 0; turn < 50; turn++) await clock.advance(10);
    expect(outcomes).toHaveLength(2500);
    expect(log.compactedTo.length).toBeGreaterThan(0);
    const { base } = log;
    expect(base.index).toBeGreaterThanOrEqual(1000);
    expect(base.index).toBeLessThanOrEqual(2402);
  });

  it('stops if compaction fails', async () => {
    const { clock, log, node, fatal } = startNode([alone], {
      compaction: { compactAfterEntries: 10, trailingEntries: 1 },
    });
    log.compact = async () => {
      await Promise.resolve();
      throw new Error('the disk is gone');
    };
    await clock.advance(2000);
    for (let count = 0; count < 2000; count++) node.propose(bytes('a'), () => undefined);
    for (let turn = 0; turn < 50; turn++) await clock.advance(10);
    expect(fatal).toMatchObject([{ message: 'the disk is gone' }]);
  });
});

/** Responds like a follower that accepts everything but ignores TimeoutNow. */
function agree({ from, to, term, message }: Envelope): readonly Envelope[] {
  const respond = (reply: Envelope['message']): readonly Envelope[] => [
    { from: to, to: from, term, message: reply },
  ];
  if (message.kind === 'preVote') {
    return respond({ kind: 'preVoteResponse', granted: true, nonce: message.nonce });
  }
  if (message.kind === 'requestVote') {
    return respond({ kind: 'voteResponse', granted: true, nonce: message.nonce });
  }
  if (message.kind === 'append') {
    const matchIndex = message.entries.at(-1)?.index ?? message.prev.index;
    return respond({ kind: 'appendAccepted', matchIndex, round: message.round });
  }
  if (message.kind !== 'heartbeat') return [];
  const { round } = message;
  return respond({ kind: 'heartbeatResponse', round, stamp: 0, appliedIndex: asLogIndex(0) });
}

/** Starts a leader whose peers have accepted its whole log. */
async function startLeader(options?: Parameters<typeof startNode>[1]) {
  const started = startNode(voters, options);
  const { clock, node, sent } = started;
  while (node.status().commitIndex < 2) {
    node.receive(sent.splice(0).flatMap(agree));
    await clock.advance(50);
  }
  return started;
}

it('a leader probes a peer whose connection broke', async () => {
  const { clock, node } = await startLeader();
  node.onUnreachable(third);
  await clock.run();
  expect(node.status().peers).toMatchObject([{ state: 'replicate' }, { state: 'probe' }]);
});

it('a deposed leader cancels its snapshots, and a received snapshot hides the outcome of its requests', async () => {
  const outcomes: unknown[] = [];
  const send = async (_to, _source, signal: AbortSignal) => {
    await once(signal, 'abort');
    outcomes.push('cancelled');
    return { kind: 'failed', reason: 'cancelled' };
  };
  const started = await startLeader({ snapshots: { send } });
  const { clock, node, fatal } = started;
  node.receive([{ from: third, to: alone, term: asTerm(2), message: { kind: 'snapshotRequest' } }]);
  node.propose(bytes('a'), ({ kind }) => outcomes.push(kind));
  const change = { kind: 'updateAddresses', node: other, peerAddress: 'p:9', grpcAddress: 'g:9' };
  void node.changeMembership({ basedOn: 1, change }).then(({ kind }) => outcomes.push(kind));
  await clock.run();
  const snapshot = await receive(started, metaOf(40, started));
  await clock.run();
  expect(outcomes.splice(0)).toEqual(['cancelled']);
  await Promise.all([snapshot.finish(), clock.run()]);
  expect([outcomes, fatal]).toEqual([['unknown', 'unknown'], []]);
});

it('a running snapshot transfer survives a failed leadership transfer (Q-8)', async () => {
  const sending: AbortSignal[] = [];
  const started = startNode(voters, {
    snapshots: {
      send: async (_to, _source, signal) => {
        sending.push(signal);
        return await new Promise(() => undefined);
      },
    },
  });
  const { clock, node, sent } = started;
  let handled = 0;
  const pass = async (ms: number): Promise<void> => {
    for (let passed = 0; passed < ms; passed += 10) {
      await clock.advance(10);
      const requests = sent.slice(handled).filter(({ to }) => to === other);
      handled = sent.length;
      node.receive(requests.flatMap(agree));
    }
  };
  await pass(1500);
  const { term } = node.status();
  expect(node.status().role).toBe('leader');
  node.receive([{ from: third, to: alone, term, message: { kind: 'snapshotRequest' } }]);
  await pass(100);
  const transferring = node.transferLeadership(other);
  await pass(1000);
  expect(await transferring).toEqual({ kind: 'aborted' });
  expect(node.status()).toMatchObject({ role: 'leader', term: term + 1, leaseHeld: true });
  expect(sending.map(({ aborted }) => aborted)).toEqual([false]);
});

it.each([
  { missedMiB: 40, filesMiB: 100, kind: 'installed', attempts: 1 },
  { missedMiB: 40, filesMiB: 100, kind: 'failed', attempts: 3 },
  { missedMiB: 40, filesMiB: 100, kind: 'advanced', attempts: 4 },
  { missedMiB: 40, filesMiB: 100, kind: 'deferred', attempts: 4 },
  { missedMiB: 40, filesMiB: 200, kind: 'installed', attempts: 0 },
  { missedMiB: 20, filesMiB: 1, kind: 'installed', attempts: 0 },
] as const)(
  'a peer that missed $missedMiB MiB of log is offered $filesMiB MiB of files $attempts times ($kind), then the log (S-17)',
  async ({ missedMiB, filesMiB, kind, attempts }) => {
    const offers: SnapshotMeta[] = [];
    const { clock, node, sent, log, machine } = startNode(voters, {
      config: { windowBytesMax: 1, inflightMessagesMax: 1 },
      snapshots: {
        send: async (_to, source) => {
          if (offers.push(source.meta) === 4) return { kind: 'installed' };
          if (kind === 'advanced') await source.read(100 * offers.length);
          return { kind: kind === 'advanced' ? 'failed' : kind, reason: '' };
        },
      },
    });
    const entries = log.entries.bind(log);
    log.entries = (range) => entries(range).slice(0, 1);
    Object.assign(log, {
      bytesBetween: (after: number, last: number) => (after === last ? 0 : missedMiB * 2 ** 20),
    });
    Object.assign(machine, { findFiles: () => ({ index: 10, sizeBytes: filesMiB * 2 ** 20 }) });
    let handled = 0;
    const pass = async (peers: readonly string[]): Promise<void> => {
      for (let turn = 0; turn < 150; turn += 1) {
        await clock.advance(10);
        const requests = sent.slice(handled).filter(({ to }) => peers.includes(to));
        handled = sent.length;
        node.receive(requests.flatMap(agree));
      }
    };
    await pass([other]);
    for (let count = 0; count < 20; count += 1) node.propose(bytes('a'), () => undefined);
    await pass([other]);
    for (let left = kind === 'deferred' ? 3 : 1; left > 0; left -= 1) await pass([other, third]);
    expect(offers).toMatchObject(
      Array.from({ length: attempts }, () => ({ isFiles: true, last: { index: 10 } })),
    );
    expect(node.status().peers).toMatchObject([{ matchIndex: 22 }, { matchIndex: 22 }]);
  },
);
