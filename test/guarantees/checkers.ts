/** Each guarantee, written once: a pure function from what one client saw on one route to the breaches. */
import type { Guarantee } from './matrix.ts';
import type { Observation, Operation } from './program/protocol.ts';

/** The manual's table may allow these. */
export const excusable = [
  'is not offered',
  'waits for the node',
  'may be applied twice',
  'may have an unknown outcome',
  'may break off',
  'may be delivered again',
  'may get a resync',
] as const;

export type Breach = {
  readonly kind:
    | (typeof excusable)[number]
    | 'fails'
    | 'hangs'
    | 'is lost'
    | 'is stale'
    | 'is wrong'
    | 'is out of order'
    | 'has a gap'
    | 'loses an attempt';
  readonly detail: string;
};

export type Period = { readonly fromMs: number; readonly toMs: number };

export type History = {
  readonly observations: readonly Observation[];
  /** The write of each value of the register, from 0. */
  readonly register: readonly Period[];
  readonly hasFeed: boolean;
  /** Server-sent events resume a watch with the current state, even if the client has seen it. */
  readonly repeatsStates: boolean;
  /** While the victims were down. A move has none. */
  readonly outage?: Period | undefined;
  readonly recoveredMs: number;
  /** How often each sum was applied, by its number. */
  readonly applied: ReadonlyMap<number, number>;
  readonly appliedOfUser: ReadonlyMap<number, number>;
  /** What the transactions stored, by number. */
  readonly tickets: readonly { readonly number: number; readonly call: number }[];
  /** The attempts of the job that a second consumer got. */
  readonly redeliveries: readonly number[];
  /** How often a second consumer got the ordered job. */
  readonly orderedRedeliveries: number;
  /** The ordered jobs that each request for several returned, after the event. */
  readonly batches: readonly (readonly unknown[])[];
  readonly isUploadIntact: boolean;
};

export const checkers: Record<Guarantee, (history: History) => Iterable<Breach>> = {
  /** A write is applied once, and does not fail. */
  *write(history) {
    yield* appliesOnce(history, 'sum', history.applied);
  },

  /** A unique index refuses a duplicate by name, and only among the entries that it covers. */
  *duplicate(history) {
    yield* finishes(history, 'duplicate');
  },

  /** A strong read is fresh. */
  *read(history) {
    yield* keepsGoing(history, 'get');
    for (const read of select(history, 'get')) yield* isFresh(history, read);
  },

  /** Calls on one key take effect in their order, although none is awaited. */
  *sequence(history) {
    yield* keepsGoing(history, 'saves');
    if (select(history, 'saves').some(({ value }) => value === false))
      yield { kind: 'is out of order', detail: 'saves: the get has not the last set' };
  },

  /** Commits that are in flight together take effect once, and in their order. */
  *chain(history) {
    yield* keepsGoing(history, 'posts');
    if (select(history, 'posts').some(({ value }) => value === false))
      yield {
        kind: 'is out of order',
        detail: 'posts: the log has not the commits as they were made',
      };
  },

  /** A transaction is serializable, takes effect once, and does not fail. */
  *transaction(history) {
    yield* keepsGoing(history, 'ticket');
    const { tickets } = history;
    for (const [at, { number, call }] of tickets.entries()) {
      const [detail, last] = [`call ${call} has ticket ${number}`, tickets[at - 1]?.number ?? 0];
      if (number !== last + 1) yield { kind: 'is wrong', detail: `${detail}, after ${last}` };
      if (tickets.findIndex((each) => each.call === call) < at)
        yield { kind: 'may be applied twice', detail };
    }
    const stored = new Set<unknown>(tickets.map(({ number }) => number));
    for (const { value, error } of select(history, 'ticket')) {
      if (error === undefined && !stored.delete(value))
        yield { kind: 'is lost', detail: `ticket ${value} is missing, or was drawn again` };
    }
  },

  /** A read-only transaction reads one snapshot, and does not fail. */
  *report(history) {
    yield* keepsGoing(history, 'report');
    if (select(history, 'report').some(({ value }) => value === false))
      yield { kind: 'is wrong', detail: 'report: the reads are of two states' };
  },

  /** A slow transaction commits beside a quick rival. */
  *turn(history) {
    yield* finishes(history, 'turn');
  },

  /** A callback that changes its own reads is stopped. */
  *mistake(history) {
    yield* finishes(history, 'mistake');
  },

  /** A client that is created during the event connects by itself, and knows its state. */
  *'late start'(history) {
    yield* finishes(history, 'late get');
  },

  /** A job keeps its claim. */
  *job(history) {
    yield* finishes(history, 'receive');
    yield* finishes(history, 'settle');
    yield* keepsOrder(history);
    yield* succeeds(history, 'peek');
    if (select(history, 'peek').some(({ value }) => value === false))
      yield { kind: 'may be delivered again', detail: 'peek: the job is not shown as running' };
    const [received] = select(history, 'receive');
    for (const attempt of history.redeliveries) {
      const kind = attempt === received?.value ? 'may be delivered again' : 'loses an attempt';
      yield { kind, detail: `a second consumer got attempt ${attempt}` };
    }
  },

  /** An ordered job keeps its lease under any leader. */
  *'ordered job'(history) {
    yield* finishes(history, 'receive ordered');
    yield* finishes(history, 'settle ordered');
    if (history.orderedRedeliveries > 0)
      yield { kind: 'may be delivered again', detail: 'a second consumer got the job' };
  },

  /** A stream resumes, or says why not. */
  *stream(history) {
    yield* resumes(history, 'watch');
    if (history.hasFeed) yield* resumes(history, 'feed');
  },

  /** A transfer that progresses finishes. */
  *transfer(history) {
    yield* finishes(history, 'upload');
    yield* finishes(history, 'download');
    yield* finishes(history, 'large watch');
    if (select(history, 'upload').some(({ error }) => !error) && !history.isUploadIntact)
      yield { kind: 'is lost', detail: 'upload: the stored content differs' };
  },

  /** A signed token opens its prefixes, and nothing else. */
  *'signed token'(history) {
    yield* finishes(history, 'rights');
  },

  /** Writes and watches outlast their tokens. */
  *renewal(history) {
    yield* appliesOnce(history, 'user sum', history.appliedOfUser);
    yield* resumes(history, 'user watch');
  },

  /** Each page of a live list is one snapshot, newer than the page before. */
  *'live list'(history) {
    yield* resumes(history, 'page');
  },
};

