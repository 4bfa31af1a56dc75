/**
 * A queue client for tests of real processes. It is built from the published protos with grpc-js, so it shares no code
 * with the server.
 */
import { join } from 'node:path';
import { credentials, loadPackageDefinition, Metadata } from '@grpc/grpc-js';
import type { ClientDuplexStream, ServiceError } from '@grpc/grpc-js';
import { loadSync } from '@grpc/proto-loader';
import { inDatabase } from './cluster-client.ts';

export type QueueMessage = {
  readonly delivery: Buffer;
  readonly id: Buffer;
  readonly attempt: number;
  readonly payload: Buffer;
  readonly enqueued_versionstamp: Buffer;
  readonly due_ms: number;
};

type Settled = {
  readonly failed_acknowledge: readonly number[];
  readonly failed_reject: readonly number[];
};

/** One message of a Listen stream. */
type ListenResponse = {
  readonly response: 'subscribed' | 'delivered' | 'settled' | 'keep_alive' | 'lapsed';
  readonly delivered?: { readonly messages: readonly QueueMessage[] };
  readonly settled?: Settled;
  readonly lapsed?: { readonly deliveries: readonly Buffer[] };
};

type Unary = (
  request: object,
  metadata: Metadata,
  options: { readonly deadline: number },
  callback: (error: ServiceError | null, response: unknown) => void,
) => void;
type ListenStream = ClientDuplexStream<object, ListenResponse>;
type Client = Readonly<Record<string, Unary>> & {
  readonly Listen: (metadata: Metadata) => ListenStream;
  readonly close: () => void;
};
type Constructor = new (address: string, credential: unknown, options: object) => Client;

const folder = join(import.meta.dirname, '../../../protos');
const definition = loadSync(
  ['kv.proto', 'queue.proto'].map((name) => join(folder, name)),
  { keepCase: true, longs: Number, enums: String, defaults: true, oneofs: true },
);
const packages = loadPackageDefinition(definition) as unknown as {
  readonly kvorum: {
    readonly kv: { readonly v1: { readonly KV: Constructor } };
    readonly queue: { readonly v1: { readonly Queue: Constructor } };
  };
};
const channelOptions = {
  'grpc.initial_reconnect_backoff_ms': 50,
  'grpc.max_reconnect_backoff_ms': 100,
  'grpc.use_local_subchannel_pool': 1,
};

/** One call of Listen. */
export type Listening = {
  readonly stream: ListenStream;
  /** Everything received, in order. */
  readonly messages: QueueMessage[];
  readonly settled: Settled[];
  readonly lapsed: Buffer[];
  /** Resolves when the stream ends, with its error if any. */
  readonly ended: Promise<ServiceError | undefined>;
};

export class QueueClient {
  readonly #kv: Client;
  readonly #queue: Client;

  constructor(endpoint: string, database?: string) {
    const options = { ...channelOptions, ...inDatabase(database) };
    this.#kv = new packages.kvorum.kv.v1.KV(endpoint, credentials.createInsecure(), options);
    this.#queue = new packages.kvorum.queue.v1.Queue(
      endpoint,
      credentials.createInsecure(),
      options,
    );
  }

  close(): void {
    this.#kv.close();
    this.#queue.close();
  }

  async atomic(request: object, timeoutMs = 20_000): Promise<{ readonly outcome: string }> {
    return (await call(this.#kv, 'Atomic', request, timeoutMs)) as { readonly outcome: string };
  }

  /** Makes a unary call to the Queue service. */
  async ask(method: string, request: object, timeoutMs = 20_000): Promise<unknown> {
    return await call(this.#queue, method, request, timeoutMs);
  }

  listen(
    subscribe: {
      readonly topic?: string;
      readonly max_in_flight?: number;
      readonly lease_ms?: number;
    },
    onMessage: (message: QueueMessage, listening: Listening) => void = () => undefined,
  ): Listening {
    const stream = this.#queue.Listen(new Metadata());
    const ended = new Promise<ServiceError | undefined>((resolve) => {
      stream.once('error', (error: ServiceError) => resolve(error));
      stream.once('end', () => resolve(undefined));
    });
    const listening: Listening = { stream, messages: [], settled: [], lapsed: [], ended };
    stream.on('data', ({ delivered, settled, lapsed }: ListenResponse) => {
      if (settled) listening.settled.push(settled);
      if (lapsed) listening.lapsed.push(...lapsed.deliveries);
      for (const message of delivered?.messages ?? []) {
        listening.messages.push(message);
        onMessage(message, listening);
      }
    });
    stream.write({ subscribe });
    return listening;
  }
}

async function call(
  client: Client,
  method: string,
  request: object,
  timeoutMs: number,
): Promise<unknown> {
  return await new Promise((resolve, reject) => {
    const timing = { deadline: Date.now() + timeoutMs };
    client[method]?.(request, new Metadata(), timing, (error, response) => {
      if (error === null) resolve(response);
      else reject(error);
    });
  });
}
