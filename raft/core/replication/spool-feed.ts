/**
 * The leader's side of a peer's spool (S-30). The peer reports its spool in each heartbeat response, and the leader
 * responds with the committed entries that follow. A report counts toward no quorum.
 */
import { asLogIndex } from '../../../base/brand.ts';
import type { LogIndex, MonotonicMs, NodeId } from '../../../base/brand.ts';
import { entryBytes } from '../log.ts';
import type { SpoolNotice, SpoolReport } from '../message.ts';
import { send } from '../shared.ts';
import type { Shared } from '../shared.ts';
import { InflightWindow } from './inflight.ts';
import { LagTrend } from './lag-trend.ts';

/** A quarter of the transport's queue. */
const messagesMax = 1024;
/** The spool is behind once this share of the window has been in flight for a heartbeat interval. */
const behindShare = 3 / 4;

export class SpoolFeed {
  readonly trend = new LagTrend();
  readonly #inflight: InflightWindow;
  #report: SpoolReport | undefined;
  /** Responses to earlier rounds are outdated. */
  #round = 0;
  #sentIndex: LogIndex = asLogIndex(0);
  #isBehind = false;

  constructor(bytesMax: number) {
    this.#inflight = new InflightWindow({ messagesMax, bytesMax });
  }

  get report(): SpoolReport | undefined {
    return this.#report;
  }

  /** Returns undefined unless the peer has a spool that a log after `base` continues. */
  noticeFor(peer: NodeId, base: LogIndex): SpoolNotice | undefined {
    if (this.#report === undefined || this.#sentIndex < base) return undefined;
    const index = asLogIndex(Math.max(this.#report.last, base));
    return { peer, index, isBehind: this.#isBehind };
  }

  onReport(report: SpoolReport | undefined, round: number): void {
    if (round < this.#round) return;
    const isNewRequest = report?.requestId !== this.#report?.requestId;
    this.#round = round;
    this.#report = report;
    if (isNewRequest) this.#inflight.clear();
    if (report === undefined) return;
    this.#inflight.freeUpTo(report.last);
    if (isNewRequest || this.#sentIndex < report.last) this.#sentIndex = report.last;
  }

  /** The entries in flight may be lost, and the peer would discard all that follows them. */
  onUnreachable(): void {
    this.#inflight.clear();
    this.#sentIndex = this.#report?.last ?? this.#sentIndex;
  }

  /** The result of a transfer may arrive before the report that the replay has begun. */
  onSnapshotInstalled(index: LogIndex, base: LogIndex, round: number): void {
    if (this.#report === undefined && index < base) this.trend.onOverrun();
    if (this.#report === undefined || index < this.#report.after) return;
    this.#report = { ...this.#report, isReplaying: true };
    this.#round = round + 1;
  }

  /** Call it for each heartbeat response. */
  send(shared: Shared, peer: NodeId, now: MonotonicMs): void {
    const { config, deps, persistence } = shared;
    const { log, commitIndex } = persistence;
    if (this.#report === undefined) return;
    if (this.#sentIndex < log.base.index) {
      if (this.#isBehind) this.trend.onOverrun();
      this.#isBehind = false;
      return;
    }
    const { requestId, last } = this.#report;
    const inflight = this.#inflight;
    const lagBytesMax = Math.min(
      behindShare * config.inflightBytesMax,
      deps.spoolLagBytesMax?.() ?? Infinity,
    );
    this.#isBehind = inflight.isFull || inflight.bytes > lagBytesMax;
    this.trend.record(this.#isBehind ? commitIndex - last : 0, now);
    // An empty message shows the peer whether an earlier message was lost.
    if (last < this.#sentIndex && (inflight.isFull || this.#sentIndex >= commitIndex))
      send(shared, peer, { kind: 'spool', requestId, after: this.#sentIndex, entries: [] });
    while (this.#sentIndex < commitIndex && !inflight.isFull) {
      const after = this.#sentIndex;
      const entries = log.slice({
        start: asLogIndex(after + 1),
        end: asLogIndex(commitIndex + 1),
        bytesMax: config.appendBytesMax,
      });
      send(shared, peer, { kind: 'spool', requestId, after, entries });
      this.#sentIndex = asLogIndex(after + entries.length);
      const bytes = entries.reduce((sum, entry) => sum + entryBytes(entry), 0);
      inflight.add(this.#sentIndex, bytes);
    }
  }
}
