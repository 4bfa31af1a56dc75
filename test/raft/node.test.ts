import { describe, expect, it, vi } from 'vitest';
import { asLogIndex, asTerm, asWallMs } from '../../base/brand.ts';
import { silentLogger } from '../../base/logger.ts';
import type { Logger } from '../../base/logger.ts';
import { hashInterval } from '../../raft/core/health/divergence.ts';
import type { Echo, Entry, Envelope, ProposalOutcome } from '../../raft/index.ts';
import { alone, checksum, other, startNode, third } from '../support/raft/lone-node.ts';

/** A heartbeat from `other`, which leads term 2 under a lease. */
function heartbeat(echo?: Echo): Envelope {
  const rest = { commitIndex: asLogIndex(1), round: 1, leaseHeld: true, echo };
  return { from: other, to: alone, term: asTerm(2), message: { kind: 'heartbeat', ...rest } };
}

/** An append from `other` with the entry at `index`, committing the previous one. */
function appendAt(index: number): Envelope {
  const [term, before] = [asTerm(2), asLogIndex(index - 1)];
  const fields = {
    index: asLogIndex(index),
    term,
    kind: 'normal',
    stampedAt: asWallMs(1),
  } as const;
  const entries = [{ ...fields, command: bytes('x'), crc: checksum() }];
  const prev = { index: before, term: index === 2 ? asTerm(1) : term };
  const message = { kind: 'append', prev, entries, commitIndex: before, round: 1 } as const;
  return { from: other, to: alone, term, message };
}

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);

