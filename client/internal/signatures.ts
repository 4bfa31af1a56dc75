/** The parameters of every public method, and which unused arguments each refuses. */
import { classOf, toObject } from '../../base/realms.ts';
import { isNear } from '../../base/suggest.ts';
import type { KvIndexOptions } from '../indexes.ts';
import type { KvScheduleOptions } from '../schedules.ts';
import type * as types from '../types.ts';
import { checkSignature } from './arguments.ts';
import type { Harm, Scope, ShapeOf, Signature } from './arguments.ts';

/** Has the properties of all members of a union. */
type Merged<T> = (T extends object ? (member: T) => void : never) extends (all: infer All) => void
  ? All
  : never;

const call: ShapeOf<types.KvCallOptions> = { timeoutMs: 'number', signal: 'object' };
const details: ShapeOf<types.KvTransactionReadOptions> = {
  withExpiry: 'boolean',
  withPrimaryKey: 'boolean',
};
const read: ShapeOf<types.KvReadOptions> = {
  consistency: 'parsed',
  maxStalenessMs: 'number',
  atLeastVersionstamp: 'parsed',
  monotonic: 'boolean',
  ...details,
  ...call,
};
const count: ShapeOf<types.KvCountOptions> = { limit: 'parsed', ...read };
const paging = {
  cursor: 'parsed',
  reverse: 'boolean',
  batchSize: 'parsed',
  limit: 'parsed',
} as const;
const list: ShapeOf<types.KvListOptions> = { ...paging, ...read };
const transaction: ShapeOf<types.KvTransactionOptions> = { readOnly: 'boolean', ...call };
const transactionList: ShapeOf<types.KvTransactionListOptions> = { ...paging, ...details };
const selector: ShapeOf<Merged<types.KvListSelector>> = {
  prefix: 'array',
  start: 'array',
  end: 'array',
};
const set: ShapeOf<types.KvSetOptions> = { expireIn: 'parsed' };
const increment: ShapeOf<types.KvSetOptions & types.KvBounds> = {
  ...set,
  min: 'parsed',
  max: 'parsed',
};
const expiry: ShapeOf<Merged<types.KvExpiry>> = { expireIn: 'parsed', expireAt: 'parsed' };
const commit: ShapeOf<types.KvCommitOptions> = { returnValues: 'boolean', ...call };
const watch: ShapeOf<types.KvWatchOptions> = { raw: 'boolean', withPrimaryKey: 'boolean', ...call };
const watchList: ShapeOf<types.KvWatchListOptions> = {
  cursor: 'parsed',
  limit: 'parsed',
  reverse: 'boolean',
  ...details,
  ...call,
};
const changes: ShapeOf<types.KvChangesOptions> = {
  since: 'parsed',
  rangeDeletes: 'boolean',
  ...call,
};
const enqueue: ShapeOf<types.KvEnqueueOptions> = {
  delay: 'parsed',
  keysIfUndelivered: 'parsed',
  backoffSchedule: 'parsed',
  topic: 'parsed',
  deduplicationKey: 'string',
  orderingKey: 'string',
};
const listen: ShapeOf<types.KvListenOptions> = {
  topic: 'string',
  concurrency: 'parsed',
  leaseMs: 'parsed',
  signal: 'object',
};
const page: ShapeOf<types.KvPageOptions> = { limit: 'parsed', ...call };
const receive: ShapeOf<types.KvReceiveOptions> = { leaseMs: 'parsed', waitMs: 'parsed', ...page };
const schedule: ShapeOf<KvScheduleOptions> = {
  timeZone: 'parsed',
  topic: 'parsed',
  backoffSchedule: 'array',
  skipIfQueued: 'boolean',
  orderingKey: 'string',
};
const index: ShapeOf<KvIndexOptions> = {
  on: 'parsed',
  fields: 'parsed',
  unique: 'boolean',
  depth: 'parsed',
  leadingParts: 'parsed',
  where: 'parsed',
  wait: 'boolean',
};

const otherDatabase: Harm = ({ name, value }, { database }) =>
  (name === 'database' || name === 'db') && typeof value === 'string' && value !== database
    ? 'the call could use another database'
    : undefined;

function isText(value: unknown): boolean {
  return typeof value === 'string' || Array.isArray(value);
}

/** Beside a topic, `name` is more likely that of a worker. */
function namesQueue(option: string, topic: string): boolean {
  if (option === 'name') return topic === '';
  return /^(?:queue|topic|channel)(?:s|_?name|_?id)?$/i.test(option) || isNear(option, 'topic');
}

const otherQueue: Harm = ({ name, value }, { topic = '' }) => {
  const isName = name === undefined || namesQueue(name, topic);
  return (name === 'topic' || (isText(value) && isName)) && value !== topic
    ? 'the call could take the messages of another queue'
    : undefined;
};

/** Without `topic`, any text may have been meant as the name. */
const unnamedQueue: Harm = ({ name, value }, { topic }) => {
  const mayBeName =
    name === undefined || namesQueue(name, '') || isText(value) || 'topic' in toObject(value);
  return topic === undefined && mayBeName ? 'the call would select the unnamed queue' : undefined;
};

/** For a method that deletes or replaces only what it names. */
const lostCondition: Harm = ({ name = '', value }) =>
  /^(?:dry[-_]?run|checks?|versionstamp|nx|(?:only)?if(?!exists$).*)$/i.test(name) &&
  value !== false
    ? 'the call could delete data that should stay'
    : undefined;

