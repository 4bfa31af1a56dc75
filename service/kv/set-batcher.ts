/**
 * Batches plain sets that arrive at about the same time into one log entry, each as a separate commit (see
 * docs/internals/decisions.md). An entry costs every node more than the set in it, and a replication round far more.
 *
 *   idle   the first set of an event loop turn is sent at once, so a lone set never waits; the rest go at the turn's end
 *   busy   while many sets are in flight, new ones wait a few milliseconds for them, as in Nagle's algorithm (RFC 896)
 *
 * The writes of a backend or a user keep their order. The sets of a batch share one outcome, except for those that an
 * index refuses.
 */
import { fingerprintOf } from '../../base/byte-arrays.ts';
import type { Clock, Timer } from '../../base/clock.ts';
import { partyKeyOf, type FairShare } from '../../base/fair-share.ts';
import { invariant } from '../../base/invariant.ts';
import type { AtomicCommand, ClientCommand, CommandResult } from '../../storage/index.ts';
import {
  logIndexOfVersionstamp,
  versionstampAt,
  versionstampWithin,
} from '../../api/model/index.ts';
import type { Mutation } from '../../api/model/index.ts';
import type { Gateway, RequestContext } from '../ports/gateway.ts';

/** The limits of one batch, which is applied, and responded to, without a pause. */
const setsMax = 128;
const bytesMax = 64 * 1024;
/** The node is busy from this many batched sets in flight. */
const busySetsMin = 8;
/** How long a set waits for earlier ones. A round that takes longer is not limited by CPU. */
const holdMsMax = 4;
/** A batch times out at its earliest deadline, so its deadlines must be close. */
const deadlineSpreadMsMax = 20;
const idleBatchersMax = 1024;

type Caller = {
  readonly resolve: (result: CommandResult) => void;
  readonly reject: (error: unknown) => void;
};

type Batch = {
  readonly database: number;
  /** Those of the first set. */
  readonly context: RequestContext;
  readonly mutations: Mutation[];
  readonly callers: Caller[];
  /** Key fingerprints. A collision only moves a set to the next batch. */
  readonly keys: Set<number>;
  bytes: number;
};

type SetBatcherDeps = {
  readonly clock: Clock;
  /** Proposes a command as one entry. */
  readonly write: Gateway['write'];
  /** Counts the batched sets without a result. */
  readonly inFlight: FairShare;
};

/** A batcher for each backend and each user, so that one's sets neither split nor hold back another's. */
export class SetBatchers {
  readonly #deps: SetBatcherDeps;
  readonly #batchers = new Map<number | string, SetBatcher>();
  #pruneAtSize = idleBatchersMax;

  constructor(deps: SetBatcherDeps) {
    this.#deps = deps;
  }

  of(database: number, user: string | undefined): SetBatcher {
    const party = partyKeyOf(database, user);
    const known = this.#batchers.get(party);
    if (known !== undefined) return known;
    if (this.#batchers.size >= this.#pruneAtSize) {
      for (const [other, { waitingCount }] of this.#batchers) {
        if (waitingCount === 0) this.#batchers.delete(other);
      }
      this.#pruneAtSize = this.#batchers.size + idleBatchersMax;
    }
    const batcher = new SetBatcher(this.#deps);
    this.#batchers.set(party, batcher);
    return batcher;
  }

  flush(): void {
    for (const batcher of this.#batchers.values()) batcher.flush();
  }
}

export class SetBatcher {
  readonly #inFlight: FairShare;
  readonly #clock: Clock;
  readonly #write: Gateway['write'];
  /** The batch will be sent at the end of this turn. */
  #isDue = false;
  /** Otherwise it is sent when this timer fires, at the latest. */
  #holdTimer: Timer | undefined;
  #inFlightCount = 0;
  #batch: Batch | undefined;

  constructor(deps: SetBatcherDeps) {
    this.#inFlight = deps.inFlight;
    this.#clock = deps.clock;
    this.#write = deps.write;
  }

  /** The number of batched sets without a result, including the open batch. */
  get waitingCount(): number {
    return this.#inFlightCount + (this.#batch?.callers.length ?? 0);
  }

  /** See `Gateway.write`. */
  write(command: ClientCommand, context: RequestContext): Promise<CommandResult> {
    const set = command.kind === 'atomic' ? findPlainSet(command) : undefined;
    if (command.kind !== 'atomic' || set === undefined) {
      this.flush();
      return this.#write(command, context);
    }
    if (!this.#isDue && this.#inFlightCount < busySetsMin) {
      // Scheduled before the write, so that the batch reaches the Raft node before the turn that this write triggers.
      this.#makeDue();
      return this.#write(command, context);
    }
    if (!this.#isDue) this.#holdTimer ??= this.#clock.after(holdMsMax, this.#onDue);
    return new Promise((resolve, reject) => {
      this.#addToBatch(set, { database: command.database, context }).callers.push({
        resolve,
        reject,
      });
    });
  }

  /** Sends the open batch now. */
  flush(): void {
    if (this.#batch === undefined) return;
    const { database, context, mutations, callers } = this.#batch;
    this.#batch = undefined;
    const areSeparate = mutations.length > 1 || undefined;
    this.#inFlightCount += callers.length;
    this.#write(
      { kind: 'atomic', database, checks: [], mutations, areSeparate, isPartial: areSeparate },
      context,
    ).then(
      (result) => {
        this.#onSettled(database, callers.length, context.user);
        resolveAll(callers, result);
      },
      (error: unknown) => {
        this.#onSettled(database, callers.length, context.user);
        for (const { reject } of callers) reject(error);
      },
    );
  }

  #onSettled(database: number, count: number, user: string | undefined): void {
    this.#inFlight.add(database, -count, user);
    this.#inFlightCount -= count;
    const isHeld = this.#holdTimer !== undefined && !this.#isDue;
    if (isHeld && this.#inFlightCount < busySetsMin) this.#makeDue();
  }

  #makeDue(): void {
    this.#holdTimer?.cancel();
    this.#isDue = true;
    this.#clock.soon(this.#onDue);
  }

