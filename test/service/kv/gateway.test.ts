import { describe, expect, it } from 'vitest';
import { asLogIndex, asMonotonicMs, asNodeId, asTerm, asWallMs } from '../../../base/brand.ts';
import type { NodeId } from '../../../base/brand.ts';
import { KvorumError } from '../../../base/errors.ts';
import { silentLogger } from '../../../base/logger.ts';
import type { Entry, ProposalOutcome, ReadTicket } from '../../../raft/index.ts';
import type { Applied, ClientCommand, CommandResult } from '../../../storage/index.ts';
import { decodeCommand, encodeCommand, encodeCommandResult } from '../../../storage/index.ts';
import type { ForwardOutcome } from '../../../service/index.ts';
import { RequestGateway } from '../../../service/kv/gateway.ts';
import type { GatewayNode } from '../../../service/kv/gateway.ts';
import { ManualClock } from '../../support/manual-clock.ts';

const me = asNodeId('00000000000000a1');
const leader = asNodeId('00000000000000b2');
const command: ClientCommand = { kind: 'atomic', database: 0, checks: [], mutations: [] };
const committed: CommandResult = { kind: 'committed', versionstamp: new Uint8Array(10).fill(1) };

type Forwarded = { term: number; command: Uint8Array; settle: (outcome: ForwardOutcome) => void };

const emptyScan = {
  next: async () => await Promise.resolve([]),
  close: async () => await Promise.resolve(),
};

function makeGateway(readObstacle?: string) {
  const clock = new ManualClock();
  const proposals: ((outcome: ProposalOutcome<Applied>) => void)[] = [];
  const state = { applied: 8, isReclaimBehind: false };
  const readers: ((ticket: ReadTicket | undefined) => void)[] = [];
  const forwarded: Forwarded[] = [];
  const leadership: { role: 'leader' | 'follower'; term: number; leader: NodeId | undefined } = {
    role: 'follower',
    term: 5,
    leader,
  };
  const fence = { isUp: false };
  const removal = { isDone: false };
  const disks: { full: readonly NodeId[] } = { full: [] };
  const node: GatewayNode = {
    proposeIn: (_term, _bytes, settle) => proposals.push(settle),
    logEnd: async () => ({ term: asTerm(5), index: asLogIndex(proposals.length) }),
    tryReadTicket: () => undefined,
    tryHolderTicket: () => undefined,
    commandsAhead: () => undefined,
    unappliedEntries: () => undefined,
    whenAppliedUnder: () => undefined,
    requestRead: (settle) => readers.push(settle),
    holds: () => true,
    get isDiverged() {
      return fence.isUp;
    },
    lacksState: false,
    get fullDisks() {
      return disks.full;
    },
    ageMs: () => undefined,
    leadership: () => ({ ...leadership, term: asTerm(leadership.term) }),
  };
  const gateway = new RequestGateway(
    { nodeId: me, incarnation: 3 },
    {
      clock,
      logger: silentLogger,
      readObstacle: () => readObstacle,
      state: {
        get appliedIndex() {
          return asLogIndex(state.applied);
        },
        clusterVersion: 6,
        mustAwaitReclaim: () => state.isReclaimBehind,
        findBlob: () => undefined,
        readBlobChunk: () => undefined,
        get: () => undefined,
        findList: () => undefined,
        quotaOf: () => ({ bytes: 0, readsPerSecond: 0, writesPerSecond: 0 }),
        hasDeadlines: false,
        isLive: () => true,
        indexProgress: () => expect.unreachable(),
        trackedRanges: () => expect.unreachable(),
        touchesOf: () => ({ keys: [], spans: [] }),
        viewFor: () => {
          throw new Error('unexpected call');
        },
        view: () => ({
          appliedIndex: asLogIndex(0),
          get: () => undefined,
          scan: () => emptyScan,
          scanStored: () => emptyScan,
          close: () => undefined,
        }),
      },
      status: () => {
        throw new Error('unexpected call');
      },
      grpcAddressOf: (id) => (id === leader ? 'g:1' : undefined),
      nameOf: (id) => (id === leader ? 'n2' : 'n1'),
      isRemoved: () => removal.isDone,
      forward: async (_to, { term, command: bytes }) =>
        await new Promise((settle) => {
          forwarded.push({ term, command: bytes, settle });
        }),
    },
  );
  gateway.attach(node);
  const deadline = asMonotonicMs(clock.monotonic() + 1_000);
  /** Starts a write, and records its outcome. */
  const write = () => {
    const ended: { result?: CommandResult; error?: unknown } = {};
    gateway.write(command, { deadline }).then(
      (result) => {
        ended.result =
          result.kind === 'committed'
            ? { ...result, versionstamp: Uint8Array.from(result.versionstamp) }
            : result;
      },
      (error: unknown) => (ended.error = error),
    );
    return ended;
  };
  /** Applies one entry of `term`, which contains the forwarded command if one is given. */
  const apply = (term: number, carried?: Forwarded, index = 9) => {
    const entry: Entry = {
      index: asLogIndex(index),
      term: asTerm(term),
      kind: 'normal',
      stampedAt: asWallMs(1),
      command: new Uint8Array(),
      crc: 0,
    };
    const origin = carried === undefined ? undefined : decodeCommand(carried.command).origin;
    gateway.onApplied([entry], [origin === undefined ? {} : { origin, result: committed }]);
  };
  const conditions = { fence, removal, disks, leadership, state };
  return { ...conditions, clock, gateway, proposals, readers, forwarded, write, apply };
}

