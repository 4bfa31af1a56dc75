/** A client that finds and checks its cluster at the first call, and tries again at later calls until it has. */
import type { ClientParts } from './assembly.ts';
import { cancelledError } from './core/call-failures.ts';
import type { KvClient } from './core/client.ts';
import { isUnavailable, KvorumCallError, notApplied } from './core/errors.ts';
import type { CallOptions } from './core/router.ts';

/** A call that waits looks this often at its signal and its deadline. */
const checkMs = 250;

/** `open` must give its client the same parts. */
export function lazyClient(
  { clock, connection, tokens, seen, timeoutMs }: ClientParts,
  open: () => Promise<KvClient>,
): KvClient {
  let opened: KvClient | undefined;
  let opening: Promise<void> | undefined;
  let failure = notApplied('UNREACHABLE', 'no node has responded yet');
  let isClosed = false;
  const waiters = new Set<(error?: unknown) => void>();

  const tryOpen = async (): Promise<void> => {
    let final: unknown;
    try {
      opened = await open();
      if (isClosed) close();
    } catch (error) {
      if (error instanceof KvorumCallError && isUnavailable(error))
        failure = error.withOutcome('not-applied');
      else final = error;
    }
    opening = undefined;
    if (opened || final !== undefined) for (const wake of waiters) wake(final);
  };

  const whenOpen = async ({
    timeoutMs: limitMs = timeoutMs,
    signal,
  }: CallOptions = {}): Promise<KvClient> => {
    for (const deadline = clock.monotonic() + limitMs; ;) {
      if (opened) return opened;
      const now = clock.monotonic();
      if (isClosed || signal?.aborted === true) throw cancelledError('', false);
      if (now >= deadline) throw failure;
      opening ??= tryOpen();
      await new Promise<void>((resolve, reject) => {
        const wake = (error?: unknown): void => {
          timer.cancel();
          waiters.delete(wake);
          if (error === undefined) resolve();
          else reject(error);
        };
        const timer = clock.after(Math.min(checkMs, deadline - now), () => {
          connection.onFailure(failure, now);
          connection.warning?.onFailure(failure, { beganAt: now, timeoutMs: limitMs });
          wake();
        });
        waiters.add(wake);
      });
    }
  };

  /** The opening and the call share one time limit. */
  const call = <Options extends CallOptions | undefined, T>(
    options: Options,
    use: (client: KvClient, options: Options) => Promise<T>,
  ): Promise<T> => {
    if (opened) return use(opened, options);
    const deadline = clock.monotonic() + (options?.timeoutMs ?? timeoutMs);
    return whenOpen(options).then((client) =>
      use(client, { ...options, timeoutMs: Math.max(0, deadline - clock.monotonic()) }),
    );
  };

  /** Like the streams of an open client, this ends normally when the signal aborts. */
  async function* streamOnceOpen<T>(
    options: CallOptions | undefined,
    use: (client: KvClient) => AsyncGenerator<T, void, undefined>,
  ): AsyncGenerator<T, void, undefined> {
    const client = await whenOpen(options).catch((error: unknown) => {
      if (options?.signal?.aborted !== true) throw error;
    });
    if (client) yield* use(client);
  }
  const stream: typeof streamOnceOpen = (options, use) =>
    opened ? use(opened) : streamOnceOpen(options, use);

  function close(): void {
    isClosed = true;
    opened?.close();
    for (const wake of waiters) wake();
  }

  return {
    tokens,
    get movedAt() {
      return opened?.movedAt ?? -Infinity;
    },
    get seenVersionstamp() {
      return seen.versionstamp;
    },
    call: (method, request, options) =>
      call(options, (client, left) => client.call(method, request, left)),
    get: (keys, options) => call(options, (client, left) => client.get(keys, left)),
    validate: (checks, options) => call(options, (client, left) => client.validate(checks, left)),
    atomicOnce: (write, key, options) =>
      call(options, (client, left) => client.atomicOnce(write, key, left)),
    openSession: (ttlMs, options) =>
      call(options, (client, left) => client.openSession(ttlMs, left)),
    list: (selector, options) => stream(options, (client) => client.list(selector, options)),
    watch: (keys, options) => stream(options, (client) => client.watch(keys, options)),
    watchList: (query, options) => stream(options, (client) => client.watchList(query, options)),
    changes: (range, options) => stream(options, (client) => client.changes(range, options)),
    // A consumer waits out any outage.
    listen: (params) =>
      call({ timeoutMs: Infinity, signal: params.signal }, (client) => client.listen(params)).catch(
        (error: unknown) => {
          if (opened || !(params.signal.aborted || isClosed)) throw error;
        },
      ),
    blobs: {
      upload: (source, commit, options) =>
        call(options, (client) => client.blobs.upload(source, commit, options)),
      read: (key, options) => stream(options, (client) => client.blobs.read(key, options)),
    },
    close,
  };
}
