/** Reads the depth and age of the queues for scrapes, with bounded work and a bounded number of results. */
import type { Clock } from '../../base/clock.ts';
import {
  decodeQueueKey,
  defaultDatabaseName,
  findDatabaseWithQueues,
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

type Deps = {
  readonly state: Pick<KvStateMachine, 'openView' | 'catalog'>;
  readonly clock: Clock;
  /** The state cannot be read: the node must stop. */
  readonly onFatal: (error: unknown) => void;
};

export class QueueSurvey {
  readonly #deps: Deps;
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
      const running = (this.#running ??= this.#refresh());
      await new Promise<void>((resolve) => {
        const timer = clock.after(waitMsMax, resolve);
        void running.then(() => {
          timer.cancel();
          resolve();
        });
      });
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
    const view = this.#deps.state.openView();
    try {
      const depths: QueueDepth[] = [];
      let database = await findDatabaseWithQueues(view, 0);
      for (let count = 0; database !== undefined && count < readMax; count += 1) {
        depths.push(...(await this.#readDatabase(view, database, readMax - depths.length)));
        if (depths.length >= readMax || this.#isClosed) break;
        database = await findDatabaseWithQueues(view, database + 1);
      }
      return { depths: foldOthers(depths), isTruncated: database !== undefined };
    } finally {
      view.close();
    }
  }

  async #readDatabase(view: ReadView, database: number, countMax: number): Promise<QueueDepth[]> {
    const { state, clock } = this.#deps;
    const owner = state.catalog.slots.ownerOf(database);
    const name = owner === 0 ? defaultDatabaseName : state.catalog.find(owner)?.name;
    // A database that was dropped or has moved keeps its records until they are cleared.
    if (name === undefined || !state.catalog.directory.serves(owner)) return [];
    const { items } = await readSummaries(view, { database }, { countMax, bytesMax: Infinity });
    const depths: QueueDepth[] = [];
    for (const { topic, summary } of items) {
      const { messages, deadLetters, held: count = 0 } = summary;
      const one = { countMax: 1, bytesMax: 1 };
      const [first] =
        messages === 0 ? [] : (await readMessages(view, { database, topic }, one)).items;
      const dueAtMs = first === undefined ? Infinity : decodeQueueKey(first.key).deadlineMs;
      const ageMs = Math.max(0, clock.wall() - dueAtMs);
      const [oldest] =
        count === 0 ? [] : (await readHeldMessages(view, { database, topic }, one)).items;
      const held = oldest && {
        count,
        ageMs: Math.max(0, clock.wall() - decodeQueueKey(oldest.key).deadlineMs),
      };
      depths.push({ database: name, topic, messages, deadLetters, ageMs, held });
    }
    return depths;
  }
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