const inTime = (clock: ManualClock, ms: number) => asMonotonicMs(clock.monotonic() + ms);
const codeOf = async (writing: Promise<unknown>): Promise<unknown> => {
  try {
    await writing;
    return 'ok';
  } catch (error) {
    return error instanceof KvorumError ? error.code : error;
  }
};

describe('a request without a leader', () => {
  it.each([
    [2_000, undefined],
    [5_000, 5_000],
  ])('fails as not applied after %i ms, even with a later deadline', async (heldMs, holdMs) => {
    const { clock, gateway, leadership, readers } = makeGateway();
    leadership.leader = undefined;
    const times = { deadline: inTime(clock, 60_000), holdMs };
    const codes: unknown[] = [];
    void codeOf(gateway.write(command, times)).then((code) => codes.push(code));
    void codeOf(gateway.readBarrier(times)).then((code) => codes.push(code));
    const refuseReads = async (ms: number): Promise<void> => {
      for (let passed = 0; passed < ms; passed += 50) {
        for (const settle of readers.splice(0)) settle(undefined);
        await clock.advance(50);
      }
    };
    await refuseReads(heldMs - 50);
    expect(codes).toEqual([]);
    await refuseReads(100);
    expect(codes).toEqual(['NO_LEADER', 'NO_LEADER']);
  });

  it('waits for an election', async () => {
    const { clock, gateway, leadership, proposals } = makeGateway();
    leadership.leader = undefined;
    const written = codeOf(gateway.write(command, { deadline: inTime(clock, 60_000) }));
    await clock.advance(1_900);
    leadership.role = 'leader';
    await clock.advance(20);
    proposals[0]?.({ kind: 'committed', result: { result: committed } });
    expect(await written).toBe('ok');
  });

  it('waits again if it was lost with its leader', async () => {
    const { clock, gateway, forwarded, leadership, apply } = makeGateway();
    const ended = { code: undefined as unknown };
    const writing = codeOf(gateway.write(command, { deadline: inTime(clock, 60_000) }));
    void writing.then((code) => (ended.code = code));
    await clock.advance(5_000);
    leadership.leader = undefined;
    apply(6);
    await clock.advance(1_900);
    expect([forwarded.length, ended.code]).toEqual([1, undefined]);
    await clock.advance(200);
    expect(ended.code).toBe('NO_LEADER');
  });
});

describe('a write that the leader may have', () => {
  it('stays pending until its deadline', async () => {
    const { clock, gateway, forwarded, apply } = makeGateway();
    const times = { deadline: inTime(clock, 9_000) };
    const [seen, unseen] = [0, 1].map(() => codeOf(gateway.write(command, times)));
    await clock.advance(5_000);
    apply(5, forwarded[0]);
    expect(await seen).toBe('ok');
    await clock.advance(4_100);
    expect(await unseen).toBe('OUTCOME_UNKNOWN');
  });
});

