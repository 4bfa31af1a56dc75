/**
 * A node cannot tell a process that exits from a connection that breaks, so it keeps the leases of ordered messages.
 * Therefore an exiting program waits while the consumer thread settles its messages and ends its calls.
 */

/** How long an exit waits for the cluster: longer than a poll. The leases of the remaining messages then run out. */
const exitMsMax = 1500;

/** Shared memory: 1 once all consumers have ended, and the number of those that have not. */
export type Countdown = Int32Array;

/** Each tells a consumer to leave, and to call `countDown` then. */
const consumers = new Set<(countdown: Countdown) => void>();

/** Returns a function that undoes the call. */
export function leaveAtExit(leave: (countdown: Countdown) => void): () => void {
  if (consumers.size === 0) process.on('exit', onExit);
  consumers.add(leave);
  return () => {
    consumers.delete(leave);
    if (consumers.size === 0) process.off('exit', onExit);
  };
}

export function countDown(countdown: Countdown): void {
  if (Atomics.sub(countdown, 1, 1) > 1) return;
  Atomics.store(countdown, 0, 1);
  Atomics.notify(countdown, 0);
}

function onExit(): void {
  const countdown = new Int32Array(new SharedArrayBuffer(8));
  countdown[1] = consumers.size;
  for (const leave of consumers) leave(countdown);
  Atomics.wait(countdown, 0, 0, exitMsMax);
}
