/**
 * Batches sets or deletes into one request of separate commits: those of one event-loop tick, and those that wait for the
 * same key. Each gets its own versionstamp, but together they cost one request and one log entry.
 */
import { fingerprintOf } from '../../base/byte-arrays.ts';
import type { Clock } from '../../base/clock.ts';
import { grpcCodes } from '../../base/error-codes.ts';
import { isError } from '../../base/realms.ts';
import { formatVersionstamp, versionstampsUpTo } from '../../api/model/index.ts';
import type { Mutation, Refusal } from '../../api/model/index.ts';
import type { AtomicOutcome, AtomicWrite } from '../core/codec/kv-codec.ts';
import { isUnavailable, KvorumCallError, notApplied } from '../core/errors.ts';
import type { CallOptions } from '../core/router.ts';
import type { CallOrder } from '../order/call-order.ts';
import type { Turn } from '../order/turn.ts';

/** Limits per batch, well below the server's limits for one write. */
const commitsMax = 256;
const keyBytesMax = 64 * 1024;
const tickBytesMax = 64 * 1024;
/** Higher, because the next batch of the key waits for a round trip. */
const waitingBytesMax = 512 * 1024;
/** How long a refusal of repeated keys and expiries is remembered. */
const olderClusterMs = 60_000;

/** For each commit, its versionstamp or its error. */
type Results = readonly (string | Error)[];

type BatchedWrite = { readonly versionstamps: Promise<Results>; readonly position: number };

type Batch = {
  readonly turn: Turn;
  readonly kind: Mutation['kind'];
  readonly mutations: Mutation[];
  bytesLeft: number;
  keyBytes: number;
  readonly versionstamps: Promise<Results>;
  readonly settle: (versionstamps: Promise<Results>) => void;
};

/** See the class `Calls`. */
type Calls = {
  readonly order: CallOrder;
  readonly clock: Clock;
  inTurn<T>(turn: Turn, options: CallOptions, work: (leftMs: number) => Promise<T>): Promise<T>;
  send(
    write: AtomicWrite,
    options: CallOptions,
    turn: Turn,
    timeoutMs: number,
  ): Promise<AtomicOutcome>;
  timeoutOf(options: CallOptions): number;
};

export class WriteBatcher {
  readonly #calls: Calls;
  readonly #defer: ((task: () => void) => void) | undefined;
  readonly #unsent = new Map<Turn, Batch>();
  /** The batch of this tick, which waits for no other call. */
  #open: Batch | undefined;
  #isOlderUntil = -Infinity;

  /** `defer` runs a task when the calls of this tick have been made. Without it, only writes that wait are batched. */
  constructor(calls: Calls, defer?: (task: () => void) => void) {
    this.#calls = calls;
    this.#defer = defer;
  }

