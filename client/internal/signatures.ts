/** The parameters of every public method, and which unused arguments each refuses. */
import { toObject } from '../../base/realms.ts';
import { isNear } from '../../base/suggest.ts';
import type { KvIndexOptions } from '../indexes.ts';
import type { KvScheduleOptions } from '../schedules.ts';
import type * as types from '../types.ts';
import { checkSignature } from './arguments.ts';
import type { Scope, ShapeOf, Signature, Unused } from './arguments.ts';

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

/** Deno reads a string as a key of characters, and the list is empty without a sign of why. */
function isBound({ name = '' }: Unused, args: ArrayLike<unknown>): boolean {
  return (
    Object.hasOwn(selector, name) && !Array.isArray(Reflect.get(toObject(args[0]), name) ?? [])
  );
}

/** A listener that lost the name of its queue would take the messages of the unnamed queue. */
function namesQueue({ name, value }: Unused, args: ArrayLike<unknown>): boolean {
  const { topic }: { topic?: unknown } = toObject(args[1]);
  if (typeof topic === 'string' || value === '') return false;
  if (name === 'topic') return true;
  const isName =
    name === undefined ||
    /^(?:name|(?:queue|topic|channel)(?:s|_?name|_?id)?)$/i.test(name) ||
    isNear(name, 'topic');
  return isName && (typeof value === 'string' || Array.isArray(value));
}

function fromDeno(...parameters: Signature['parameters']): Signature {
  return { parameters, refuses: false };
}

function own(...parameters: Signature['parameters']): Signature {
  return { parameters };
}

const signatures = {
  'kv.get': fromDeno(null, read),
  'kv.getMany': fromDeno(null, read),
  'kv.set': fromDeno(null, null, { ...set, ...call }),
  'kv.delete': fromDeno(null, call),
  'kv.list': { parameters: [selector, list], refuses: isBound },
  'kv.watch': fromDeno(null, watch),
  'kv.enqueue': fromDeno(null, { ...enqueue, ...call }),
  'kv.listenQueue': { parameters: [null, listen], refuses: namesQueue },
  'kv.atomic': fromDeno(),
  'kv.commitVersionstamp': fromDeno(),
  'kv.close': fromDeno(),
  'kv.increment': own(null, null, { ...increment, ...call }),
  'kv.deleteRange': own(selector, call),
  'kv.setExpiry': own(null, expiry, call),
  'kv.listKeys': own(selector, list),
  'kv.count': own(selector, count),
  'kv.setBlob': own(null, null, { ...set, ...call }),
  'kv.getBlob': own(null, read),
  'kv.getBlobStream': own(null, read),
  'kv.moveBlob': own(null, null, call),
  'kv.deleteBlob': own(null, call),
  'kv.watchList': own(selector, watchList),
  'kv.changes': own(selector, changes),
  'kv.queue': own(listen),
  'kv.schedule': own(null, null, null, { ...schedule, ...call }),
  'kv.unschedule': own(null, call),
  'kv.runSchedule': own(null, call),
  'kv.schedules': own(call),
  'kv.createIndex': own(null, { ...index, ...call }),
  'kv.indexes': own(call),
  'kv.verifyIndex': own(null, call),
  'kv.dropIndex': own(null, call),
  'kv.renewToken': own(call),
  'kv.transaction': own(null, transaction),
  'kv.advanceTime': own(null),
  'kv.asUser': own(null),
  'kv.seenVersionstamp': own(),

  'atomic.sum': fromDeno(null, null),
  'atomic.min': fromDeno(null, null),
  'atomic.max': fromDeno(null, null),
  'atomic.set': fromDeno(null, null, set),
  'atomic.delete': fromDeno(null),
  'atomic.enqueue': fromDeno(null, enqueue),
  'atomic.commit': fromDeno(commit),
  'atomic.increment': own(null, null, increment),
  'atomic.deleteRange': own(selector, {}),
  'atomic.setExpiry': own(null, expiry),

  'tx.get': own(null, details),
  'tx.getMany': own(null, details),
  'tx.list': own(selector, transactionList),
  'tx.listKeys': own(selector, transactionList),
  'tx.count': own(selector, { limit: 'parsed' }),
  'tx.set': own(null, null, set),
  'tx.delete': own(null, {}),
  'tx.deleteRange': own(selector, {}),
  'tx.increment': own(null, null, increment),
  'tx.sum': own(null, null),
  'tx.min': own(null, null),
  'tx.max': own(null, null),
  'tx.setExpiry': own(null, expiry),
  'tx.enqueue': own(null, enqueue),
  'tx.accept': own(null),

  'queue.length': own(call),
  'queue.peek': own(page),
  'queue.hasConsumer': own(call),
  'queue.cancel': own(null, call),
  'queue.purge': own(call),
  'queue.deadLetters': own(page),
  'queue.retryDeadLetters': own(null, call),
  'queue.purgeDeadLetters': own(null, call),
  'queue.receive': own(call),
  'queue.receiveMany': own(receive),
  'queue.close': own(),

  'message.accept': own(call),
  'message.reject': own(null),
  'leasedMessage.reject': own(null, call),
  'leasedMessage.extend': own(call),
} satisfies Record<string, Signature>;

/** Every public method begins with this. See `checkSignature`. */
export function checkArguments(
  method: keyof typeof signatures,
  args: ArrayLike<unknown>,
  scope: Scope,
): void {
  scope.checkCaller?.(method);
  checkSignature(method, signatures[method], args);
}