describe('the node loop', () => {
  it('leads a single-node cluster and settles a proposal after its write is durable (P-6)', async () => {
    const { clock, log, node } = startNode([alone]);
    await clock.advance(2_000);
    expect(node.leadership().role).toBe('leader');
    log.settleAtOnce = false;
    const outcomes: ProposalOutcome<string>[] = [];
    node.propose(bytes('a'), (outcome) => outcomes.push(outcome));
    await clock.run();
    expect(outcomes).toEqual([]);
    log.settleNext();
    await clock.run();
    expect(outcomes).toEqual([{ kind: 'committed', result: 'a' }]);
  });

  it('batches everything that arrives during a write into the next one (W-1)', async () => {
    const { clock, log, node } = startNode([alone]);
    await clock.advance(2_000);
    const before = log.writes.length;
    for (const name of ['a', 'b', 'c']) node.propose(bytes(name), () => undefined);
    await clock.run();
    const written = log.writes.slice(before).map((write) => write.entries.length);
    expect(written[0]).toBe(3);
  });

  it('logEnd returns the end of the log after all earlier proposals', async () => {
    const { clock, node } = startNode([alone]);
    await clock.advance(2_000);
    const { term, lastIndex } = node.status();
    node.propose(bytes('a'), () => undefined);
    const end = node.logEnd();
    await clock.run();
    expect(await end).toEqual({ term, index: lastIndex + 1 });
    const { clock: time, node: follower } = startNode([alone, other, third]);
    const none = follower.logEnd();
    await time.run();
    expect(await none).toBeUndefined();
    await follower.stop();
    expect(await follower.logEnd()).toBeUndefined();
  });

  it('refuses a proposal on a node that does not lead', async () => {
    const { clock, node } = startNode([alone, other, third]);
    const outcomes: ProposalOutcome<string>[] = [];
    node.propose(bytes('a'), (outcome) => outcomes.push(outcome));
    await clock.run();
    expect(outcomes).toEqual([{ kind: 'refused', reason: 'notLeader' }]);
  });

  it('refuses a proposal that is fenced to another term', async () => {
    const { clock, node } = startNode([alone]);
    await clock.advance(2_000);
    const outcomes: ProposalOutcome<string>[] = [];
    node.proposeIn(asTerm(99), bytes('a'), (outcome) => outcomes.push(outcome));
    await clock.run();
    expect(outcomes).toEqual([{ kind: 'refused', reason: 'notLeader' }]);
  });

  it('appends an internal command only in the given term (X-7)', async () => {
    const { clock, log, node } = startNode([alone]);
    await clock.advance(2_000);
    const { term } = node.leadership();
    const outcomes: ProposalOutcome<string>[] = [];
    node.proposeInternal(term, bytes('a'), (outcome) => outcomes.push(outcome));
    node.proposeInternal(asTerm(term + 1), bytes('b'), (outcome) => outcomes.push(outcome));
    await clock.run();
    expect(outcomes.toSorted((a, b) => (a.kind < b.kind ? -1 : 1))).toEqual([
      { kind: 'committed', result: 'a' },
      { kind: 'refused', reason: 'notLeader' },
    ]);
    expect(log.writes.flatMap(({ entries }) => entries).at(-1)?.kind).toBe('internal');
  });

  it('stops when a write fails, and reports pending proposals as unknown (W-12)', async () => {
    const { clock, log, node, fatal, machine } = startNode([alone]);
    await clock.advance(2_000);
    log.settleAtOnce = false;
    const outcomes: ProposalOutcome<string>[] = [];
    node.propose(bytes('a'), (outcome) => outcomes.push(outcome));
    await clock.run();
    log.settleNext(new Error('disk'));
    await clock.run();
    expect(fatal).toHaveLength(1);
    expect(outcomes).toEqual([{ kind: 'unknown' }]);
    node.propose(bytes('b'), (outcome) => outcomes.push(outcome));
    await clock.advance(5_000);
    expect(outcomes.at(-1)).toEqual({ kind: 'refused', reason: 'stopped' });
    expect(machine.applied).not.toContain('a');
  });

  it('does not apply while the state machine is full', async () => {
    const { clock, machine, node } = startNode([alone]);
    await clock.advance(2_000);
    machine.isFull = true;
    const outcomes: ProposalOutcome<string>[] = [];
    node.propose(bytes('a'), (outcome) => outcomes.push(outcome));
    await clock.advance(1_000);
    expect(outcomes).toEqual([]);
    machine.drain();
    await clock.run();
    expect(outcomes).toEqual([{ kind: 'committed', result: 'a' }]);
  });

  it('holds proposals back for as long as the state machine asks, but no reads (K-11)', async () => {
    const { clock, machine, node } = startNode([alone]);
    await clock.advance(2_000);
    let until = clock.monotonic() + 333;
    Object.assign(machine, { proposalDelayMs: () => Math.max(0, until - clock.monotonic()) });
    node.propose(bytes('a'), () => undefined);
    await clock.advance(332);
    expect(machine.applied).not.toContain('a');
    expect(node.tryReadTicket()).toBeDefined();
    await clock.advance(1);
    expect(machine.applied).toContain('a');

    // A peer takes its forwarded write for lost unless the end of the log includes it.
    until += 1000;
    node.propose(bytes('b'), () => undefined);
    await clock.run();
    const [end] = await Promise.all([node.logEnd(), clock.run()]);
    expect([machine.applied.at(-1), machine.lastApplied]).toEqual(['b', end?.index]);
  });

  it('gives a ticket ahead of a full state machine only to a read that may pass (Q-14)', async () => {
    const { clock, machine, node } = startNode([alone]);
    await clock.advance(2_000);
    machine.isFull = true;
    node.propose(bytes('a'), () => undefined);
    await clock.run();
    const served: string[] = [];
    node.requestRead(() => served.push('waits'));
    node.requestRead(Object.assign(() => served.push('passes'), { mayReadBeforeApply: true }));
    await clock.run();
    expect(served).toEqual(['passes']);
    machine.drain();
    await clock.run();
    expect(served).toEqual(['passes', 'waits']);
  });

  it('issues a read ticket only as a leader that has applied its commit index', async () => {
    const { clock, node } = startNode([alone]);
    expect(node.tryReadTicket()).toBeUndefined();
    await clock.advance(2_000);
    const ticket = node.tryReadTicket();
    expect(ticket?.kind).toBe('lease');
    expect(ticket !== undefined && node.holds(ticket)).toBe(true);
  });

  it('fails a read when no leader can confirm it', async () => {
    const { clock, node } = startNode([alone, other, third]);
    const tickets: unknown[] = [];
    node.requestRead((ticket) => tickets.push(ticket));
    await clock.advance(3_000);
    expect(tickets).toEqual([undefined]);
  });

  it('knows the age of its state only while a leader echoes its stamps', async () => {
    const lone = startNode([alone]);
    expect(lone.node.ageMs()).toBeUndefined();
    await lone.clock.advance(2_000);
    expect(lone.node.ageMs()).toBe(0);

    const { clock, node, sent } = startNode([alone, other, third]);
    const sendHeartbeat = async (echo?: Echo): Promise<number> => {
      node.receive([heartbeat(echo)]);
      await clock.run();
      const response = sent.at(-1)?.message;
      return response?.kind === 'heartbeatResponse' ? response.stamp : 0;
    };
    const stamp = await sendHeartbeat();
    await clock.advance(95);
    expect(node.ageMs()).toBeUndefined();
    await sendHeartbeat({ stamp, commitIndex: asLogIndex(1) });
    expect(node.ageMs()).toBeCloseTo(100);
  });

  it('reports its wall clock to the leader, and logs the measured skew (N-2)', async () => {
    const lines: string[] = [];
    const logger: Logger = {
      ...silentLogger,
      error: (fields, message) => lines.push(`${message} ${JSON.stringify(fields)}`),
      info: (fields, message) => lines.push(`${message} ${JSON.stringify(fields)}`),
    };
    const { clock, node, sent } = startNode([alone, other, third], { logger });
    for (const clockSkewMs of [60_000, 60_001, 0]) {
      await clock.advance(50);
      clock.wallOffsetMs -= 1_000;
      const { message, ...route } = heartbeat();
      if (message.kind === 'heartbeat') {
        node.receive([{ ...route, message: { ...message, clockSkewMs } }]);
      }
      await clock.run();
      expect(sent.at(-1)?.message).toMatchObject({ wall: clock.wall() });
    }
    expect(node.status().clock).toEqual({ kind: 'right', skewMs: 0 });
    expect(lines.filter((line) => line.includes('skewMs'))).toEqual([
      'the wall clock of this node is skewed: it avoids leadership until the clock is corrected {"skewMs":60000}',
      'the wall clock of this node is back in sync {"skewMs":0}',
    ]);
  });

  it.each([
    ['was suspended for a minute', 60_000],
    ['paused briefly while its wall clock was set back', -3_400],
  ])(
    'checks its clocks before it bounds staleness, when its host %s (T-4)',
    async (_what, stepMs) => {
      const { clock, node, sent } = startNode([alone, other, third]);
      node.receive([heartbeat()]);
      await clock.run();
      const response = sent.at(-1)?.message;
      const stamp = response?.kind === 'heartbeatResponse' ? response.stamp : 0;
      node.receive([heartbeat({ stamp, commitIndex: asLogIndex(0) })]);
      await clock.run();
      expect(node.ageMs()).toBe(0);
      // A read arrives before any turn.
      clock.wallOffsetMs += stepMs;
      expect(node.ageMs()).toBeUndefined();
    },
  );

  it('runs one turn per heartbeat when idle, and none for postponed deadlines', async () => {
    const { clock, node } = startNode([alone, other, third]);
    node.receive([heartbeat()]);
    await clock.advance(50);
    const turns = vi.spyOn(clock, 'soon');
    for (let beats = 0; beats < 20; beats += 1) {
      node.receive([heartbeat()]);
      await clock.advance(50);
    }
    expect(turns).toHaveBeenCalledTimes(20);
    expect(node.leadership()).toMatchObject({ role: 'follower', leader: other });
    await clock.advance(1_100);
    expect(node.leadership()).toMatchObject({ role: 'preCandidate' });
  });

  it('schedules an urgent turn for input that a commit waits for, unless a deadline has passed', async () => {
    const { clock, log, node } = startNode([alone, other, third]);
    await clock.run();
    const turns = vi.spyOn(clock, 'soon');
    log.settleAtOnce = false;
    node.receive([appendAt(2)]);
    await clock.run();
    log.settleNext();
    await clock.run();
    expect(turns.mock.calls.map(([, isUrgent]) => isUrgent)).toEqual([true, true]);
    clock.jump(2_000);
    node.receive([heartbeat()]);
    expect(turns).toHaveBeenLastCalledWith(expect.any(Function), false);
  });

  it('applies as a follower after acknowledging an append, or with the next message if its disk is slow', async () => {
    const { clock, log, machine, node } = startNode([alone, other, third]);
    node.receive([appendAt(2)]);
    await clock.run();
    log.settleAtOnce = false;
    node.receive([appendAt(3)]);
    await clock.run();
    expect(machine.lastApplied).toBe(1);
    log.settleNext();
    await clock.run();
    expect(machine.lastApplied).toBe(2);
    node.receive([appendAt(4)]);
    await clock.run();
    node.receive([heartbeat()]);
    await clock.run();
    expect(machine.lastApplied).toBe(3);
  });

  it('applies as a follower at once while a read waits', async () => {
    const { clock, log, machine, node } = startNode([alone, other, third]);
    node.receive([appendAt(2)]);
    await clock.run();
    log.settleAtOnce = false;
    node.requestRead(() => undefined);
    node.receive([appendAt(3)]);
    await clock.run();
    expect(machine.lastApplied).toBe(2);
  });

  it('stops when the leader contradicts a committed entry (L-2.5)', async () => {
    const { clock, node, log, fatal } = startNode([alone, other, third]);
    const fields = { index: asLogIndex(1), kind: 'normal', stampedAt: asWallMs(1) } as const;
    const entry = { ...fields, term: asTerm(2), command: bytes('x'), crc: checksum() };
    const prev = { index: asLogIndex(0), term: asTerm(0) };
    const appendOf = (sent: Entry): Envelope => {
      const rest = { prev, entries: [sent], commitIndex: asLogIndex(1), round: 1 };
      return { from: other, to: alone, term: asTerm(2), message: { kind: 'append', ...rest } };
    };
    // An entry that was corrupted in transit proves nothing.
    node.receive([appendOf({ ...entry, crc: checksum() + 1 })]);
    await clock.run();
    expect(fatal).toEqual([]);
    node.receive([appendOf(entry)]);
    await clock.run();
    expect(fatal).toEqual([expect.objectContaining({ code: 'LOG_CONTRADICTED' })]);
    expect(String(fatal[0])).toContain(
      `entry 1/1 is committed here, but the leader ${other} sent 1/2`,
    );
    expect(log.termAt(asLogIndex(1))).toBe(1);
  });

  it('settles every reader and proposal when it stops', async () => {
    const { clock, log, node } = startNode([alone]);
    await clock.advance(2_000);
    log.settleAtOnce = false;
    const outcomes: ProposalOutcome<string>[] = [];
    node.propose(bytes('a'), (outcome) => outcomes.push(outcome));
    await clock.run();
    const stopped = node.stop();
    log.settleNext();
    await stopped;
    expect(outcomes).toEqual([{ kind: 'unknown' }]);
  });
});

