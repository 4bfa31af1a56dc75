/**
 * Five cores in three regions, whose messages and writes take time: n1 and n2 in us, n3 and n4 in eu, n5 in asia. n1
 * leads at first. Measures what scripts cannot show: latencies, gaps in leases, and the length of outages.
 */
import type { Envelope } from '../../../raft/core/message.ts';
import type { CoreEvent } from '../../../raft/core/ready.ts';
import { seededRandom } from '../seeded-random.ts';
import { CoreCluster, numberOf } from './core-cluster.ts';
import type { Happening } from './core-cluster.ts';

const regions = ['us', 'us', 'eu', 'eu', 'asia'];
const roundTripsMs: Readonly<Record<string, number>> = {
  'eu us': 90,
  'asia us': 190,
  'asia eu': 160,
};

type Options = {
  readonly seed: number;
  readonly electionTimeoutMs: number;
  readonly heartbeatMs?: number;
  readonly hasReadLeases: boolean;
};

type Timer = { readonly at: number; readonly run: () => void };

export class DistantCluster {
  readonly cores: CoreCluster;
  /** How long a node's writes take, if not 2 ms. */
  readonly diskMs = new Map<number, number>();
  readonly events: CoreEvent[] = [];
  isDropped: (envelope: Envelope) => boolean = () => false;
  /** Ascending. */
  readonly #timers: Timer[] = [];
  #writes: { node: number; term: number; index: number; at: number; ms: number }[] = [];

  constructor({ seed, electionTimeoutMs, heartbeatMs = 50, hasReadLeases }: Options) {
    this.cores = new CoreCluster({
      voters: regions.length,
      regions,
      hasReadLeases,
      config: {
        electionTimeoutMs,
        heartbeatMs,
        leaseMs: 0.9 * electionTimeoutMs,
        pauseSuspectMs: electionTimeoutMs / 2,
      },
      random: (number) => seededRandom(seed * 10 + number),
      observe: (happening) => this.#observe(happening),
    });
    for (const node of this.cores.nodes) {
      node.isHoldingWrites = true;
      this.cores.start(node.number);
    }
    this.until(() => this.leader !== undefined);
    this.run(2 * electionTimeoutMs);
    this.cores.transfer(this.leader ?? 1, 1);
    this.run(3 * electionTimeoutMs);
  }

  get leader(): number | undefined {
    return this.cores.nodes.find(({ core }) => core?.role === 'leader')?.number;
  }

  holdsReadLease(number: number): boolean {
    const node = this.cores.node(number);
    return node.core?.holderTicket(this.cores.localTime(node)) !== undefined;
  }

  /** Proposes on the leader, if there is one. */
  write(): void {
    const node = this.leader;
    if (node === undefined) return;
    const result = this.cores.propose(node, ['w']);
    if (result.kind === 'refused') return;
    const { term, firstIndex: index } = result;
    this.#writes.push({ node, term, index, at: this.cores.now, ms: Infinity });
  }

  /** Returns how long each write since the last call took to be applied on its leader; Infinity if it was not. */
  takeLatencies(): readonly number[] {
    return this.#writes.splice(0).map(({ ms }) => ms);
  }

  /** Writes every `everyMs` for `ms`, and calls `each` before every write. */
  load(ms: number, everyMs: number, each: () => void = () => undefined): void {
    for (let spent = 0; spent < ms; spent += everyMs) {
      each();
      this.write();
      this.run(everyMs);
    }
  }

  /** Returns the time until a write that is proposed from now on has been applied. */
  untilWritten(): number {
    this.#writes = [];
    return this.until(() => {
      this.write();
      return this.#writes.some(({ ms }) => ms < Infinity);
    });
  }

  /** Returns the time until `isReached`, in steps of 10 ms. */
  until(isReached: () => boolean): number {
    let spent = 0;
    for (; !isReached(); spent += 10) {
      if (spent > 30_000) throw new Error('the condition is not reached');
      this.run(10);
    }
    return spent;
  }

  run(ms: number): void {
    const { cores } = this;
    const end = cores.now + ms;
    for (;;) {
      const tick = cores.nextDeadline();
      const timerAt = this.#timers[0]?.at ?? Infinity;
      const at = Math.min(timerAt, tick?.at ?? Infinity);
      cores.jump(Math.max(0, Math.min(at, end) - cores.now));
      if (at > end) return;
      if (tick === undefined || timerAt <= tick.at) this.#timers.shift()?.run();
      else cores.tick(tick.node.number);
    }
  }

  #observe(happening: Happening): void {
    if (happening.kind === 'event') this.events.push(happening.event);
    if (happening.kind === 'sent') this.#carry(happening.envelope);
    if (happening.kind === 'write') {
      const { node } = happening;
      this.#after(this.diskMs.get(node) ?? 2, () => this.cores.sync(node, 1));
    }
    if (happening.kind !== 'applied') return;
    const { index, term } = happening.entry;
    const write = this.#writes.findLast((w) => w.index === index && w.term === term);
    if (write?.node === happening.node) write.ms = this.cores.now - write.at;
  }

  #carry(envelope: Envelope): void {
    const from = numberOf(envelope.from);
    const to = numberOf(envelope.to);
    const link = [regions[from - 1] ?? '', regions[to - 1] ?? ''].toSorted().join(' ');
    this.#after((roundTripsMs[link] ?? 1) / 2, () => {
      // A crash or a partition may have taken it off the link.
      if (this.cores.queued(from, to)[0] !== envelope) return;
      this.cores.take(from, to);
      if (!this.isDropped(envelope)) this.cores.step(envelope);
    });
  }

  #after(ms: number, run: () => void): void {
    const at = this.cores.now + ms;
    const position = this.#timers.findLastIndex((timer) => timer.at <= at) + 1;
    this.#timers.splice(position, 0, { at, run });
  }
}