describe('a wait for an index', () => {
  it('ends immediately if the index is applied, and otherwise when it is', async () => {
    const { clock, gateway, apply } = makeGateway();
    const deadline = asMonotonicMs(clock.monotonic() + 1_000);
    expect(await gateway.whenApplied(asLogIndex(8), { deadline })).toBe(true);
    const later = gateway.whenApplied(asLogIndex(9), { deadline });
    apply(5);
    expect(await later).toBe(true);
  });

  it('ends when a snapshot covers the index', async () => {
    const { clock, gateway, state } = makeGateway();
    const deadline = asMonotonicMs(clock.monotonic() + 1_000);
    const [reached, beyond] = [9, 21].map(
      async (index) => await gateway.whenApplied(asLogIndex(index), { deadline }),
    );
    state.applied = 20;
    gateway.onSnapshotInstalled(asTerm(5));
    await clock.advance(1_000);
    expect([await reached, await beyond]).toEqual([true, false]);
  });

  it('returns false at its deadline, and when the node stops', async () => {
    const { clock, gateway } = makeGateway();
    const deadline = asMonotonicMs(clock.monotonic() + 1_000);
    const late = gateway.whenApplied(asLogIndex(99), { deadline });
    await clock.advance(1_000);
    expect(await late).toBe(false);
    const stopped = gateway.whenApplied(asLogIndex(99), { deadline });
    gateway.stop();
    expect(await stopped).toBe(false);
    await expect(gateway.whenApplied(asLogIndex(8), { deadline })).rejects.toThrow('stopping');
  });
});