describe('a node that has failed', () => {
  it('serves no read under its lease, and does not compact its log', async () => {
    const { clock, log, node } = startNode([alone]);
    await clock.advance(2_000);
    expect(node.tryReadTicket()).toBeDefined();
    log.append = () => Promise.reject(new Error('disk'));
    node.propose(bytes('a'), () => undefined);
    await clock.run();
    const settle = vi.fn<() => void>();
    node.requestRead(settle);
    expect(settle).toHaveBeenCalledExactlyOnceWith(undefined);
    expect(node.tryReadTicket()).toBeUndefined();
    await node.compactLog({ compactAfterEntries: 1, trailingEntries: 0 });
    expect(log.compactedTo).toEqual([]);
  });

  it('reports only the first failure, acknowledges nothing, and can be stopped', async () => {
    const { clock, log, node, sent, fatal } = startNode([alone, other, third]);
    log.settleAtOnce = false;
    for (const index of [2, 3]) {
      node.receive([appendAt(index)]);
      await clock.run();
    }
    expect(log.unsettledCount).toBe(2);
    log.settleNext(new Error('first'));
    await clock.run();
    const stopping = node.stop();
    log.settleNext(new Error('second'));
    await Promise.all([stopping, clock.run()]);
    expect(fatal).toEqual([new Error('first')]);
    expect(sent).toEqual([]);
  });
});

