/**
 * Many watches, each its own call, and closed-loop writers. Measures the events delivered, and the latency from a
 * write's request to its event. etcd delivers every write, and so does Kvorum's watch of a prefix. Its watch of a key
 * may coalesce several writes into one event.
 */
import protobuf from 'protobufjs/minimal.js';

import { kvMethods } from '../../../api/index.ts';
import {
  encodeBenchKey,
  makeValues,
  measure,
  runLoad,
  Tally,
  type Dialect,
  type LoadResult,
  type LoadTarget,
  type MeasuredTime,
  type Operation,
} from '../../../cmd/bench/index.ts';
import * as wire from '../../../protos/gen/kv.ts';
import { type CallEnd, type CallHandler } from '../../../net/grpc/call.ts';
import { clock, openConnections, random } from './grpc-load.ts';

export const watchedKey = 0;
/** Of the watches of a prefix, one in this many times its events. More would take the servers' CPU. */
const timedEvery = 10;
/** Precedes the send time in a value. */
const timeMark = Buffer.from('sent at ', 'latin1');
const time = new DataView(new ArrayBuffer(8));

/** How to open a watch on a database and count its events. */
export type WatchDialect = {
  readonly path: string;
  /** Watches `key`, or the keys from it to `end`. */
  readonly request: (key: Uint8Array, end: Uint8Array) => Uint8Array;
  /** The request stream must stay open, or the watch ends. */
  readonly isOpenEnded: boolean;
  readonly countEvents: (message: Uint8Array) => number;
};

/** Tag of `WatchResponse.state`, as opposed to a keep-alive. */
const stateTag = 0x0a;

export const kvorumWatch: WatchDialect = {
  path: kvMethods.Watch.path,
  request: (key) => wire.WatchRequest.encode({ keys: [key] }).finish(),
  isOpenEnded: false,
  countEvents: (message) => (message[0] === stateTag ? 1 : 0),
};

/** Tag of `ChangesResponse.commits`, and of each commit in it. */
const commitsTag = 0x0a;

export const kvorumPrefixWatch: WatchDialect = {
  path: kvMethods.Changes.path,
  request: (start, end) => wire.ChangesRequest.encode({ start, end }).finish(),
  isOpenEnded: false,
  countEvents: (message) => {
    const reader = protobuf.Reader.create(message);
    return reader.uint32() === commitsTag ? countField(reader.bytes(), commitsTag) : 0;
  },
};

/** Counts the fields of a protobuf message that have `tag`. */
export function countField(message: Uint8Array, tag: number): number {
  const reader = protobuf.Reader.create(message);
  let count = 0;
  while (reader.pos < reader.len) {
    const found = reader.uint32();
    if (found === tag) count += 1;
    reader.skipType(found & 7);
  }
  return count;
}

/** A factory of watches on `watchedKey`, or on the keys from it. */
export type Watches = {
  /** Opens a watch. `place`, in [0, 1), selects the node. Each message contains the value's bytes. */
  readonly begin: (place: number, handler: CallHandler) => void;
  readonly countEvents: WatchDialect['countEvents'];
  readonly close: () => void;
};

/** Uses one gRPC connection per endpoint. */
export async function openGrpcWatches(
  endpoints: readonly string[],
  { path, request, isOpenEnded, countEvents }: WatchDialect,
): Promise<Watches> {
  const connections = await openConnections(endpoints);
  const message = request(encodeBenchKey(watchedKey), encodeBenchKey(Infinity));
  return {
    countEvents,
    begin: (place, handler) => {
      const stream = connections[Math.floor(place * connections.length)]?.stream(path, handler);
      if (isOpenEnded) stream?.write(message, () => undefined);
      else stream?.end(message);
    },
    close: () => {
      for (const connection of connections) connection.close();
    },
  };
}

export type WatchLoad = MeasuredTime & {
  /** The number of watches. */
  readonly concurrency: number;
  /** At least 16. */
  readonly valueBytes: number;
  readonly dialect: Dialect;
  /** For a watch of a prefix: `writers` callers write `keys` keys. Otherwise one writes `watchedKey`. */
  readonly prefix?: { readonly keys: number; readonly writers: number } | undefined;
};