describe('a write', () => {
  it('is proposed locally when this node leads', async () => {
    const { clock, leadership, proposals, write } = makeGateway();
    leadership.role = 'leader';
    const ended = write();
    proposals[0]?.({ kind: 'committed', result: { result: committed } });
    await clock.run();
    expect(ended.result).toEqual(committed);
  });

  it('is forwarded with its origin and the term of the leader', async () => {
    const { clock, forwarded, write } = makeGateway();
    const ended = write();
    const sent = forwarded[0];
    expect(sent?.term).toBe(5);
    expect(sent === undefined ? undefined : decodeCommand(sent.command).origin).toEqual({
      nodeId: me,
      incarnation: 3,
      requestId: 1,
    });
    sent?.settle({ kind: 'result', bytes: new Uint8Array(encodeCommandResult(committed)) });
    await clock.run();
    expect(ended.result).toEqual(committed);
  });

  it('finds its result in the apply stream when the leader died after taking it', async () => {
    const { clock, forwarded, write, apply } = makeGateway();
    const ended = write();
    forwarded[0]?.settle({ kind: 'unknown' });
    await clock.run();
    apply(5, forwarded[0]);
    await clock.run();
    expect(ended.result).toEqual(committed);
  });

  it('is retried once an entry of a later term proves it lost', async () => {
    const { clock, forwarded, leadership, write, apply } = makeGateway();
    const ended = write();
    forwarded[0]?.settle({ kind: 'unknown' });
    await clock.run();
    leadership.term = 6;
    apply(6);
    await clock.advance(30);
    expect(forwarded).toHaveLength(2);
    expect(forwarded[1]?.term).toBe(6);
    forwarded[1]?.settle({ kind: 'result', bytes: new Uint8Array(encodeCommandResult(committed)) });
    await clock.run();
    expect(ended.result).toEqual(committed);
  });

  it('ignores a late refusal of an attempt that was already proven lost', async () => {
    for (const code of [
      'NOT_LEADER',
      'PEER_UNREACHABLE',
      'OVERLOADED',
      'INVALID_REQUEST',
    ] as const) {
      const { clock, forwarded, leadership, write, apply } = makeGateway();
      const ended = write();
      leadership.term = 6;
      apply(6);
      await clock.advance(30);
      expect(forwarded).toHaveLength(2);
      // The old leader resumes, sees that its entry was overwritten, and reports that.
      forwarded[0]?.settle({ kind: 'refused', code, message: 'late' });
      await clock.advance(30);
      expect(forwarded).toHaveLength(2);
      expect(ended).toEqual({});
      forwarded[1]?.settle({ kind: 'unknown' });
      await clock.advance(1_000);
      expect(ended.error).toMatchObject({ code: 'OUTCOME_UNKNOWN', outcome: 'unknown' });
    }
  });

  it("is settled only by the leader's response once a snapshot has skipped entries", async () => {
    const { clock, forwarded, gateway, leadership, write, apply } = makeGateway();
    const withoutResponse = write();
    const withResponse = write();
    gateway.onSnapshotInstalled(asTerm(5));
    leadership.term = 6;
    apply(6);
    await clock.advance(100);
    expect(forwarded).toHaveLength(2);
    forwarded[1]?.settle({ kind: 'result', bytes: new Uint8Array(encodeCommandResult(committed)) });
    await clock.advance(1000);
    expect(withResponse.result).toEqual(committed);
    expect(withoutResponse.error).toMatchObject({ code: 'OUTCOME_UNKNOWN', outcome: 'unknown' });
  });

  it('is never retried while the leader of its term may still have it', async () => {
    const { clock, forwarded, leadership, write, apply } = makeGateway();
    const ended = write();
    forwarded[0]?.settle({ kind: 'unknown' });
    leadership.leader = undefined;
    apply(5);
    await clock.advance(900);
    expect(forwarded).toHaveLength(1);
    await clock.advance(200);
    expect(ended.error).toMatchObject({ code: 'OUTCOME_UNKNOWN', outcome: 'unknown' });
  });

  it("is retried if it is not in the leader's log after reconnecting", async () => {
    const { clock, forwarded, write, apply } = makeGateway();
    const ended = write();
    const end = { term: asTerm(5), index: asLogIndex(12) };
    forwarded[0]?.settle({ kind: 'unknown', logEnd: Promise.resolve(end) });
    await clock.run();
    apply(5, undefined, 11);
    await clock.advance(100);
    expect(forwarded).toHaveLength(1);
    apply(5, undefined, 12);
    await clock.advance(30);
    expect(forwarded).toHaveLength(2);
    forwarded[1]?.settle({ kind: 'result', bytes: new Uint8Array(encodeCommandResult(committed)) });
    await clock.run();
    expect(ended.result).toEqual(committed);
  });

  it.each([
    ["a snapshot skipped the end of the leader's log", 5],
    ['the reported log end is of another term, so entries may have been overwritten', 6],
  ])('is not retried if %s', async (_, term) => {
    const { clock, forwarded, gateway, state, write } = makeGateway();
    const ended = write();
    const end = { term: asTerm(term), index: asLogIndex(12) };
    forwarded[0]?.settle({ kind: 'unknown', logEnd: Promise.resolve(end) });
    await clock.run();
    state.applied = 12;
    if (term === 5) gateway.onSnapshotInstalled(asTerm(5));
    await clock.advance(1000);
    expect(forwarded).toHaveLength(1);
    expect(ended.error).toMatchObject({ code: 'OUTCOME_UNKNOWN' });
  });

  it('fails as unknown as soon as its outcome can no longer be learned', async () => {
    const lost = { kind: 'unknown', logEnd: Promise.resolve(undefined) } as const;
    // This node was removed, and receives no more entries.
    const removed = makeGateway();
    const first = removed.write();
    removed.removal.isDone = true;
    removed.forwarded[0]?.settle(lost);
    await removed.clock.run();
    expect(first.error).toMatchObject({ code: 'OUTCOME_UNKNOWN' });
    // A snapshot may have skipped the write, and its leader is gone.
    const jumped = makeGateway();
    const second = jumped.write();
    jumped.gateway.onSnapshotInstalled(asTerm(5));
    jumped.forwarded[0]?.settle(lost);
    await jumped.clock.run();
    expect(second.error).toBeUndefined();
    jumped.apply(6);
    await jumped.clock.run();
    expect(second.error).toMatchObject({ code: 'OUTCOME_UNKNOWN' });
  });

  it('does not count as lost between its apply and the report of its result', async () => {
    const { clock, forwarded, state, write, apply } = makeGateway();
    const ended = write();
    const end = { term: asTerm(5), index: asLogIndex(12) };
    state.applied = 12;
    forwarded[0]?.settle({ kind: 'unknown', logEnd: Promise.resolve(end) });
    await clock.advance(100);
    apply(5, forwarded[0], 12);
    await clock.advance(100);
    expect([forwarded.length, ended.result]).toEqual([1, committed]);
  });

  it('waits through an election and is proven not applied when no leader appears in time', async () => {
    const { clock, forwarded, leadership, write } = makeGateway();
    leadership.leader = undefined;
    const ended = write();
    await clock.advance(1_100);
    expect(forwarded).toEqual([]);
    expect(ended.error).toMatchObject({ code: 'NO_LEADER', outcome: 'not-applied' });
  });

  it('is retried after NOT_LEADER, and fails after OVERLOADED', async () => {
    const { clock, forwarded, write } = makeGateway();
    const ended = write();
    forwarded[0]?.settle({ kind: 'refused', code: 'NOT_LEADER', message: '' });
    await clock.advance(30);
    expect(forwarded).toHaveLength(2);
    forwarded[1]?.settle({ kind: 'refused', code: 'OVERLOADED', message: '' });
    await clock.run();
    expect(ended.error).toMatchObject({ code: 'OVERLOADED', outcome: 'not-applied' });
  });

  it('stays pending when the leader responds with a malformed result', async () => {
    const { clock, forwarded, write, apply } = makeGateway();
    const ended = write();
    forwarded[0]?.settle({ kind: 'result', bytes: Buffer.from('no result') });
    await clock.run();
    expect(ended).toEqual({});
    apply(5, forwarded[0]);
    await clock.run();
    expect(ended.result).toEqual(committed);
  });

  it('fails as invalid when the leader does not know its kind', async () => {
    const { clock, forwarded, write } = makeGateway();
    const ended = write();
    const message = 'a command of an unknown kind';
    forwarded[0]?.settle({ kind: 'refused', code: 'INVALID_REQUEST', message });
    await clock.run();
    expect(forwarded).toHaveLength(1);
    expect(ended.error).toMatchObject({ code: 'INVALID_REQUEST', outcome: 'not-applied', message });
  });

  it('ends as unknown when the node stops while the leader may have it', async () => {
    const { clock, gateway, write } = makeGateway();
    const ended = write();
    gateway.stop();
    await clock.run();
    expect(ended.error).toMatchObject({ code: 'OUTCOME_UNKNOWN' });
  });
});

