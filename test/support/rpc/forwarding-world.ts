/**
 * A seeded simulation of a follower that forwards writes to a leader. Both sides run the real code, from the gateway to
 * the proposal queue. The streams, the Raft core and replication to the follower are fakes.
 */
import { asLogIndex, asMonotonicMs, asTerm } from '../../../base/brand.ts';
import type { LogIndex, NodeId, Term } from '../../../base/brand.ts';
import { KvorumError } from '../../../base/errors.ts';
import { silentLogger } from '../../../base/logger.ts';
import type { ProposeResult } from '../../../raft/core/results.ts';
import { IncomingProposals } from '../../../raft/requests/incoming-proposals.ts';
import type { Entry, EntryId } from '../../../raft/index.ts';
import { NodeClock } from '../../../raft/node-clock.ts';
import { PendingProposals } from '../../../raft/requests/pending-proposals.ts';
import type { Settle } from '../../../raft/requests/pending-proposals.ts';
import { ForwardClient } from '../../../rpc/peer/forward-client.ts';
import { RequestGateway } from '../../../service/kv/gateway.ts';
import type { GatewayDeps, GatewayNode } from '../../../service/kv/gateway.ts';
import type { KvReads } from '../../../service/index.ts';
import type { PeerService } from '../../../rpc/peer/service.ts';
import type { Applied, ClientCommand } from '../../../storage/index.ts';
import { decodeCommand } from '../../../storage/index.ts';
import { identity, makePeerService, nodeId } from './peer-nodes.ts';
import { FaultSchedule, openFakeStream } from './scripted-stream.ts';
import type { FakeStream } from './scripted-stream.ts';

const [follower, leader] = [nodeId(1), nodeId(2)];
/** The leader already knows the follower, so its streams need not wait for that to be stored. */
const starts = new Map([[follower, { incarnation: 1, startedAtMs: 1, isRolledBack: false }]]);
const anyWrite: ClientCommand = { kind: 'atomic', database: 0, checks: [], mutations: [] };
/** Longer than any run, so that no write ends by timing out. */
const deadlineMs = 240_000;

/** Bugs that a test can inject, to show that they are detected. */
export type Mutant = 'older streams stay open' | 'the reported log end is too early';

type Leadership = { readonly term: Term; readonly leader: NodeId | undefined };
const initialLeadership: Leadership = { term: asTerm(5), leader };

/** A fake of the leader's Raft core, and of the parts of its node that handle forwarded commands. */
class FakeLeader {
  readonly committed: Entry[] = [];
  leadership = initialLeadership;
  readonly #uncommitted: Entry[] = [];
  readonly #pending = new PendingProposals<Applied>(initialLeadership.term);
  readonly #incoming = new IncomingProposals(this.#pending);
  readonly #schedule: FaultSchedule;
  readonly #onChange: () => void;

  constructor(schedule: FaultSchedule, onChange: () => void) {
    this.#schedule = schedule;
    this.#onChange = onChange;
  }

  get term(): Term {
    return this.leadership.term;
  }

  proposeIn(term: Term, command: Uint8Array, settle: Settle<Applied>): void {
    this.#incoming.add({ command, kind: 'normal', term, settle });
    this.#takeTurn();
  }

  async logEnd(isTooEarly: boolean): Promise<EntryId | undefined> {
    await new Promise<void>((resolve) => {
      this.#incoming.observe(resolve);
      this.#takeTurn();
    });
    const { term, leadership, committed } = this;
    const length = committed.length + (isTooEarly ? 0 : this.#uncommitted.length);
    return leadership.leader === undefined ? undefined : { term, index: asLogIndex(length) };
  }

  /** Called during a turn, like the real core. */
  propose(proposals: readonly { readonly command: Uint8Array }[]): ProposeResult {
    if (this.leadership.leader === undefined) return { kind: 'refused', reason: 'notLeader' };
    if (this.#schedule.fails(0.1)) return { kind: 'refused', reason: 'transferring' };
    const [firstIndex = asLogIndex(0)] = proposals.map(({ command }) =>
      this.#append('normal', command),
    );
    return { kind: 'accepted', firstIndex, term: this.term };
  }

  /** Steps down for a while, during which another leader may overwrite uncommitted entries. */
  stepDown(): void {
    if (this.leadership.leader === undefined) return;
    this.#enterTerm(undefined);
    this.#schedule.within(600, () => {
      const kept = this.#schedule.random.next() * (this.#uncommitted.length + 1);
      this.#uncommitted.splice(Math.floor(kept));
      this.#enterTerm(leader);
      this.#append('leaderStart', new Uint8Array(0));
    });
  }

  #enterTerm(who: NodeId | undefined): void {
    this.leadership = { term: asTerm(this.term + 1), leader: who };
    this.#onChange();
  }

  #takeTurn(): void {
    const { clock } = this.#schedule;
    this.#schedule.within(5, () => this.#incoming.run(this, new NodeClock(clock)));
  }

  #append(kind: Entry['kind'], command: Uint8Array): LogIndex {
    const index = asLogIndex(this.committed.length + this.#uncommitted.length + 1);
    const stampedAt = this.#schedule.clock.wall();
    this.#uncommitted.push({ index, term: this.term, kind, stampedAt, command, crc: 0 });
    this.#schedule.soon(() => this.#commit());
    return index;
  }

  #commit(): void {
    if (this.leadership.leader === undefined) return;
    for (const entry of this.#uncommitted.splice(0)) {
      this.committed.push(entry);
      this.#pending.onApplied(entry, resultOf(entry));
    }
    this.#onChange();
  }
}

