import type { Calls } from '../internal/calls.ts';
import type { Sender } from '../internal/sender.ts';

/** Gives each commit a random idempotency key, so that it needs no session and shares nothing with other calls. */
export function keyedSender({ client }: Calls): Sender {
  return {
    commit(write, { timeoutMs, excludesQueueTime, signal }, onSent) {
      const key = crypto.getRandomValues(new Uint8Array(16));
      onSent();
      return client.atomicOnce(write, key, {
        timeoutMs,
        signal,
        excludesTransferTime: excludesQueueTime,
      });
    },
  };
}