describe('a command that a peer forwards', () => {
  it('is not proposed unless it can be decoded', async () => {
    const { gateway, proposals } = makeGateway();
    for (const bytes of [new Uint8Array(0), Buffer.from('garbage'), Buffer.alloc(50, 0xff)]) {
      const outcome = await gateway.proposeForwarded(asTerm(5), bytes);
      expect(outcome).toMatchObject({ kind: 'refused', code: 'INVALID_REQUEST' });
    }
    expect(proposals).toEqual([]);
  });

  it('is not proposed before its cluster version (N-9)', async () => {
    const { gateway, proposals } = makeGateway();
    const bytes = encodeCommand({ kind: 'releaseQueues', database: 0 });
    const outcome = await gateway.proposeForwarded(asTerm(5), bytes);
    expect(outcome).toMatchObject({ kind: 'refused', code: 'UPGRADE_REQUIRED' });
    expect(proposals).toEqual([]);
  });

  it('is not proposed if it is an internal command (X-7)', async () => {
    const { gateway, proposals } = makeGateway();
    const term = asTerm(5);
    for (const internal of [
      { kind: 'sweepSessions', term },
      { kind: 'expireEntries', term, indexKeys: [] },
    ] as const) {
      const outcome = await gateway.proposeForwarded(term, encodeCommand(internal));
      expect(outcome).toMatchObject({ kind: 'refused', code: 'INVALID_REQUEST' });
    }
    expect(proposals).toEqual([]);
  });

  it.each([
    ['notLeader', 'NOT_LEADER'],
    ['transferring', 'NOT_LEADER'],
    ['overloaded', 'OVERLOADED'],
    ['tooLarge', 'INVALID_REQUEST'],
    ['stopped', 'NOT_LEADER'],
  ] as const)('is refused when the core reports %s', async (reason, code) => {
    const { gateway, leadership, proposals } = makeGateway();
    leadership.role = 'leader';
    const outcome = gateway.proposeForwarded(asTerm(5), encodeCommand(command));
    proposals[0]({ kind: 'refused', reason });
    expect(await outcome).toMatchObject({ kind: 'refused', code });
  });

  it('does not wait at the gate of a node that does not lead', async () => {
    const { gateway } = makeGateway();
    gateway.throttle.allow('sessions', 0);
    const bytes = encodeCommand({ kind: 'openSession', ttlMs: 9000 });
    expect(await gateway.proposeForwarded(asTerm(5), bytes)).toMatchObject({ code: 'NOT_LEADER' });
  });
});