/** Programs share one object among calls. These options cannot be meant to narrow a deletion. */
const neutralNames = new Set([
  ...Object.keys({ ...read, ...commit }),
  ...'timeout batchSize reverse concurrency leaseMs waitMs endpoints token tls'.split(' '),
]);

/** For a method that deletes all of something: anything else may be a filter. */
const lostFilter: Harm = ({ name = '', value }, { topic, database }) => {
  const isNeutral =
    neutralNames.has(name) ||
    isNear(name, 'timeoutMs') ||
    classOf(value) === 'AbortSignal' ||
    (name === 'dryRun' && value === false) ||
    value === topic ||
    (name === 'database' && value === database);
  return isNeutral ? undefined : 'the call could delete more than was meant';
};

function fromDeno(...parameters: Signature['parameters']): Signature {
  return { parameters, isFromDeno: true };
}

function own(parameters: Signature['parameters'], ...harms: Harm[]): Signature {
  return {
    parameters,
    harm: (unused, scope) =>
      [otherDatabase, ...harms].map((harm) => harm(unused, scope)).find(Boolean),
  };
}

const signatures = {
  'kv.get': fromDeno(null, read),
  'kv.getMany': fromDeno(null, read),
  'kv.set': fromDeno(null, null, { ...set, ...call }),
  'kv.delete': fromDeno(null, call),
  'kv.list': fromDeno(selector, list),
  'kv.watch': fromDeno(null, watch),
  'kv.enqueue': fromDeno(null, { ...enqueue, ...call }),
  'kv.listenQueue': {
    ...fromDeno(null, listen),
    harm: (unused, scope) => (typeof scope.topic === 'string' ? undefined : otherQueue(unused, {})),
  },
  'kv.atomic': fromDeno(),
  'kv.commitVersionstamp': fromDeno(),
  'kv.close': fromDeno(),
  'kv.increment': own([null, null, { ...increment, ...call }]),
  'kv.deleteRange': own([selector, call], lostFilter),
  'kv.setExpiry': own([null, expiry, call], lostCondition),
  'kv.listKeys': own([selector, list]),
  'kv.count': own([selector, count]),
  'kv.setBlob': own([null, null, { ...set, ...call }], lostCondition),
  'kv.getBlob': own([null, read]),
  'kv.getBlobStream': own([null, read]),
  'kv.deleteBlob': own([null, call], lostCondition),
  'kv.watchList': own([selector, watchList]),
  'kv.changes': own([selector, changes]),
  'kv.queue': own([listen], unnamedQueue),
  'kv.schedule': own([null, null, null, { ...schedule, ...call }]),
  'kv.unschedule': own([null, call], lostCondition),
  'kv.schedules': own([call]),
  'kv.createIndex': own([null, { ...index, ...call }]),
  'kv.indexes': own([call]),
  'kv.verifyIndex': own([null, call]),
  'kv.dropIndex': own([null, call], lostCondition),
  'kv.renewToken': own([call]),
  'kv.transaction': own([null, transaction]),
  'kv.advanceTime': own([null]),
  'kv.asUser': own([null]),
  'kv.seenVersionstamp': own([]),

  'atomic.sum': fromDeno(null, null),
  'atomic.min': fromDeno(null, null),
  'atomic.max': fromDeno(null, null),
  'atomic.set': fromDeno(null, null, set),
  'atomic.delete': fromDeno(null),
  'atomic.enqueue': fromDeno(null, enqueue),
  'atomic.commit': fromDeno(commit),
  'atomic.increment': own([null, null, increment]),
  // The empty shape tells a filter from options that were meant for the commit.
  'atomic.deleteRange': own([selector, {}], lostFilter),
  'atomic.setExpiry': own([null, expiry], lostCondition),

  'tx.get': own([null, details]),
  'tx.getMany': own([null, details]),
  'tx.list': own([selector, transactionList]),
  'tx.listKeys': own([selector, transactionList]),
  'tx.count': own([selector, { limit: 'parsed' }]),
  'tx.set': own([null, null, set], lostCondition),
  'tx.delete': own([null, {}], lostCondition),
  'tx.deleteRange': own([selector, {}], lostFilter),
  'tx.increment': own([null, null, increment]),
  'tx.sum': own([null, null]),
  'tx.min': own([null, null]),
  'tx.max': own([null, null]),
  'tx.setExpiry': own([null, expiry], lostCondition),
  'tx.enqueue': own([null, enqueue]),
  'tx.accept': own([null]),

  'queue.length': own([call]),
  'queue.peek': own([page]),
  'queue.hasConsumer': own([call]),
  'queue.cancel': own([null, call], lostCondition),
  'queue.purge': own([call], lostFilter),
  'queue.deadLetters': own([page]),
  'queue.retryDeadLetters': own([null, call], otherQueue, lostCondition),
  'queue.purgeDeadLetters(letters)': own([null, call], otherQueue, lostCondition),
  'queue.purgeDeadLetters': own([null, call], lostFilter),
  'queue.receive': own([call], otherQueue),
  'queue.receiveMany': own([receive], otherQueue),
  'queue.close': own([]),

  'message.accept': own([call]),
  'message.reject': own([null]),
  'leasedMessage.reject': own([null, call]),
  'leasedMessage.extend': own([call]),
} satisfies Record<string, Signature>;

/** Every public method begins with this. See `checkSignature`. */
export function checkArguments(
  method: keyof typeof signatures,
  args: ArrayLike<unknown>,
  scope: Scope,
): void {
  scope.checkCaller?.(method);
  checkSignature(method, signatures[method], args, scope);
}
