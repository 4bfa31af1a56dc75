/** Reads the depth and age of the queues for scrapes, with bounded work and a bounded number of results. A database is read again only if it has changed. */
import { asSlot, type Slot } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import { within } from '../../base/waits.ts';
import {
  ChangeCursor,
  decodeQueueKey,
  defaultDatabaseName,
  findSlotWithQueues,
  isHeldBack,
  readHeldMessages,
  readMessages,
  readSummaries,
  ViewEndedError,
} from '../../storage/index.ts';
import type { KvStateMachine, ReadView } from '../../storage/index.ts';

/** Scrapes within this time share one survey. */
const reuseMs = 10_000;
/** A scrape waits this long for a survey, then takes the previous one. */
const waitMsMax = 250;
/** Queues, and databases, that a survey reads. */
const readMax = 1000;
/** Queues that are reported by name. The others are reported as one. */
const namedMax = 100;
/** Not a valid name of a database or topic. */
const others = '(other)';

type QueueDepth = {
  readonly database: string;
  readonly topic: string;
  readonly messages: number;
  readonly deadLetters: number;
  /** How long the oldest message has been due; 0 if none is. A held message is not due. */
  readonly ageMs: number;
  /** Absent without held messages. `ageMs` counts from the oldest one's enqueue. */
  readonly held?: { readonly count: number; readonly ageMs: number } | undefined;
};

export type SurveyedQueues = {
  readonly depths: readonly QueueDepth[];
  /** There may be queues beyond those that were read. */
  readonly isTruncated: boolean;
};

/** A depth with the times from which its ages count. */
type Queue = Pick<QueueDepth, 'database' | 'topic' | 'messages' | 'deadLetters'> & {
  readonly dueAtMs: number;
  readonly held: { readonly count: number; readonly sinceMs: number } | undefined;
};

/** What a survey has found, by slot. `next` is the first slot with queues from the key on, or Infinity. */
type Found = { readonly queues: Map<number, readonly Queue[]>; readonly next: Map<number, number> };

type Deps = {
  readonly state: Pick<KvStateMachine, 'openView' | 'catalog' | 'holdOf'>;
  readonly clock: Clock;
  /** The state cannot be read: the node must stop. */
  readonly onFatal: (error: unknown) => void;
};

export class QueueSurvey {
  readonly #deps: Deps;
  readonly #cursor = new ChangeCursor();
  /** Undefined if the last survey failed. */
  #found: Found | undefined;
  #latest: SurveyedQueues | undefined;
  #reusedUntil = -Infinity;
  #running: Promise<void> | undefined;
  #isClosed = false;

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  /** Returns undefined until a survey has finished. */
  async latest(): Promise<SurveyedQueues | undefined> {
    const { clock } = this.#deps;
    if (clock.monotonic() >= this.#reusedUntil && !this.#isClosed) {
      this.#running ??= this.#refresh();
      await within(clock, waitMsMax, this.#running);
    }
    return this.#latest;
  }

  /** Resolves when no view is open. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#running;
  }

  async #refresh(): Promise<void> {
    try {
      this.#latest = await this.#survey();
    } catch (error) {
      if (!(error instanceof ViewEndedError)) this.#deps.onFatal(error);
    }
    this.#reusedUntil = this.#deps.clock.monotonic() + reuseMs;
    this.#running = undefined;
  }

  async #survey(): Promise<SurveyedQueues> {
    const { state, clock } = this.#deps;
    const { slots, usageChanges } = state.catalog;
    const changed = this.#cursor.take(usageChanges);
    const changedSlots = Array.from(changed ?? [], (database) => slots.of(database));
    const before = changed && this.#found;
    const found: Found = { queues: new Map(), next: new Map() };
    this.#found = undefined;
    const view = state.openView();
    const findFrom = async (from: number): Promise<number> => {
      const known = before?.next.get(from);
      const holds =
        known !== undefined && !changedSlots.some((each) => each >= from && each <= known);
      const next = holds ? known : ((await findSlotWithQueues(view, asSlot(from))) ?? Infinity);
      found.next.set(from, next);
      return next;
    };
    try {
      const all: Queue[] = [];
      let slot = await findFrom(0);
      for (let count = 0; slot < Infinity && count < readMax; count += 1) {
        const owner = slots.ownerOf(asSlot(slot));
        const isSame = changed?.has(owner) === false && state.catalog.isLive(owner);
        const known = isSame ? before?.queues.get(slot) : undefined;
        const queues = known ?? (await this.#readDatabase(view, asSlot(slot)));
        found.queues.set(slot, queues);
        all.push(...queues.slice(0, readMax - all.length));
        if (all.length >= readMax || this.#isClosed) break;
        slot = await findFrom(slot + 1);
      }
      this.#found = found;
      const depths = all.map((queue) => depthAt(clock.wall(), queue));
      return { depths: foldOthers(depths), isTruncated: slot < Infinity };
    } finally {
      view.close();
    }
  }

  async #readDatabase(view: ReadView, slot: Slot): Promise<Queue[]> {
    const { state } = this.#deps;
    const owner = state.catalog.slots.ownerOf(slot);
    const name = owner === 0 ? defaultDatabaseName : state.catalog.find(owner)?.name;
    // A database that was dropped or has moved keeps its records until they are cleared.
    if (name === undefined || !state.catalog.directory.serves(owner)) return [];
    const { items } = await readSummaries(
      view,
      { slot },
      { countMax: readMax, bytesMax: Infinity },
    );
    const hold = state.holdOf(slot);
    const queues: Queue[] = [];
    for (const { topic, summary } of items) {
      const { messages, deadLetters, held: count = 0 } = summary;
      const one = { countMax: 1, bytesMax: 1 };
      const [first] = messages === 0 ? [] : (await readMessages(view, { slot, topic }, one)).items;
      // A copy's restored messages wait on purpose, so their age must raise no alert.
      const isKept = first !== undefined && isHeldBack(first.key, hold);
      const dueAtMs =
        first === undefined || isKept ? Infinity : decodeQueueKey(first.key).deadlineMs;
      const [oldest] =
        count === 0 ? [] : (await readHeldMessages(view, { slot, topic }, one)).items;
      const held = oldest && {
        count,
        sinceMs: isKept ? Infinity : decodeQueueKey(oldest.key).deadlineMs,
      };
      queues.push({ database: name, topic, messages, deadLetters, dueAtMs, held });
    }
    return queues;
  }
}

function depthAt(nowMs: number, { dueAtMs, held, ...counts }: Queue): QueueDepth {
  return {
    ageMs: Math.max(0, nowMs - dueAtMs),
    held: held && { count: held.count, ageMs: Math.max(0, nowMs - held.sinceMs) },
    ...counts,
  };
}

function foldOthers(depths: readonly QueueDepth[]): readonly QueueDepth[] {
  if (depths.length <= namedMax) return depths;
  const folded = depths.slice(namedMax).reduce((all, one) => ({
    ...all,
    messages: all.messages + one.messages,
    deadLetters: all.deadLetters + one.deadLetters,
    ageMs: Math.max(all.ageMs, one.ageMs),
    held:
      all.held && one.held
        ? {
            count: all.held.count + one.held.count,
            ageMs: Math.max(all.held.ageMs, one.held.ageMs),
          }
        : (all.held ?? one.held),
  }));
  return [...depths.slice(0, namedMax), { ...folded, database: others, topic: others }];
}
