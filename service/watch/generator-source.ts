/** Adapts an async generator to a `Source`. */
import type { Receiver, Source } from '../ports/watch.ts';

/** Closing aborts `gone`, which ends a pending wait, and returns the generator, which frees an idle one. */
export function sourceOf<Item>(
  item: AsyncGenerator<Item, void, undefined>,
  receiver: Receiver<Item>,
  gone: AbortController,
): Source {
  const deliver = ({ value, done }: IteratorResult<Item, void>): void => {
    if (gone.signal.aborted) return;
    if (done === true) receiver.onEnd();
    else receiver.onNext(value);
  };
  const fail = (error: unknown): void => {
    if (!gone.signal.aborted) receiver.onEnd(error);
  };
  return {
    pull: () => {
      item.next().then(deliver, fail);
    },
    close: () => {
      gone.abort();
      void item.return();
    },
  };
}
