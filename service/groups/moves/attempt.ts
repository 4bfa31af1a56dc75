/** One attempt at a move, as its present sender sees it: the calls to the target, and the form of the records there. */
import { GroupConflictError, GroupUnavailableError } from '../../../api/index.ts';
import type { Term } from '../../../base/brand.ts';
import { KvorumError } from '../../../base/errors.ts';
import {
  keyInSlot,
  keyInSpace,
  recordsInSlot,
  recordsInSpace,
  type ChangedKeys,
  type DatabaseRecords,
  type groupWire as wire,
  type ResultSpace,
  type SlotChange,
  type Writes,
} from '../../../storage/index.ts';
import type { GroupContext } from '../context.ts';
import type { GroupLinks } from '../links.ts';

/** A batch exceeds this by less than its last record, and must fit in a log entry. */
export const batchBytesMax = 256 * 1024;

/** The timeout of one call. */
export const stepMsMax = 30_000;
const retryMs = 250;

export const outrun = 'the database changes faster than the target takes it';

/** Ends a sender, but leaves the attempt to the next sender. */
export class MovePausedError extends GroupUnavailableError {}

const transientCodes: ReadonlySet<string> = new Set([
  'NO_LEADER',
  'GROUP_UNAVAILABLE',
  'OUTCOME_UNKNOWN',
  'OVERLOADED',
  'VIEW_ENDED',
]);

/** Returns true if the failure says nothing against the copy that the target has. */
export function isTransient(error: unknown): error is KvorumError {
  return error instanceof KvorumError && transientCodes.has(error.code);
}

type AttemptFacts = {
  readonly term: Term;
  readonly epoch: number;
  readonly target: number;
  readonly records: DatabaseRecords;
  readonly changed: ChangedKeys;
  readonly slots: SlotChange;
  /** What the target had when this sender began. Undefined if the attempt cannot be resumed. */
  readonly received: wire.Received | undefined;
};

export class Attempt {
  readonly facts: AttemptFacts;
  readonly results: ResultSpace;
  /** Why the last call failed, until a call succeeds. */
  outage: string | undefined;
  readonly #context: GroupContext;
  readonly #links: GroupLinks;
  readonly #startedAt: number;
  #repeatsCalls = true;

  constructor(context: GroupContext, links: GroupLinks, facts: AttemptFacts) {
    this.#context = context;
    this.#links = links;
    this.facts = facts;
    this.#startedAt = context.deps.clock.monotonic();
    this.results = context.deps.machine.catalog.slots.results.of(facts.records.database);
  }

  /** The target has batches of an earlier sender, whose changed keys are lost. */
  get isResumed(): boolean {
    return (this.facts.received?.batches ?? 0) > 0;
  }

  /** A sender holds a worker, so it waits for a silent target only as long as it has worked. */
  async call(request: wire.IGroupRequest): Promise<wire.GroupResponse> {
    const context = this.#context;
    const { clock } = context.deps;
    const giveUpAt = context.deadlineIn(Math.max(stepMsMax, clock.monotonic() - this.#startedAt));
    for (;;) {
      this.#requireCurrent();
      try {
        const deadline = context.deadlineIn(stepMsMax);
        const response = await this.#links.call(this.facts.target, request, deadline);
        this.outage = undefined;
        return response;
      } catch (error) {
        if (!isTransient(error) || !this.#repeatsCalls || clock.monotonic() >= giveUpAt)
          throw error;
        this.outage = error.message;
        await context.pause(retryMs);
      }
    }
  }

  stopRepeating(): void {
    this.#repeatsCalls = false;
  }

  forTarget(writes: Writes): Writes {
    const { records, slots } = this.facts;
    return recordsInSpace(recordsInSlot(writes, slots), {
      to: records.database,
      doubtfulBefore: this.results.doubtfulBefore,
    });
  }

  keyOnTarget(key: string): string {
    return keyInSpace(keyInSlot(key, this.facts.slots), this.facts.records.database);
  }

  keyOnSource(key: string): string {
    const { slots, records } = this.facts;
    return keyInSpace(keyInSlot(key, { from: slots.to, to: slots.from }), records.space);
  }

  #requireCurrent(): void {
    const { term, epoch, records, changed } = this.facts;
    this.#context.requireTerm(term);
    if (changed.hasOverflowed) throw new MovePausedError(this.outage ?? outrun);
    const location = this.#context.directory.locationOf(records.database);
    const isLive = this.#context.deps.machine.catalog.isLive(records.database);
    if (location.epoch !== epoch || location.isCancelled || !isLive)
      throw new GroupConflictError('the move was cancelled');
  }
}
