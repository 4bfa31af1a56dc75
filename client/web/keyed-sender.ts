import { bytesOfWrite } from '../internal/call-sizes.ts';
import type { Calls } from '../internal/calls.ts';
import { Pacer } from '../internal/pacer.ts';
import type { Sender } from '../internal/sender.ts';
import { WriteBatcher } from '../internal/write-batcher.ts';

function randomKey(): Uint8Array {
  return crypto.getRandomValues(new Uint8Array(16));
}

/** Gives each commit a random idempotency key, so that it needs no session. */
export function keyedSender(calls: Calls, newKey: () => Uint8Array = randomKey): Sender {
  const { client } = calls;
  const commit: Sender['commit'] = (write, deadline, send) => {
    const key = newKey();
    // Once another commit has the key, this one is refused.
    const barrier = (): Promise<unknown> =>
      client.atomicOnce({ checks: [], mutations: [] }, key, {});
    return send({ idempotencyKey: key }, barrier, () =>
      client.atomicOnce(write, key, deadline.limits),
    );
  };
  // A batch or a queue would belong to one request of workerd.
  if (calls.isolatesRequests) return { commit };
  const pacer = new Pacer(calls.clock);
  return {
    writes: new WriteBatcher(calls),
    commit(write, deadline, send) {
      const start = (): ReturnType<typeof commit> => commit(write, deadline, send);
      return write.after ? pacer.run(deadline, () => bytesOfWrite(write), start) : start();
    },
  };
}