describe('a leader of a cluster whose disks are nearly full', () => {
  const removal: ClientCommand = {
    ...command,
    mutations: [{ kind: 'delete', key: new Uint8Array([1]) }],
  };
  const value = { bytes: new Uint8Array(1), encoding: 'bytes' } as const;
  const storing: ClientCommand = {
    ...command,
    mutations: [{ kind: 'set', key: new Uint8Array([1]), value }],
  };

  it('rejects writes that store data, names the full disks, and resumes when space is freed', async () => {
    const { clock, gateway, leadership, disks, proposals } = makeGateway();
    leadership.role = 'leader';
    disks.full = [me, leader];
    const deadline = asMonotonicMs(clock.monotonic() + 1_000);
    await expect(gateway.write(storing, { deadline })).rejects.toThrow(
      'the disks of n1, n2 are nearly full, so nothing was written',
    );
    expect(await gateway.proposeForwarded(asTerm(5), encodeCommand(storing))).toMatchObject({
      kind: 'refused',
      code: 'DISK_FULL',
    });
    expect(proposals).toEqual([]);
    disks.full = [];
    await clock.run();
    void codeOf(gateway.write(storing, { deadline }));
    expect(proposals).toHaveLength(1);
  });

  it('still proposes deletes', () => {
    const { clock, gateway, leadership, disks, proposals } = makeGateway();
    leadership.role = 'leader';
    disks.full = [me];
    const deadline = asMonotonicMs(clock.monotonic() + 1_000);
    void codeOf(gateway.write(removal, { deadline }));
    void gateway.proposeForwarded(asTerm(5), encodeCommand(removal));
    expect(proposals).toHaveLength(2);
  });

  it('has its error passed on unchanged by the forwarding node', async () => {
    const { clock, forwarded, write } = makeGateway();
    const ended = write();
    forwarded[0]?.settle({ kind: 'refused', code: 'DISK_FULL', message: 'the disk of n2' });
    await clock.run();
    expect(forwarded).toHaveLength(1);
    expect(ended.error).toMatchObject({
      code: 'DISK_FULL',
      outcome: 'not-applied',
      message: 'the disk of n2',
    });
  });
});

it('a leader that is behind in reclaiming refuses only range deletions, and retryably', async () => {
  const { clock, gateway, leadership, state, proposals, write } = makeGateway();
  leadership.role = 'leader';
  state.isReclaimBehind = true;
  const range = { kind: 'deleteRange', key: Uint8Array.of(1), end: Uint8Array.of(2) } as const;
  const deletion: ClientCommand = { kind: 'atomic', database: 0, checks: [], mutations: [range] };
  await expect(gateway.write(deletion, { deadline: inTime(clock, 1000) })).rejects.toMatchObject({
    code: 'OVERLOADED',
    retryable: true,
  });
  const forwarded = await gateway.proposeForwarded(asTerm(5), encodeCommand(deletion));
  expect(forwarded).toMatchObject({ kind: 'refused', code: 'OVERLOADED' });
  write();
  expect(proposals).toHaveLength(1);
});

