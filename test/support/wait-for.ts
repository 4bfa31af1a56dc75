import { poll } from '../../tools/launcher/poll.ts';

type Pending = false | undefined;

/**
 * Polls until `probe` returns something other than `false` or `undefined`, ignoring its errors. After `timeoutMs`,
 * throws with `what` and the last error.
 */
export async function waitFor<T>(
  what: string,
  probe: () => Promise<T | Pending> | T | Pending,
  timeoutMs = 40_000,
  intervalMs = 10,
): Promise<T> {
  let lastError: unknown = 'the probe never returned a value';
  const attempt = async (): Promise<T | undefined> => {
    try {
      const value = await probe();
      return value === false ? undefined : value;
    } catch (error) {
      lastError = error;
      return undefined;
    }
  };
  const value = await poll(attempt, { timeoutMs, intervalMs });
  if (value !== undefined) return value;
  throw new Error(`timed out after ${timeoutMs} ms waiting for ${what} (${String(lastError)})`);
}
