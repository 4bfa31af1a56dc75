/**
 * Batches sets or deletes into one request of separate commits: those of one event-loop tick, and those that wait for the
 * same key. Each gets its own versionstamp, but together they cost one request and one log entry.
 */
import { hexOf } from '../../base/byte-arrays.ts';
import { grpcCodes } from '../../base/error-codes.ts';
import { isError } from '../../base/realms.ts';
import { formatVersionstamp, mutationTraits, versionstampsUpTo } from '../../api/model/index.ts';
import type { Mutation, Refusal } from '../../api/model/index.ts';
import { isRefusedForBody } from '../core/call-failures.ts';
import type { AtomicOutcome } from '../core/codec/kv-codec.ts';
import { isUnavailable, KvorumCallError, notApplied } from '../core/errors.ts';
import { Commit, type CommitCalls } from '../order/commit.ts';
import type { Ticket } from '../order/ticket.ts';
import type { Deadline } from './deadline.ts';

/** Limits per batch, well below the server's limits for one write. */
const commitsMax = 256;
const keyBytesMax = 64 * 1024;
const tickBytesMax = 64 * 1024;
/** Higher, because without chains a key gets only one batch in each round trip. */
const waitingBytesMax = 512 * 1024;
/** With these, a node refuses the whole batch for one key or value. */
const mutationRefusals = ['PERMISSION_DENIED', 'INVALID_REQUEST'];

/** For each commit, its versionstamp or its error. */
type Results = readonly (string | Error)[];

type BatchedWrite = { readonly versionstamps: Promise<Results>; readonly position: number };

type Batch = {
  readonly commit: Commit;
  readonly deadline: Deadline;
  readonly kind: Mutation['kind'];
  readonly mutations: Mutation[];
  bytesLeft: number;
  keyBytes: number;
  readonly versionstamps: Promise<Results>;
  readonly settle: (versionstamps: Promise<Results>) => void;
};

/** See the class `Calls`. */
type BatchCalls = CommitCalls & {
  deadlineOf(options: object): Deadline;
  whenDue<T>(
    ticket: Ticket,
    deadline: Deadline,
    work: () => Promise<T>,
    isProgress: (result: T) => boolean,
  ): Promise<T>;
};

export class WriteBatcher {
  readonly #calls: BatchCalls;
  readonly #defer: ((task: () => void) => void) | undefined;
  readonly #unsent = new Map<Ticket, Batch>();
  /** The batch of this tick, which waits for no other call. */
  #open: Batch | undefined;
  /** The batches that gather writes until their predecessors are over, or another commit is made. */
  readonly #gathering = new Set<Commit>();

  /** `defer` runs a task when the calls of this tick have been made. Without it, only writes that wait are batched. */
  constructor(calls: BatchCalls, defer?: (task: () => void) => void) {
    this.#calls = calls;
    this.#defer = defer;
  }