describe('a node that has diverged (H-2)', () => {
  it('rejects writes and read barriers immediately', async () => {
    const { clock, gateway, fence, write, proposals, forwarded } = makeGateway();
    fence.isUp = true;
    const ended = write();
    const deadline = asMonotonicMs(clock.monotonic() + 1_000);
    await expect(gateway.readBarrier({ deadline })).rejects.toMatchObject({ code: 'DIVERGED' });
    await clock.run();
    expect(ended.error).toMatchObject({ code: 'DIVERGED', outcome: 'not-applied' });
    expect([proposals, forwarded]).toEqual([[], []]);
  });

  it('returns no result that it computed itself', async () => {
    const { clock, gateway, fence, leadership, write, proposals, forwarded, apply } = makeGateway();
    const own = write();
    leadership.role = 'leader';
    const proposed = write();
    const peers = gateway.proposeForwarded(asTerm(5), encodeCommand(command));
    fence.isUp = true;
    apply(5, forwarded[0]);
    for (const settle of proposals) settle({ kind: 'committed', result: { result: committed } });
    await clock.run();
    expect(own).toEqual({});
    expect(proposed.error).toMatchObject({ code: 'OUTCOME_UNKNOWN' });
    expect(await peers).toEqual({ kind: 'unknown' });
    // The leader's result is still valid.
    forwarded[0]?.settle({ kind: 'result', bytes: encodeCommandResult(committed) });
    await clock.run();
    expect(own.result).toEqual(committed);
  });

  it('never resends a write that it applied while fenced', async () => {
    const { clock, fence, forwarded, write, apply } = makeGateway();
    const ended = write();
    fence.isUp = true;
    // This node withholds its result, but the command was executed.
    apply(5, forwarded[0]);
    apply(6);
    await clock.advance(100);
    expect(forwarded).toHaveLength(1);
    await clock.advance(1_000);
    expect(ended.error).toMatchObject({ code: 'OUTCOME_UNKNOWN', outcome: 'unknown' });
  });

  it('does not confirm a permit issued before it was fenced', async () => {
    const { clock, gateway, fence, readers } = makeGateway();
    const barrier = gateway.readBarrier({ deadline: asMonotonicMs(clock.monotonic() + 1_000) });
    readers[0]?.({ kind: 'readIndex', term: asTerm(5), readIndex: asLogIndex(3) });
    const permit = await barrier;
    fence.isUp = true;
    expect(permit.confirm()).toBe(false);
  });
});

describe('a node that was removed from the cluster', () => {
  it('rejects writes and strong reads immediately', async () => {
    const { clock, gateway, leadership, removal, readers, write } = makeGateway();
    removal.isDone = true;
    leadership.leader = undefined;
    const ended = write();
    const reading = gateway.readBarrier({ deadline: asMonotonicMs(clock.monotonic() + 1_000) });
    readers[0]?.(undefined);
    await expect(reading).rejects.toMatchObject({ code: 'STOPPING', outcome: 'not-applied' });
    expect(ended.error).toMatchObject({ code: 'STOPPING', outcome: 'not-applied' });
  });
});

describe('a strong read', () => {
  it('fails early at a node that is not ready, with the reason', async () => {
    const { clock, gateway } = makeGateway('the disk is stalled');
    const reading = gateway.readBarrier({ deadline: inTime(clock, 60_000) }).catch(String);
    await clock.advance(2000);
    expect(await reading).toBe('NoLeaderError: the disk is stalled');
  });

  it('retries after a leadership change until it gets a ticket', async () => {
    const { clock, gateway, readers } = makeGateway();
    const barrier = gateway.readBarrier({ deadline: asMonotonicMs(clock.monotonic() + 1_000) });
    readers[0]?.(undefined);
    await clock.advance(30);
    readers[1]?.({ kind: 'readIndex', term: asTerm(5), readIndex: asLogIndex(3) });
    expect((await barrier).confirm()).toBe(true);
  });

  it('does not outlive its deadline when its index is never reached', async () => {
    const { clock, gateway } = makeGateway();
    const barrier = gateway.readBarrier({ deadline: asMonotonicMs(clock.monotonic() + 50) });
    const failed = barrier.catch((error: unknown) => error);
    await clock.advance(60);
    expect(await failed).toMatchObject({ code: 'NO_LEADER' });
  });

  it('fails immediately when the node stops, even while it waits for its index', async () => {
    const { clock, gateway } = makeGateway();
    const errors: unknown[] = [];
    const barrier = gateway.readBarrier({ deadline: asMonotonicMs(clock.monotonic() + 5_000) });
    barrier.catch((error: unknown) => errors.push(error));
    gateway.stop();
    await clock.run();
    expect(errors).toMatchObject([{ code: 'STOPPING' }]);
  });

  it('fails as unavailable when no leader confirms it before the deadline', async () => {
    const { clock, gateway, readers } = makeGateway();
    const barrier = gateway.readBarrier({ deadline: asMonotonicMs(clock.monotonic() + 50) });
    const failed = barrier.catch((error: unknown) => error);
    for (let attempt = 0; attempt < 5; attempt++) {
      readers[attempt]?.(undefined);
      await clock.advance(30);
    }
    expect(await failed).toMatchObject({ code: 'NO_LEADER' });
  });
});

