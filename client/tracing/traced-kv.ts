/**
 * Decides which calls get a span. It wraps the classes' methods from outside, so that the web client, which has the same
 * classes, carries none of this. A span starts in the caller's context, before the call joins a batch.
 */
import { toObject } from '../../base/realms.ts';
import { AtomicOperation } from '../atomic-operation.ts';
import { KvorumCallError } from '../core/errors.ts';
import { Reads } from '../internal/reads.ts';
import { Kv } from '../kv.ts';
import { KvQueue } from '../queue.ts';
import { KvTransaction } from '../transaction/transaction.ts';
import { ThreadedClient } from '../consumer-thread/client.ts';
import { activeContext, inDeliverySpan, isTracing, type Spans } from './spans.ts';

type Call = {
  readonly spans: Spans;
  readonly operation: string;
  readonly args: readonly unknown[];
  /** Calls the method itself, by default with `args`. */
  readonly run: (args?: readonly unknown[]) => unknown;
};
type Wrapper = (call: Call) => unknown;

/** The compiler requires a wrapper for each method that returns a promise. */
type Wrappers<T> = { readonly [K in keyof T]?: Wrapper } & {
  readonly [
    K in Extract<keyof T, string> as T[K] extends (...args: never[]) => Promise<unknown> ? K : never
  ]: Wrapper;
};

/** An object that is not here makes no spans. */
const spansByOwner = new WeakMap<object, Spans>();
const ignore = (): void => undefined;

export function adopt<T>(owner: T, spans: Spans): T {
  spansByOwner.set(toObject(owner), spans);
  return owner;
}

/** The span lasts as long as the call. */
function request({ spans, operation, run }: Call, args?: readonly unknown[]): Promise<unknown> {
  return spans.call(operation, () => Promise.resolve(run(args)));
}

/** The result's methods make spans. */
const factory: Wrapper = ({ spans, run }) => adopt(run(), spans);

/** A program may abandon an iterator without notice, so each batch has its own span. */
const listBatch: Wrapper = (call) => {
  const { keysOnly }: { keysOnly?: unknown } = toObject(call.args[0]);
  return request({ ...call, operation: keysOnly === true ? 'listKeys' : 'list' });
};

/** The span ends with the first result, which the client requests at once. */
const stream: Wrapper = ({ spans, operation, run }) => {
  const results: Partial<AsyncIterator<unknown>> = toObject(run());
  const next = results.next?.bind(results);
  let count = 0;
  if (next) results.next = () => (count++ === 0 ? spans.call(operation, next) : next());
  return results;
};

const transaction: Wrapper = (call) => {
  const [callback, ...rest] = call.args;
  if (typeof callback !== 'function') return request(call);
  const traced = (tx: KvTransaction): unknown =>
    Reflect.apply(callback, undefined, [adopt(tx, call.spans)]);
  return request(call, [traced, ...rest]);
};

/** As in `Attempt.track`, a read that nobody awaits causes no unhandled rejection. */
const transactionRead: Wrapper = (call) => {
  const read = request(call);
  read.catch(ignore);
  return read;
};

const listen: Wrapper = (call) => {
  const [handler, ...rest] = call.args;
  if (typeof handler !== 'function') return request(call);
  const { topic }: { topic?: unknown } = toObject(rest[0]);
  const context = activeContext();
  const handle = (...args: unknown[]): unknown => Reflect.apply(handler, undefined, args);
  const traced = (value: unknown, message: unknown): unknown =>
    isTracing()
      ? inDeliverySpan(typeof topic === 'string' ? topic : '', context, () =>
          Promise.resolve(handle(value, adoptMessage(message, call.spans, { atomic: factory }))),
        )
      : handle(value, message);
  mark(call, Promise.resolve());
  return wait(call, [traced, ...rest]);
};

const receive: Wrapper = async (call) => {
  const message = await wait(call);
  mark(call, Promise.resolve());
  return adoptMessage(message, call.spans, { atomic: factory, accept: request });
};