  /** Returns undefined if the mutation must be committed on its own. With `onlyWaiting`, it joins no batch of other keys. */
  add(mutation: Mutation, onlyWaiting: boolean): BatchedWrite | undefined {
    if (mutation.kind !== 'set' && mutation.kind !== 'delete') return undefined;
    const { key } = mutation;
    const bytes = key.length + (mutation.kind === 'set' ? mutation.value.bytes.length : 0);
    const { order, clock } = this.#calls;
    const last = order.lines.lastOn(key);
    let batch = last ? this.#unsent.get(last) : this.#open;
    if (onlyWaiting && batch === this.#open) batch = undefined;
    if (!last && (onlyWaiting || !this.#defer || bytes > tickBytesMax || expires(mutation)))
      return undefined;
    // A batch has one timeout, of which a write that joins must have most.
    const isOld =
      last !== undefined &&
      last.isWaiting &&
      clock.monotonic() - last.calledAt > this.#calls.timeoutOf({}) / 4;
    const isNew = !batch || isOld || !fits(batch, mutation, bytes);
    if (!batch || isNew)
      batch = last ? this.#begin(mutation, waitingBytesMax) : this.#beginTick(mutation);
    order.lines.addWrite(batch.turn, key);
    batch.bytesLeft -= bytes;
    batch.keyBytes += key.length;
    const position = batch.mutations.push(mutation) - 1;
    if (last && isNew) this.#sendInTurn(batch);
    return { versionstamps: batch.versionstamps, position };
  }

  /** Sends the batch of this tick now. */
  flush(): void {
    const batch = this.#open;
    this.#open = undefined;
    batch?.settle(this.#calls.inTurn(batch.turn, {}, (leftMs) => this.#send(batch, leftMs)));
  }

  #beginTick(first: Mutation): Batch {
    this.flush();
    this.#defer?.(() => this.flush());
    return (this.#open = this.#begin(first, tickBytesMax));
  }

  #begin({ kind }: Mutation, bytesLeft: number): Batch {
    let settle!: Batch['settle'];
    const versionstamps = new Promise<Results>((resolve) => {
      settle = resolve;
    });
    const turn = this.#calls.order.begin();
    const batch = { turn, kind, mutations: [], bytesLeft, keyBytes: 0, versionstamps, settle };
    this.#unsent.set(turn, batch);
    return batch;
  }

  #sendInTurn(batch: Batch): void {
    const sent = this.#calls.inTurn(batch.turn, {}, async (leftMs) => {
      // The callers of the batch before this one may write the key again.
      if (this.#defer) await new Promise<void>(this.#defer);
      return await this.#send(batch, leftMs);
    });
    sent.catch(() => this.#unsent.delete(batch.turn));
    batch.settle(sent);
  }

  /** Takes several requests if a node postpones the rest of the batch, or the cluster is older. */
  async #send({ turn, mutations }: Batch, leftMs: number): Promise<Results> {
    this.#unsent.delete(turn);
    const calls = this.#calls;
    let results: Results = [];
    for (
      let timeoutMs = leftMs;
      results.length < mutations.length;
      timeoutMs = calls.timeoutOf({})
    ) {
      const rest = mutations.slice(results.length);
      const isOlder =
        this.#isOlderUntil > -Infinity && calls.clock.monotonic() < this.#isOlderUntil;
      const part = isOlder ? rest.slice(0, countPlain(rest)) : rest;
      const write = { checks: [], mutations: part, areSeparate: part.length > 1, isPartial: true };
      try {
        results = results.concat(
          resultsOf(part.length, await calls.send(write, {}, turn, timeoutMs)),
        );
      } catch (error) {
        if (isRefusedForm(error) && countPlain(part) < part.length) {
          this.#isOlderUntil = calls.clock.monotonic() + olderClusterMs;
          continue;
        }
        const failure = isError(error) ? error : new Error(String(error));
        results = results.concat(part.map(() => failure));
        if (turn.fence === undefined && !isUnavailable(error)) continue;
        const unsent = turn.fence ? notApplied('DEADLINE_EXCEEDED', afterUnknown) : failure;
        results = results.concat(rest.slice(part.length).map(() => unsent));
      }
    }
    return results;
  }
}

const afterUnknown = 'an earlier write of its batch has an unknown outcome; this one was not sent';

/** Leaves out the commits that the node postponed, because the batch changes too many index entries. */
function resultsOf(count: number, outcome: AtomicOutcome): Results {
  if (outcome.kind !== 'committed') throw new TypeError('Failed to set value');
  // A single mutation, or an older node that applied the batch as one commit.
  if (outcome.areSeparate !== true)
    return Array.from({ length: count }, () => formatVersionstamp(outcome.versionstamp));
  const results: (string | Error)[] = [...versionstampsUpTo(outcome.versionstamp, count)];
  const { refusals = [] } = outcome;
  for (const refusal of refusals) results[refusal.position] = toError(refusal);
  const postponed = refusals.find(({ code }) => code === 'OVERLOADED')?.position ?? 0;
  return postponed > 0 ? results.slice(0, postponed) : results;
}

function isRefusedForm(error: unknown): boolean {
  return (
    error instanceof KvorumCallError && ['INVALID_REQUEST', 'UPGRADE_REQUIRED'].includes(error.code)
  );
}

/** Returns how many of the first mutations make a request below cluster version 5. */
function countPlain(mutations: readonly Mutation[]): number {
  const keys = new Set<number>();
  const end = mutations.findIndex(
    (mutation, at) => expires(mutation) || keys.add(fingerprintOf(mutation.key)).size === at,
  );
  return end === -1 ? mutations.length : Math.max(1, end);
}

function expires(mutation: Mutation): boolean {
  return mutation.kind === 'set' && mutation.expiry !== undefined;
}

/** Returns the error that the commit would have had outside a batch. */
function toError({ code, message }: Refusal): Error {
  if (code === 'OVERLOADED') return notApplied(code, message);
  if (code !== 'UNIQUE_VIOLATION' && code !== 'QUOTA_EXCEEDED') return new TypeError(message);
  const grpcCode =
    code === 'QUOTA_EXCEEDED' ? grpcCodes.RESOURCE_EXHAUSTED : grpcCodes.ALREADY_EXISTS;
  return new KvorumCallError(message, {
    code,
    grpcCode,
    outcome: 'not-applied',
    retryable: false,
    endpoint: '',
  });
}

/** Deletes are not mixed with sets, because a cluster with a full disk accepts only deletes. */
function fits(batch: Batch, { kind, key }: Mutation, bytes: number): boolean {
  const hasRoom = bytes <= batch.bytesLeft && batch.keyBytes + key.length <= keyBytesMax;
  return hasRoom && kind === batch.kind && batch.mutations.length < commitsMax;
}
