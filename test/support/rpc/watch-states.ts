/** Adapts a watch to an async generator, for tests. */
import type { Receiver, WatchedState, WatchParams, WatchPort } from '../../../service/index.ts';

type WatchEvent =
  | { readonly kind: 'state'; readonly state: WatchedState }
  | { readonly kind: 'end' }
  | { readonly kind: 'failure'; readonly error: unknown };

/** Requests one state per pull. Ends when `signal` is aborted or the watch ends. */
export async function* pullStates(
  watches: WatchPort,
  params: WatchParams,
  signal: AbortSignal,
): AsyncGenerator<WatchedState, void, undefined> {
  let emit = ignore;
  const receiver: Receiver<WatchedState> = {
    onNext: (state) => emit({ kind: 'state', state }),
    onEnd: (error) => emit(error === undefined ? { kind: 'end' } : { kind: 'failure', error }),
  };
  const source = watches.watch(params, receiver);
  const onAbort = (): void => {
    source.close();
    receiver.onEnd();
  };
  signal.addEventListener('abort', onAbort);
  try {
    while (!signal.aborted) {
      const event = await new Promise<WatchEvent>((resolve) => {
        emit = resolve;
        source.pull();
      });
      if (event.kind === 'state') yield event.state;
      else if (event.kind === 'end') return;
      else throw event.error;
    }
  } finally {
    signal.removeEventListener('abort', onAbort);
    source.close();
  }
}

function ignore(_event: WatchEvent): void {
  // No state has been requested yet.
}