function resultOf({ kind, command }: Entry): Applied {
  const origin = kind === 'normal' ? decodeCommand(command).origin : undefined;
  const versionstamp = new Uint8Array(10);
  return origin === undefined ? {} : { origin, result: { kind: 'committed', versionstamp } };
}

function makeGateway(node: Partial<GatewayNode>, deps: Partial<GatewayDeps>): RequestGateway {
  const all = { isRemoved: () => false, ...deps } as GatewayDeps;
  const gateway = new RequestGateway({ nodeId: follower, incarnation: 1 }, all);
  gateway.attach({
    isDiverged: false,
    fullDisks: [],
    leadership: () => ({ role: 'leader' }),
    ...node,
  } as GatewayNode);
  return gateway;
}

export class ForwardingWorld {
  readonly schedule: FaultSchedule;
  readonly leader: FakeLeader;
  readonly #streams: FakeStream[] = [];
  readonly #client: ForwardClient;
  readonly #gateway: RequestGateway;
  /** The outcome reported for each write. The gateway numbers writes from 1. */
  readonly #reports: string[] = [];
  /** The follower's view of the leadership. */
  #leadership = initialLeadership;
  readonly #state = {
    appliedIndex: asLogIndex(0),
    clusterVersion: 6,
    quotaOf: () => ({ writesPerSecond: 0 }),
  };
  #isInstalling = false;

  constructor(seed: number, fault?: Mutant) {
    const schedule = new FaultSchedule(seed);
    const fake = new FakeLeader(schedule, () => {
      const { leadership } = fake;
      schedule.soon(() => this.#onLeadership(leadership));
      schedule.soon(() => this.#follow());
    });
    this.schedule = schedule;
    this.leader = fake;
    const common = { clock: schedule.clock, logger: silentLogger, state: this.#state as KvReads };
    const leading = makeGateway({ proposeIn: (...all) => fake.proposeIn(...all) }, common);
    const makeService = (): PeerService =>
      makePeerService({
        id: leader,
        cluster: {
          propose: async (term, command) => await leading.proposeForwarded(term, command),
          logEnd: async () => await fake.logEnd(fault === 'the reported log end is too early'),
        },
        service: { clock: schedule.clock, starts },
      });
    const service = makeService();
    this.#client = new ForwardClient(identity(follower), {
      ...common,
      dialPeer: () => (handlers) => {
        // A service closes only the older streams that it knows of.
        const there = fault === 'older streams stay open' ? makeService() : service;
        const stream = openFakeStream(handlers, there, schedule);
        this.#streams.push(stream);
        return stream;
      },
    });
    this.moveLeader('h:1');
    this.#gateway = makeGateway(
      { leadership: () => ({ role: 'follower', ...this.#leadership }) },
      { ...common, forward: async (to, command) => await this.#client.send(to, command) },
    );
  }

  async write(): Promise<void> {
    const position = this.#reports.push('nothing') - 1;
    const deadline = asMonotonicMs(this.schedule.clock.monotonic() + deadlineMs);
    try {
      await this.#gateway.write(anyWrite, { deadline });
      this.#reports[position] = 'applied';
    } catch (error) {
      this.#reports[position] = error instanceof KvorumError ? error.outcome : String(error);
    }
  }

  breakStreams(): void {
    for (const stream of this.#streams.splice(0)) stream.break();
  }

  moveLeader(address: string): void {
    this.#client.setPeers(new Map([[leader, address]]));
  }

  /** Describes each write whose reported outcome is wrong or missing. */
  violations(): readonly string[] {
    const executed = this.leader.committed.map((entry) => resultOf(entry).origin?.requestId);
    return this.#reports.flatMap((report, position) => {
      const times = executed.filter((requestId) => requestId === position + 1).length;
      const allowed = { applied: [1], 'not-applied': [0], unknown: [0, 1] }[report] ?? [];
      if (allowed.includes(times)) return [];
      return [`write ${position + 1} was executed ${times} times, and reported: ${report}`];
    });
  }

  #onLeadership(leadership: Leadership): void {
    if (leadership.term < this.#leadership.term) return;
    this.#leadership = leadership;
    this.#gateway.onEvent({ kind: 'leaderChanged', ...leadership });
  }

  /** Applies the committed entries, or installs them as a snapshot. */
  #follow(): void {
    const entries = this.leader.committed.slice(this.#state.appliedIndex);
    const last = entries.at(-1);
    if (last === undefined || this.#isInstalling) return;
    // A follower learns of a term before it receives that term's entries.
    if (last.term > this.#leadership.term) this.#onLeadership({ term: last.term, leader });
    this.#state.appliedIndex = last.index;
    if (this.schedule.fails(0.2)) {
      this.#isInstalling = true;
      this.schedule.soon(() => {
        this.#isInstalling = false;
        this.#gateway.onSnapshotInstalled(last.term);
        this.#follow();
      });
    } else this.#gateway.onApplied(entries, entries.map(resultOf));
  }
}
