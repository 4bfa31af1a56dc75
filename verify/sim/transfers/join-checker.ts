/** Checks that a join keeps its progress, and ends (S-5, S-30). It looks only at the receiver's disk and link. */
import type { Cluster } from '../cluster.ts';
import type { Findings } from '../world/findings.ts';
import type { Host } from '../world/host.ts';
import { minuteMs, recordBytes, tickMs } from './plan.ts';
import type { TransferPlan } from './plan.ts';

/** Covers headers, and what was in flight at each interruption. */
const sentFactorMax = 1.3;
/** Each outage leaves a backlog of entries, which goes first. */
const timeFactorMax = 3;

export class JoinChecker {
  readonly #plan: TransferPlan;
  readonly #receiver: Host;
  readonly #cluster: Cluster;
  readonly #findings: Findings;
  /** The id of the snapshot that must arrive. */
  #staged: string | undefined;
  readonly #excused = new Set<string>();
  #start: { readonly at: number; readonly bytes: number };

  constructor(
    plan: TransferPlan,
    receiver: Host,
    world: { readonly cluster: Cluster; readonly findings: Findings },
  ) {
    this.#plan = plan;
    this.#receiver = receiver;
    this.#cluster = world.cluster;
    this.#findings = world.findings;
    this.#start = this.#now;
  }

  get sender(): Host | undefined {
    const cluster = this.#cluster;
    const nodeId = this.#staged?.split('-')[0];
    return cluster.hosts.find(({ number }) => nodeId && cluster.view.numberOf(nodeId) === number);
  }

  /** A snapshot of records is a view in the sender's memory, so the join may begin again. */
  onSenderRestarted(): void {
    if (this.#staged !== undefined) this.#excused.add(this.#staged);
    this.#staged = undefined;
    this.#start = this.#now;
  }

  /** Call it until the receiver has caught up. */
  check(): void {
    const { name, disk } = this.#receiver;
    const { recordCount, writeBytes, transferMs } = this.#plan;
    for (const path of disk.paths()) {
      const id = /\/staging\/([^/]+)\//.exec(path)?.[1];
      if (id === undefined || this.#excused.has(id)) continue;
      this.#staged ??= id;
      if (id !== this.#staged)
        this.#findings.report('progress', `${name} begins snapshot ${id} after ${this.#staged}`);
    }
    const tookMs = this.#now.at - this.#start.at;
    const sentBytes = this.#now.bytes - this.#start.bytes;
    const neededBytes = Math.round(recordCount * recordBytes + (tookMs / tickMs) * writeBytes);
    if (sentBytes > sentFactorMax * neededBytes)
      this.#findings.report('progress', `${name} was sent ${sentBytes} bytes for ${neededBytes}`);
    if (tookMs > timeFactorMax * transferMs)
      this.#findings.report(
        'liveness',
        `${name} has not joined after ${Math.round(tookMs / minuteMs)} minutes`,
      );
  }

  get #now(): { readonly at: number; readonly bytes: number } {
    return { at: this.#cluster.scheduler.now, bytes: this.#cluster.network.bottleneckBytes };
  }
}
