/** What `kvorum/deno` adds to a `Kv`, for programs that were written for Deno and not for Kvorum's extensions. */
import { AtomicOperation as ClientAtomicOperation } from '../atomic-operation.ts';
import { Kv as ClientKv } from '../kv.ts';
import type { KvQueue } from '../queue.ts';
import { graceMsOption } from '../queue-listener.ts';
import type { KvQueueHandler, ListenerOptions } from '../queue-listener.ts';
import type { KvEnqueueOptions, KvEnqueueResult, KvListenOptions } from '../types.ts';
import { TopicWarning } from './topic-warning.ts';

/** Deno's `listenQueue` settles after `close`, even if a handler never does. */
const graceMs = 10_000;

// oxlint-disable-next-line no-console -- there is no logger in a user's program
const warning = new TopicWarning((text) => console.error(text));

/** Changes the class of `kv`. */
export function withExtensions(kv: ClientKv): ClientKv {
  Object.setPrototypeOf(kv, Kv.prototype);
  return kv;
}

class Kv extends ClientKv {
  override atomic(): ClientAtomicOperation {
    const operation = super.atomic();
    Object.setPrototypeOf(operation, AtomicOperation.prototype);
    return operation;
  }

  override async enqueue(value: unknown, options?: KvEnqueueOptions): Promise<KvEnqueueResult> {
    warning.onEnqueue(options?.topic);
    return await super.enqueue(value, options);
  }

  override async listenQueue<T>(
    handler: KvQueueHandler<T>,
    options?: KvListenOptions,
  ): Promise<void> {
    warning.onListen(options);
    const denoLike: ListenerOptions = { [graceMsOption]: graceMs };
    await super.listenQueue(handler, options ?? denoLike);
  }

  override queue<T>(options: string | KvListenOptions = {}, ...surplus: []): KvQueue<T> {
    warning.onListen(typeof options === 'string' ? { topic: options } : options);
    return super.queue(options, ...surplus);
  }
}

class AtomicOperation extends ClientAtomicOperation {
  override enqueue(value: unknown, options?: KvEnqueueOptions): this {
    warning.onEnqueue(options?.topic);
    return super.enqueue(value, options);
  }
}