describe('a follower', () => {
  it('drops an append with a malformed membership (L-1)', async () => {
    const { clock, log, node, sent, fatal } = startNode([alone, other, third]);
    const append = appendAt(2);
    append.message.entries[0].kind = 'config';
    node.receive([append]);
    await clock.run();
    expect([log.lastIndex, sent, fatal]).toEqual([1, [], []]);
  });

  it('drops the messages beyond the limit of its queue, and accepts later messages', async () => {
    const { clock, log, node } = startNode([alone, other, third]);
    const misaddressed = { ...heartbeat(), to: third };
    node.receive([...Array.from({ length: 10_000 }, () => misaddressed), appendAt(2)]);
    await clock.run();
    expect(log.lastIndex).toBe(1);
    node.receive([appendAt(2)]);
    await clock.run();
    expect(log.lastIndex).toBe(2);
  });

  it('stores the mismatch when its state has diverged, and shares no snapshot (H-2)', async () => {
    const { clock, machine, node } = startNode([alone, other, third]);
    const storeMismatch = vi.fn<() => void>();
    Object.assign(machine, { hashAt: () => 'own', storeMismatch });
    node.receive(Array.from({ length: hashInterval }, (_, at) => appendAt(2 + at)));
    await clock.run();
    const { message, ...route } = heartbeat();
    const diverged = { index: hashInterval, hash: 'quorum' };
    node.receive([{ ...route, message: { ...message, diverged } }]);
    await clock.run();
    expect(storeMismatch.mock.calls).toEqual([
      [{ index: hashInterval, hash: 'own', quorumHash: 'quorum' }],
    ]);
    expect(node.isDiverged).toBe(true);
    expect(node.shareSnapshot(asLogIndex(1))).toBeUndefined();
  });
});
