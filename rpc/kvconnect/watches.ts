/**
 * KV Connect watches: a stream of frames, each with the state of all keys. Keep-alive frames flush the headers and fill
 * idle periods. The server always ends the stream cleanly, because clients reconnect after a clean end and some fail
 * after a broken one. A client whose token was revoked gets its 401 when it reconnects.
 *
 * No state is sent before a read barrier. A reconnecting client does not say what it has seen and would pass an older
 * state to its program; after the barrier, this node has everything that any node can have sent.
 */
import { owned } from '../../base/byte-arrays.ts';
import type { Clock } from '../../base/clock.ts';
import { within } from '../../base/waits.ts';
import { LongLivedStream, pullMessages } from '../../service/index.ts';
import type {
  Grant,
  GrantedWatches,
  HandlerGateway,
  Receiver,
  SharedBarrier,
  WatchedState,
} from '../../service/index.ts';
import type { HttpResponse } from '../http/http-port.ts';
import { DatabaseMovingError, keyBytesMax, StoppingError, watchGapMs } from '../../api/index.ts';
import { decodeWatch, requireSize } from './datapath-decoder.ts';
import { encodeWatchFrame, keepAliveFrame } from './datapath-encoder.ts';
import { toErrorResponse } from './failures.ts';
import { staleWatchMsMax, watchHeadMsMax } from './limits.ts';
import { releasing } from './releasing.ts';

const contentType = 'application/octet-stream';

export type WatchDeps = {
  readonly gateway: HandlerGateway;
  readonly clock: Clock;
  readonly watch: GrantedWatches;
  readonly barrier: SharedBarrier;
};

type Frames = AsyncGenerator<Uint8Array, void, undefined>;

/** Throws, or rejects with, a `KvorumError`. After it has returned, such errors only end the stream. */
export async function serveWatch(
  { gateway, clock, watch, barrier }: WatchDeps,
  call: {
    readonly grant: Grant;
    readonly body: Uint8Array;
    readonly signal: AbortSignal;
    /** The body throws `DatabaseMovingError` and `StoppingError`, so that the relay can continue the watch. */
    readonly isRelayed?: boolean;
  },
): Promise<HttpResponse> {
  const { body, signal, isRelayed = false, grant } = call;
  const keys = decodeWatch(owned(body));
  for (const key of keys) requireSize(key, keyBytesMax);
  const options = {
    grant,
    barrier: async () => await barrier.pass(signal),
    open: (receiver: Receiver<WatchedState>) => watch(grant, { keys, gapMs: watchGapMs }, receiver),
    encoder: { encode: ({ entries }: WatchedState) => encodeWatchFrame(keys, entries) },
    encodeKeepAlive: () => keepAliveFrame,
  };
  let endStates: (() => void) | undefined;
  const states = pullMessages((sink) => {
    endStates = () => sink.end();
    return new LongLivedStream({ gateway, clock }, options, { sink });
  }, signal);
  const first = states.next();
  // Rejections surface here, while a status can still be sent. A missing leader surfaces later, as a clean end:
  // `@deno/kv` reconnects forever after that, but exits after ten 503 responses.
  await within(clock, watchHeadMsMax, first);
  const end = (): void => {
    signal.removeEventListener('abort', end);
    void states.return();
  };
  signal.addEventListener('abort', end);
  if (signal.aborted) end();
  // The wait for the barrier is short anyway, and each end doubles the pause before `@deno/kv` reconnects.
  const onDraining = (): void => void first.then(endStates, endStates);
  const chunks = frames(first, states, { gateway, clock }, isRelayed);
  return { status: 200, contentType, body: releasing(chunks, end), onDraining };
}

async function* frames(
  first: Promise<IteratorResult<Uint8Array, void>>,
  states: Frames,
  { gateway, clock }: Pick<WatchDeps, 'gateway' | 'clock'>,
  isRelayed: boolean,
): Frames {
  yield keepAliveFrame;
  try {
    const { done, value } = await first;
    // A diverged node sends no state (rule H-2).
    if (done === true || gateway.isDiverged) return;
    yield value;
    let confirmedAtMs: number = clock.monotonic();
    for await (const frame of states) {
      const nowMs = clock.monotonic();
      confirmedAtMs = Math.max(confirmedAtMs, nowMs - (gateway.ageMs() ?? Infinity));
      // Another keep-alive would hold the client on a stale node while others may have newer data.
      if (nowMs - confirmedAtMs >= staleWatchMsMax) return;
      yield frame;
    }
  } catch (error) {
    if (isRelayed && (error instanceof DatabaseMovingError || error instanceof StoppingError))
      throw error;
    // The client learns the error when it reconnects. Errors that are fatal to the node propagate.
    if (toErrorResponse(error) === undefined) throw error;
  }
}