it('a slowed write is proposed before the leader reports the end of its log', async () => {
  const { gateway, leadership, proposals } = makeGateway();
  leadership.role = 'leader';
  gateway.throttle.allow('sessions', 0);
  const origin = { nodeId: leader, incarnation: 1, requestId: 1 };
  void gateway.proposeForwarded(
    asTerm(5),
    encodeCommand({ kind: 'openSession', ttlMs: 9000, origin }),
  );
  expect(proposals).toHaveLength(0);
  expect(await gateway.logEnd()).toMatchObject({ index: 1 });
});

describe('a write that fills a round beside another database', () => {
  const checks = Array.from({ length: 600 }, () => ({
    key: Uint8Array.of(2, 0),
    versionstamp: undefined,
  }));
  const large: ClientCommand = { ...command, checks };
  const origin = { nodeId: leader, incarnation: 1, requestId: 1 };

  function leadBesideNeighbor() {
    const made = makeGateway();
    made.leadership.role = 'leader';
    void made.gateway.proposeForwarded(
      asTerm(5),
      encodeCommand({ ...command, database: 1, origin }),
    );
    made.proposals.length = 0;
    return made;
  }

  it('counts beyond its deadline, for as long as the Raft node has it', async () => {
    const { clock, gateway, proposals, write } = leadBesideNeighbor();
    const deadline = asMonotonicMs(clock.monotonic() + 100);
    const failed = gateway.write(large, { deadline }).catch((error: unknown) => error);
    await clock.advance(200);
    expect(await failed).toMatchObject({ code: 'OUTCOME_UNKNOWN' });
    write();
    expect(proposals).toHaveLength(1);
    await clock.run();
    proposals[0]({ kind: 'lost' });
    write();
    expect(proposals).toHaveLength(3);
  });

  it.each<ProposalOutcome<Applied>>([
    { kind: 'lost' },
    { kind: 'unknown' },
    { kind: 'refused', reason: 'notLeader' },
  ])('stops counting when it was forwarded and is $kind', (outcome) => {
    const { gateway, proposals, write } = leadBesideNeighbor();
    void gateway.proposeForwarded(asTerm(5), encodeCommand({ ...large, origin }));
    proposals[0]?.(outcome);
    write();
    expect(proposals).toHaveLength(2);
  });

  it('delays the next write by a turn, and not until its commit', async () => {
    const { clock, gateway, proposals, write } = leadBesideNeighbor();
    void gateway.proposeForwarded(asTerm(5), encodeCommand({ ...large, origin }));
    write();
    expect(proposals).toHaveLength(1);
    await clock.run();
    expect(proposals).toHaveLength(2);
  });
});

it('a write that has waited for an election passes the gate', async () => {
  const { clock, gateway, leadership, proposals } = makeGateway();
  leadership.leader = undefined;
  gateway.throttle.allow('sessions', 0);
  void gateway.write({ kind: 'openSession', ttlMs: 9000 }, { deadline: asMonotonicMs(9000) });
  leadership.role = 'leader';
  await clock.advance(100);
  expect(proposals).toHaveLength(0);
  gateway.throttle.allow('sessions', Infinity);
  expect(proposals).toHaveLength(1);
});

it('a leader that steps down forwards its waiting writes', async () => {
  const { clock, gateway, leadership, forwarded } = makeGateway();
  leadership.role = 'leader';
  gateway.throttle.allow('sessions', 0);
  void gateway.write({ kind: 'openSession', ttlMs: 9000 }, { deadline: asMonotonicMs(9000) });
  leadership.role = 'follower';
  gateway.onEvent({ kind: 'roleChanged', role: 'follower', term: asTerm(5), leader, reason: '' });
  await clock.run();
  expect(forwarded).toHaveLength(1);
});