  /** Returns undefined if the mutation must be committed on its own. With `onlyWaiting`, it joins no batch of other keys. */
  add(mutation: Mutation, onlyWaiting: boolean): BatchedWrite | undefined {
    if (!mutationTraits[mutation.kind].isSeparable) return undefined;
    const { key } = mutation;
    const bytes = key.length + ('value' in mutation ? mutation.value.bytes.length : 0);
    const { order } = this.#calls;
    const last = order.lines.lastOn(key);
    let batch = last ? this.#unsent.get(last) : this.#open;
    if (onlyWaiting && batch === this.#open) batch = undefined;
    if (!last && (onlyWaiting || !this.#defer || bytes > tickBytesMax)) return undefined;
    // A batch has one timeout, of which a write that joins must have most.
    const isOld = last && batch && batch.deadline.leftMs < 0.75 * batch.deadline.timeoutMs;
    const isNew = !batch || isOld || !fits(batch, mutation, bytes);
    if (!batch || isNew)
      batch = last ? this.#begin(mutation, waitingBytesMax) : this.#beginTick(mutation);
    order.lines.addWrite(batch.commit.ticket, key, 'write');
    batch.bytesLeft -= bytes;
    batch.keyBytes += key.length;
    const position = batch.mutations.push(mutation) - 1;
    if (last && isNew) this.#gather(batch, last);
    return { versionstamps: batch.versionstamps, position };
  }

  /** Lets every batch go, so that the next commit can follow at once. */
  flush(): void {
    this.#sendOpen();
    if (this.#gathering.size > 0) for (const commit of this.#gathering) this.#release(commit);
  }

  #sendOpen(): void {
    const batch = this.#open;
    if (batch === undefined) return;
    this.#open = undefined;
    const { commit, deadline } = batch;
    commit.release();
    batch.settle(this.#calls.whenDue(commit.ticket, deadline, () => this.#send(batch), hasSuccess));
  }

  #beginTick(first: Mutation): Batch {
    this.#sendOpen();
    this.#defer?.(() => this.#sendOpen());
    return (this.#open = this.#begin(first, tickBytesMax));
  }

  #begin({ kind }: Mutation, bytesLeft: number): Batch {
    let settle!: Batch['settle'];
    const versionstamps = new Promise<Results>((resolve) => {
      settle = resolve;
    });
    const [commit, deadline] = [new Commit(this.#calls, 'gathering'), this.#calls.deadlineOf({})];
    const batch = {
      commit,
      deadline,
      kind,
      mutations: [],
      bytesLeft,
      keyBytes: 0,
      versionstamps,
      settle,
    };
    this.#unsent.set(commit.ticket, batch);
    return batch;
  }

  #gather(batch: Batch, last: Ticket): void {
    const { commit, deadline } = batch;
    const before = this.#unsent.get(last);
    if (before) this.#release(before.commit);
    this.#gathering.add(commit);
    const send = async (): Promise<Results> => {
      // The callers of the batch before this one may write the key again.
      if (this.#defer) await new Promise<void>(this.#defer);
      this.#release(commit);
      return await this.#send(batch);
    };
    const sent = this.#calls.whenDue(commit.ticket, deadline, send, hasSuccess);
    sent.catch(() => this.#forget(commit));
    batch.settle(sent);
  }

  #release(commit: Commit): void {
    if (this.#gathering.delete(commit)) commit.release();
  }

  #forget(commit: Commit): void {
    this.#unsent.delete(commit.ticket);
    this.#gathering.delete(commit);
  }

  #send({ commit, mutations, deadline }: Batch): Promise<Results> {
    this.#forget(commit);
    return this.#sendParts(commit, mutations, deadline);
  }

  /** Takes several requests if a node postpones the rest of the batch or refuses a write. */
  async #sendParts(
    commit: Commit,
    mutations: readonly Mutation[],
    first: Deadline,
    countMax = commitsMax,
  ): Promise<Results> {
    const calls = this.#calls;
    let results: Results = [];
    for (let deadline = first; results.length < mutations.length; deadline = calls.deadlineOf({})) {
      const rest = mutations.slice(results.length);
      const part = rest.slice(0, countMax);
      if (deadline !== first || part.length < rest.length) commit.split();
      const write = { checks: [], mutations: part, areSeparate: part.length > 1, isPartial: true };
      try {
        results = results.concat(resultsOf(part.length, await commit.send(write, deadline)));
      } catch (error) {
        const failure = isError(error) ? error : new Error(String(error));
        const code = error instanceof KvorumCallError ? error.code : '';
        const isRefused = isRefusedForBody(error) && error.outcome === 'not-applied';
        if (part.length > 1 && (isRefused || mutationRefusals.includes(code)))
          results = results.concat(await this.#sendApart(commit, part, code, failure));
        else results = results.concat((isUnavailable(error) ? rest : part).map(() => failure));
      }
    }
    return results;
  }

  /** Finds the refused writes. Each key gets a request of its own, and the values of one key go one by one. */
  async #sendApart(
    commit: Commit,
    part: readonly Mutation[],
    code: string,
    failure: Error,
  ): Promise<Results> {
    const calls = this.#calls;
    const names = part.map(({ key }) => hexOf(key));
    const keys = [...new Set(names)];
    if (keys.length === 1 && code === 'PERMISSION_DENIED') return part.map(() => failure);
    commit.split();
    await calls.order.run(commit.ticket, calls.deadlineOf({}), () => Promise.resolve());
    const sending = keys.map(async (key) => {
      const own = part.filter((_, at) => names[at] === key);
      return [
        ...(await this.#sendParts(
          commit,
          own,
          calls.deadlineOf({}),
          keys.length > 1 ? commitsMax : 1,
        )),
      ];
    });
    const results = await Promise.all(sending);
    return names.map((name) => results[keys.indexOf(name)]?.shift() ?? failure);
  }
}

function hasSuccess(results: Results): boolean {
  return results.some((result) => typeof result === 'string');
}

/** Leaves out the commits that the node postponed, because the batch changes too many index entries. */
function resultsOf(count: number, outcome: AtomicOutcome): Results {
  if (outcome.kind !== 'committed') throw new TypeError('Failed to set value');
  if (count === 1) return [formatVersionstamp(outcome.versionstamp)];
  const results: (string | Error)[] = [...versionstampsUpTo(outcome.versionstamp, count)];
  const { refusals = [] } = outcome;
  for (const refusal of refusals) results[refusal.position] = toError(refusal);
  const postponed = refusals.find(({ code }) => code === 'OVERLOADED')?.position ?? 0;
  return postponed > 0 ? results.slice(0, postponed) : results;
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