/** `client` is for the writer. Closes `watches`. */
export async function runWatchLoad(
  load: WatchLoad,
  client: LoadTarget,
  watches: Watches,
): Promise<LoadResult> {
  const tally = new Tally(clock);
  try {
    const { keys, writers } = load.prefix ?? { keys: 1, writers: 1 };
    await beginWatches(watches, load, tally);
    const nextValue = makeValues({ keys: 1, valueBytes: load.valueBytes }, random);
    const nextWrite = (): Operation => {
      const value = Buffer.from(nextValue());
      // At the end of the value, where the search begins.
      value.set(timeMark, value.length - time.byteLength - timeMark.length);
      value.writeDoubleBE(clock.monotonic(), value.length - time.byteLength);
      return load.dialect.put(watchedKey + Math.floor(random.next() * keys), value);
    };
    const written = runLoad(
      nextWrite,
      { concurrency: writers, warmupMs: 0, durationMs: load.warmupMs + load.durationMs },
      { client, clock },
    );
    const result = await measure(tally, load, { clock });
    const { errors } = await written;
    return { ...result, errors: { ...result.errors, ...errors } };
  } finally {
    watches.close();
  }
}

/** Waits until each watch has received its first message. */
async function beginWatches(
  { begin, countEvents }: Watches,
  { concurrency: count, prefix }: WatchLoad,
  tally: Tally,
): Promise<void> {
  await new Promise<void>((resolve, reject) => {
    const watching: Watching = { tally, countEvents, silentCount: count, resolve, reject };
    for (let at = 0; at < count; at += 1) {
      const timed = prefix === undefined ? 'last' : at % timedEvery === 0 ? 'all' : 'none';
      begin(at / count, new Watcher(watching, timed));
    }
  });
}

/** State shared by all watches. */
type Watching = {
  readonly tally: Tally;
  readonly countEvents: Watches['countEvents'];
  /** Watches that have not received a message yet. */
  silentCount: number;
  readonly resolve: () => void;
  readonly reject: (error: Error) => void;
};

/** A single object per watch: each further one would cost a cache miss per event, on cores that the servers need. */
class Watcher implements CallHandler {
  readonly #watching: Watching;
  /** The events of a message whose latency is recorded. */
  readonly #timed: 'last' | 'all' | 'none';
  #isSilent = true;

  constructor(watching: Watching, timed: 'last' | 'all' | 'none') {
    this.#watching = watching;
    this.#timed = timed;
  }

  onMessage(message: Uint8Array): void {
    const watching = this.#watching;
    if (this.#isSilent) {
      this.#isSilent = false;
      watching.silentCount -= 1;
      if (watching.silentCount === 0) watching.resolve();
    }
    if (this.#timed === 'none') watching.tally.receive(watching.countEvents(message));
    else if (this.#timed === 'all') this.#timeAll(message);
    else {
      const sentMs = sendingTimeIn(message);
      if (sentMs === undefined) return;
      watching.tally.succeed(sentMs);
      watching.tally.receive(watching.countEvents(message) - 1);
    }
  }

  #timeAll({ buffer, byteOffset, length }: Uint8Array): void {
    const bytes = Buffer.from(buffer, byteOffset, length);
    for (let at = bytes.indexOf(timeMark); at >= 0; at = bytes.indexOf(timeMark, at + 1))
      this.#watching.tally.succeed(bytes.readDoubleBE(at + timeMark.length));
  }

  onEnd({ message }: CallEnd): void {
    this.#watching.tally.fail('WATCH_ENDED');
    this.#watching.reject(new Error(`a watch ended: ${message}`));
  }
}

/** The mark's last offset from the end of a message, which rarely changes. */
let lastDistance = 0;

/**
 * Returns the send time of the message's last value; undefined for a value from before the run. Plain loops are faster
 * here than calls into `Buffer`.
 */
function sendingTimeIn(message: Uint8Array): number | undefined {
  let start = message.length - lastDistance;
  if (!hasMarkAt(message, start)) {
    start = message.length - timeMark.length - time.byteLength;
    while (start >= 0 && !hasMarkAt(message, start)) start -= 1;
    if (start < 0) return undefined;
    lastDistance = message.length - start;
  }
  for (let at = 0; at < 8; at += 1) time.setUint8(at, message[start + timeMark.length + at] ?? 0);
  return time.getFloat64(0);
}

function hasMarkAt(message: Uint8Array, start: number): boolean {
  if (start < 0 || start >= message.length) return false;
  let same = 0;
  while (same < timeMark.length && message[start + same] === timeMark[same]) same += 1;
  return same === timeMark.length;
}