const receiveMany: Wrapper = async (call) => {
  const wrappers = { atomic: factory, accept: request, reject: request, extend: request };
  const messages = await request(call);
  for (const message of Object.values(toObject(messages)))
    adoptMessage(message, call.spans, wrappers);
  return messages;
};

/** Runs a call that may wait forever, and so keeps no span open. Closing or aborting it is no failure. */
async function wait(call: Call, args?: readonly unknown[]): Promise<unknown> {
  try {
    return await call.run(args);
  } catch (error) {
    if (error instanceof KvorumCallError) mark(call, Promise.reject(error));
    throw error;
  }
}

/** Records a span without duration. */
function mark({ spans, operation }: Call, outcome: Promise<void>): void {
  spans.call(operation, () => outcome).catch(ignore);
}

function adoptMessage(message: unknown, spans: Spans, wrappers: Record<string, Wrapper>): unknown {
  wrap(toObject(message), wrappers, { prefix: 'message.', spans });
  return message;
}

type WrapOptions = {
  readonly prefix?: string;
  /** For functions that are called without `this`. */
  readonly spans?: Spans;
  /** What the methods start may outlast the registration of a provider, so they are wrapped even without one. */
  readonly isLongLived?: boolean;
};

function wrap<T extends object>(
  holder: T,
  wrappers: NoInfer<Wrappers<T>>,
  options: WrapOptions = {},
): void {
  const { prefix = '', isLongLived = false } = options;
  for (const [name, wrapper] of Object.entries<Wrapper | undefined>(wrappers)) {
    const method: unknown = Reflect.get(holder, name);
    if (typeof method !== 'function' || wrapper === undefined) continue;
    const operation = prefix + name;
    // A function of its own, so that an untraced call allocates no closure.
    const trace = (self: object, args: readonly unknown[]): unknown => {
      const spans = options.spans ?? spansByOwner.get(self);
      const run = (given = args): unknown => Reflect.apply(method, self, given);
      return spans ? wrapper({ spans, operation, args, run }) : run();
    };
    const value = function (this: object, ...args: unknown[]): unknown {
      return isLongLived || isTracing() ? trace(this, args) : Reflect.apply(method, this, args);
    };
    Object.defineProperties(value, { name: { value: name }, length: { value: method.length } });
    Object.defineProperty(holder, name, { value, writable: true, configurable: true });
  }
}

wrap<Omit<Kv, 'listenQueue' | 'advanceTime' | 'asUser' | 'renewToken'>>(Kv.prototype, {
  get: request,
  getMany: request,
  set: request,
  delete: request,
  increment: request,
  deleteRange: request,
  setExpiry: request,
  count: request,
  setBlob: request,
  getBlob: request,
  getBlobStream: request,
  moveBlob: request,
  deleteBlob: request,
  enqueue: request,
  schedule: request,
  unschedule: request,
  runSchedule: request,
  schedules: request,
  createIndex: request,
  indexes: request,
  verifyIndex: request,
  dropIndex: request,
  atomic: factory,
  transaction,
});
wrap<Pick<Kv, 'listenQueue' | 'queue'>>(
  Kv.prototype,
  { listenQueue: listen, queue: factory },
  { isLongLived: true },
);
wrap<Omit<AtomicOperation, 'then'>>(AtomicOperation.prototype, { commit: request });
wrap(KvTransaction.prototype, {
  get: transactionRead,
  getMany: transactionRead,
  count: transactionRead,
});
wrap<Omit<KvQueue, 'close'>>(
  KvQueue.prototype,
  {
    length: request,
    peek: request,
    hasConsumer: request,
    cancel: request,
    purge: request,
    deadLetters: request,
    retryDeadLetters: request,
    purgeDeadLetters: request,
    receive,
    receiveMany,
  },
  { prefix: 'queue.' },
);
wrap<Pick<Reads, 'readEntries'>>(Reads.prototype, { readEntries: listBatch });
wrap<Pick<ThreadedClient, 'watch' | 'watchList' | 'changes'>>(ThreadedClient.prototype, {
  watch: stream,
  watchList: stream,
  changes: stream,
});