/** True if, within the period, a call began and succeeded, or a stream delivered a write that began. */
export function advances(
  history: Pick<History, 'observations' | 'register'>,
  operation: Operation,
  { fromMs, toMs }: Period,
): boolean {
  return select(history, operation).some(({ beginMs, endMs, value, error }) => {
    const causedMs = isStream(operation)
      ? (history.register[Number(value)]?.fromMs ?? -1)
      : beginMs;
    return error === undefined && causedMs > fromMs && endMs <= toMs;
  });
}

/** True for a stream that has failed, and so cannot advance. */
export function hasEnded(history: Pick<History, 'observations'>, operation: Operation): boolean {
  return isStream(operation) && select(history, operation).at(-1)?.error !== undefined;
}

function isStream(operation: Operation): boolean {
  return ['watch', 'feed', 'user watch', 'page'].includes(operation);
}

function select({ observations }: Pick<History, 'observations'>, wanted: Operation): Observation[] {
  return observations.filter(({ operation }) => operation === wanted);
}

function kindOf(error: string): Breach['kind'] {
  if (/outcome.*unknown/i.test(error)) return 'may have an unknown outcome';
  return error.includes('failed to read response body') ? 'may break off' : 'fails';
}

function* succeeds(history: History, operation: Operation): Iterable<Breach> {
  for (const { error } of select(history, operation)) {
    if (error === undefined) continue;
    yield { kind: kindOf(error), detail: `${operation}: ${error}` };
  }
}

function* keepsGoing(history: History, operation: Operation): Iterable<Breach> {
  yield* succeeds(history, operation);
  if (!advances(history, operation, { fromMs: history.recoveredMs, toMs: Infinity }))
    yield { kind: 'hangs', detail: `${operation}: no progress after the event` };
  else if (history.outage && !advances(history, operation, history.outage))
    yield { kind: 'waits for the node', detail: `${operation}: no progress during the outage` };
}

function* appliesOnce(
  history: History,
  operation: Operation,
  applied: History['applied'],
): Iterable<Breach> {
  yield* keepsGoing(history, operation);
  for (const [number, { error }] of select(history, operation).entries()) {
    const count = applied.get(number) ?? 0;
    const detail = `${operation} ${number} was applied ${count} times`;
    if (count > 1) yield { kind: 'may be applied twice', detail };
    if (count === 0 && error === undefined) yield { kind: 'is lost', detail };
  }
}

function* resumes(history: History, operation: Operation): Iterable<Breach> {
  yield* keepsGoing(history, operation);
  let last: Observation['value'];
  for (const { value } of select(history, operation)) {
    const detail = `${operation}: ${value} after ${last}`;
    if (value === 'resync') yield { kind: 'may get a resync', detail };
    if (value === false) yield { kind: 'is wrong', detail };
    if (typeof value === 'number' && typeof last === 'number') {
      const least = operation !== 'feed' && history.repeatsStates ? last : last + 1;
      if (value < least) yield { kind: 'is out of order', detail };
      if (operation === 'feed' && value > least) yield { kind: 'has a gap', detail };
    }
    last = value;
  }
}

function* finishes(history: History, operation: Operation): Iterable<Breach> {
  yield* succeeds(history, operation);
  const [result] = select(history, operation);
  if (result === undefined) yield { kind: 'hangs', detail: `${operation}: no result` };
  if (result?.value === false) yield { kind: 'is wrong', detail: `${operation}: not ok` };
}

function* keepsOrder(history: History): Iterable<Breach> {
  yield* finishes(history, 'enqueue');
  const length = select(history, 'enqueue')[0]?.value;
  if (typeof length !== 'number') return;
  const found = JSON.stringify(history.batches);
  if (found !== JSON.stringify(Array.from({ length }, (_, number) => [number])))
    yield { kind: 'is out of order', detail: `${length} jobs of one key came as ${found}` };
}

function* isFresh(
  { register }: History,
  { beginMs, endMs, value, error }: Observation,
): Iterable<Breach> {
  if (error !== undefined) return;
  const acknowledged = register.findLastIndex(({ toMs }) => toMs < beginMs);
  const begun = register.findLastIndex(({ fromMs }) => fromMs <= endMs);
  const detail = `get: ${value} instead of ${acknowledged} to ${begun}`;
  if (typeof value !== 'number' || value > begun) yield { kind: 'is wrong', detail };
  else if (value < acknowledged) yield { kind: 'is stale', detail };
}
