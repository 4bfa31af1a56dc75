/**
 * Server-sent events, read with `fetch`: `EventSource` sends no headers, and does not say why it failed.
 *
 * A page may call itself live only while the status is `open`, which takes an event: a stream also connects while the
 * cluster is unreachable. After a failure or a silence, `error` stays until the next event.
 */
import { EventSourceParserStream } from 'eventsource-parser/stream';
import { use, useEffect, useEffectEvent, useState, useSyncExternalStore } from 'react';
import type { ApiFailure } from '../../server/types.ts';
import { ApiError, request } from './client.ts';
import { ConsoleErrorContext } from './reading.ts';

const reconnectMs = 1000;
/** Two of the server's keep-alive comments, and a margin. */
const silentMsDefault = 35_000;

const broken = new ApiError(0, { code: 'OVERDUE', message: 'the live updates have stopped' });

/** Asking again would get the same answer. */
const refusals =
  /^(?:INVALID_|LOGIN_REQUIRED|UNAUTHENTICATED|PERMISSION_DENIED|NOT_APPLICABLE)|NOT_FOUND$/;

type StreamState = {
  readonly status: 'connecting' | 'open' | 'retrying' | 'refused';
  /** Why the stream is retrying or was refused. */
  readonly error?: Error;
};

const connecting: StreamState = { status: 'connecting' };

type Listener<Data> = (data: Data, event: string) => void;

/**
 * Calls `onEvent` with the JSON of each event at `/api<path>`, and reconnects until the server refuses. Events between
 * two connections are lost, so a stream should begin with the current state.
 *
 * A connection that brings nothing for `silentMs` counts as broken.
 *
 * A hidden tab disconnects, because a browser has only six connections to a host for all its tabs.
 */
export function useEventStream<Data>(
  path: string | undefined,
  onEvent: Listener<Data>,
  silentMs = silentMsDefault,
): StreamState {
  const [latest, setLatest] = useState({ path, state: connecting });
  const listener = useEffectEvent(onEvent);
  const isHidden = useSyncExternalStore(onVisibilityChange, () => document.hidden);
  useEffect(() => {
    if (path === undefined || isHidden) return undefined;
    const abort = new AbortController();
    void follow<Data>(
      { path, silentMs },
      abort.signal,
      (data, event) => listener(data, event),
      (state) => setLatest({ path, state }),
    );
    return () => {
      abort.abort();
      setLatest({ path, state: connecting });
    };
  }, [path, isHidden, silentMs]);
  const consoleError = use(ConsoleErrorContext);
  if (consoleError !== undefined) return { status: 'retrying', error: consoleError };
  return latest.path === path ? latest.state : connecting;
}

function onVisibilityChange(listener: () => void): () => void {
  document.addEventListener('visibilitychange', listener);
  return () => document.removeEventListener('visibilitychange', listener);
}

type Source = { readonly path: string; readonly silentMs: number };

async function follow<Data>(
  source: Source,
  signal: AbortSignal,
  onEvent: Listener<Data>,
  onState: (state: StreamState) => void,
): Promise<void> {
  for (;;) {
    const error = await read(source, signal, onEvent, () => onState({ status: 'open' }));
    if (signal.aborted) return;
    const willRetry = !refusals.test(error.code);
    onState({ status: willRetry ? 'retrying' : 'refused', error });
    if (!willRetry) return;
    await new Promise((resolve) => setTimeout(resolve, reconnectMs));
  }
}

/** Reads one connection to its end. Returns the error that ended it. */
async function read<Data>(
  { path, silentMs }: Source,
  signal: AbortSignal,
  onEvent: Listener<Data>,
  onOpen: () => void,
): Promise<ApiError> {
  const connection = new AbortController();
  const end = (): void => connection.abort();
  if (signal.aborted) return broken;
  signal.addEventListener('abort', end);
  let timer = setTimeout(end, silentMs);
  const watchdog = new TransformStream<BufferSource, BufferSource>({
    transform: (chunk, next) => {
      clearTimeout(timer);
      timer = setTimeout(end, silentMs);
      next.enqueue(chunk);
    },
  });
  try {
    const { body } = await request(path, { signal: connection.signal });
    if (body === null) return broken;
    let isOpen = false;
    const events = body
      .pipeThrough(watchdog)
      .pipeThrough(new TextDecoderStream())
      .pipeThrough(new EventSourceParserStream());
    // Safari cannot iterate over a stream.
    const reader = events.getReader();
    for (
      let next = await reader.read();
      !next.done && !connection.signal.aborted;
      next = await reader.read()
    ) {
      const { data, event = 'message' } = next.value;
      if (event === 'failure') return new ApiError(200, (JSON.parse(data) as ApiFailure).error);
      if (!isOpen) onOpen();
      isOpen = true;
      onEvent(JSON.parse(data) as Data, event);
    }
    return broken;
  } catch (error) {
    // A connection that broke says little. The next attempt finds the reason.
    return error instanceof ApiError ? error : broken;
  } finally {
    clearTimeout(timer);
    signal.removeEventListener('abort', end);
    end();
  }
}