  readonly #onDue = (): void => {
    this.#isDue = false;
    this.#holdTimer = undefined;
    this.flush();
  };

  #addToBatch(set: PlainSet, { database, context }: Pick<Batch, 'database' | 'context'>): Batch {
    const key = fingerprintOf(set.key);
    const bytes = set.key.length + set.value.bytes.length;
    const open = this.#batch;
    const fits =
      open?.database === database &&
      open.mutations.length < setsMax &&
      open.bytes + bytes <= bytesMax &&
      canShare(open.context, context) &&
      !open.keys.has(key);
    if (!fits) this.flush();
    this.#batch ??= { database, context, mutations: [], callers: [], keys: new Set(), bytes: 0 };
    this.#batch.mutations.push(set);
    this.#batch.keys.add(key);
    this.#batch.bytes += bytes;
    this.#inFlight.add(database, 1, context.user);
    return this.#batch;
  }
}

type PlainSet = Extract<Mutation, { readonly kind: 'set' | 'setVersionstampedKey' }>;

/** Excludes deletes: a cluster with full disks accepts them, but would reject them in a batch with sets. */
function findPlainSet(command: AtomicCommand): PlainSet | undefined {
  const { checks, mutations } = command;
  const [only] = mutations;
  if (mutations.length !== 1 || only?.kind !== 'set' || only.expiry !== undefined) return undefined;
  const isPlain =
    checks.length === 0 &&
    command.session === undefined &&
    command.idempotency === undefined &&
    command.importedIndex === undefined &&
    command.enqueues === undefined &&
    command.acknowledgements === undefined &&
    command.returnsValues === undefined;
  return isPlain ? only : undefined;
}

/** No caller may wait past its own deadline. */
function canShare(first: RequestContext, later: RequestContext): boolean {
  const spreadMs = later.deadline - first.deadline;
  return later.holdMs === first.holdMs && spreadMs >= 0 && spreadMs <= deadlineSpreadMsMax;
}

/** Resolves each caller with its own versionstamp. `result` has that of the last set. */
function resolveAll(callers: readonly Caller[], result: CommandResult): void {
  const index =
    result.kind === 'committed' ? logIndexOfVersionstamp(result.versionstamp) : undefined;
  invariant(
    result.kind !== 'committed' || index !== undefined,
    'a committed versionstamp has no log index',
  );
  const refusals = result.kind === 'committed' ? result.refusals : undefined;
  // A promise keeps its first result.
  for (const { position, ...refusal } of refusals ?? [])
    callers[position]?.resolve({ kind: 'rejected', ...refusal });
  callers.forEach(({ resolve }, position) => {
    if (index === undefined) resolve(result);
    else if (position === callers.length - 1)
      resolve({ kind: 'committed', versionstamp: versionstampAt(index) });
    else resolve({ kind: 'committed', versionstamp: versionstampWithin(index, position + 1) });
  });
}
