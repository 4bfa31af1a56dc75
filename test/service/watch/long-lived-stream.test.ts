import { expect, test } from 'vitest';
import { asMonotonicMs } from '../../../base/brand.ts';
import type { MonotonicMs } from '../../../base/brand.ts';
import {
  DeadlineExceededError,
  DivergedError,
  NoLeaderError,
  SlowReaderError,
  StoppingError,
} from '../../../api/errors.ts';
import { sourceOf } from '../../../service/watch/generator-source.ts';
import { LongLivedStream } from '../../../service/watch/long-lived-stream.ts';
import { pullMessages } from '../../../service/watch/pulled-messages.ts';
import type { Receiver, Source } from '../../../service/index.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { defaultAccess } from '../../../service/index.ts';

/** A fake read barrier. */
type Barrier = (deadline: MonotonicMs) => Promise<void>;

/** A source whose states the test supplies, one per request. */
class FakeSource {
  #wake: (() => void) | undefined;
  readonly #queue: (number | Error | 'end')[] = [];
  pullCount = 0;
  isFinished = false;

  put(item: number | Error | 'end'): void {
    this.#queue.push(item);
    this.#wake?.();
  }

  open(receiver: Receiver<number>): Source {
    const gone = new AbortController();
    return sourceOf(this.#generate(gone.signal), receiver, gone);
  }

  async *#generate(signal: AbortSignal): AsyncGenerator<number, void, undefined> {
    try {
      signal.addEventListener('abort', () => this.#wake?.());
      for (;;) {
        this.pullCount++;
        while (this.#queue.length === 0 && !signal.aborted) {
          await new Promise<void>((resolve) => {
            this.#wake = resolve;
          });
        }
        const item = this.#queue.shift();
        if (item === undefined || item === 'end') return;
        if (item instanceof Error) throw item;
        yield item;
      }
    } finally {
      this.isFinished = true;
    }
  }
}

const confirmed = { kind: 'lease', confirm: () => true } as const;

function setUp(
  options: {
    readonly timeoutMs?: number;
    readonly barrier?: Barrier;
    readonly encodes?: boolean;
  } = {},
) {
  const { timeoutMs, barrier, encodes = true } = options;
  const clock = new ManualClock();
  const watch = new FakeSource();
  const gateway = {
    isDiverged: false,
    readBarrier: async ({ deadline }: { readonly deadline: MonotonicMs }) => {
      await barrier?.(deadline);
      return confirmed;
    },
  };
  const gone = new AbortController();
  let last: number | undefined;
  const messageOptions = {
    deadline: timeoutMs === undefined ? undefined : asMonotonicMs(clock.monotonic() + timeoutMs),
    grant: defaultAccess,
    open: (receiver: Receiver<number>) => watch.open(receiver),
    // A repeated state produces no message.
    encoder: {
      encode: (state: number) => {
        if (!encodes) throw new Error('damaged');
        if (state === last) return undefined;
        last = state;
        return Uint8Array.of(state);
      },
    },
    encodeKeepAlive: () => new Uint8Array(),
  };
  const messages = pullMessages(
    (sink) => new LongLivedStream({ clock, gateway }, messageOptions, { sink }),
    gone.signal,
  );
  const received: (number | 'alive' | 'end' | Error)[] = [];
  const read = async (): Promise<void> => {
    try {
      const { value, done } = await messages.next();
      received.push(done === true ? 'end' : (value[0] ?? 'alive'));
    } catch (error) {
      if (error instanceof Error) received.push(error);
    }
  };
  return { clock, watch, gateway, gone, messages, received, read };
}

test('a state is sent when it arrives, and the next is requested once it was read', async () => {
  const { clock, watch, received, read } = setUp();
  watch.put(1);
  watch.put(2);
  void read();
  await clock.run();
  expect([received, watch.pullCount]).toEqual([[1], 1]);
  void read();
  await clock.run();
  expect([received, watch.pullCount]).toEqual([[1, 2], 2]);
});

test('a keepalive is sent after every five seconds without a new message', async () => {
  const { clock, watch, received, read } = setUp();
  watch.put(1);
  const readOn = async (): Promise<void> => {
    for (;;) await read();
  };
  void readOn();
  await clock.advance(4999);
  expect(received).toEqual([1]);
  await clock.advance(1);
  expect(received).toEqual([1, 'alive']);
  for (let second = 0; second < 10; second++) {
    watch.put(1);
    await clock.advance(1000);
  }
  expect(received).toEqual([1, 'alive', 'alive', 'alive']);
  watch.put(7);
  await clock.run();
  expect(received.at(-1)).toBe(7);
});

test('a deadline ends a silent watch and a busy one, and frees it', async () => {
  const { clock, watch, received, read } = setUp({ timeoutMs: 7000 });
  watch.put(1);
  void read();
  await clock.run();
  void read();
  await clock.advance(6000);
  void read();
  await clock.advance(1000);
  expect(received).toEqual([1, 'alive', expect.any(DeadlineExceededError)]);
  expect(watch.isFinished).toBe(true);
  const busy = setUp({ timeoutMs: 7000 });
  busy.watch.put(1);
  busy.clock.jump(7000);
  await busy.read();
  expect(busy.received).toEqual([expect.any(DeadlineExceededError)]);
});

test('timers are at least 1 ms long on a clock with fractions', async () => {
  for (const fraction of [0.1, 0.2, 0.3, 1 / 3, 0.7, 0.01]) {
    const { clock, watch, received, read } = setUp();
    const waits: number[] = [];
    const after = clock.after.bind(clock);
    clock.after = (delayMs, callback) => {
      waits.push(delayMs);
      return after(delayMs, callback);
    };
    watch.put(1);
    await read();
    clock.jump(fraction);
    void read();
    await clock.run();
    clock.jump(4999.9999999);
    await clock.advance(2);
    expect(received).toEqual([1, 'alive']);
    expect(Math.min(...waits)).toBeGreaterThanOrEqual(1);
  }
});

test('an aborted caller ends the watch, and frees it', async () => {
  const { clock, watch, gone, received, read } = setUp();
  void read();
  await clock.run();
  gone.abort();
  await clock.run();
  expect([received, watch.isFinished]).toEqual([['end'], true]);
});

test('a caller that stops iterating frees the watch', async () => {
  const { watch, messages, read } = setUp();
  watch.put(1);
  await read();
  await messages.return();
  expect(watch.isFinished).toBe(true);
});

test('a node shutdown ends the stream with an error that says what to do', async () => {
  const { watch, received, read } = setUp();
  watch.put('end');
  await read();
  expect(received).toEqual([expect.any(StoppingError)]);
  expect(String(received[0])).toContain('watch again on another node');
});

test("the source's error ends the stream", async () => {
  const { watch, received, read } = setUp();
  watch.put(new DivergedError());
  await read();
  expect(received).toEqual([expect.any(DivergedError)]);
});

test('the stream starts after a read barrier', async () => {
  const opening: (() => void)[] = [];
  const barrier: Barrier = async () => await new Promise((resolve) => void opening.push(resolve));
  const { clock, watch, received, read } = setUp({ barrier });
  watch.put(1);
  void read();
  await clock.run();
  expect([received, watch.pullCount, opening.length]).toEqual([[], 0, 1]);
  for (const open of opening) open();
  await clock.run();
  expect(received).toEqual([1]);
});

test('without a leader the stream starts from the local state after a second, or ends at its deadline', async () => {
  for (const [timeoutMs, waitMs, begun] of [
    [7000, 1000, 1],
    [300, 300, new DeadlineExceededError('not-applied')],
  ] as const) {
    const waits: number[] = [];
    const { clock, watch, received, read } = setUp({
      timeoutMs,
      barrier: async (deadline) => {
        const leftMs = deadline - clock.monotonic();
        waits.push(leftMs);
        await new Promise<void>((resolve) => void clock.after(leftMs, resolve));
        throw new NoLeaderError();
      },
    });
    watch.put(1);
    void read();
    await clock.advance(waitMs - 1);
    expect(received).toEqual([]);
    await clock.advance(1);
    expect(waits).toEqual([waitMs]);
    expect(received).toEqual([begun]);
  }
});

test('any other barrier error ends the stream', async () => {
  const { watch, received, read } = setUp({
    barrier: async () => await Promise.reject(new DivergedError()),
  });
  watch.put(1);
  await read();
  expect(received).toEqual([expect.any(DivergedError)]);
});

test('a state is not sent if the node diverged after it was read', async () => {
  const { watch, gateway, received, read } = setUp();
  watch.put(1);
  await read();
  watch.put(2);
  gateway.isDiverged = true;
  await read();
  expect(received).toEqual([1, expect.any(DivergedError)]);
  expect(watch.isFinished).toBe(true);
});

test('an encoding error ends the stream', async () => {
  const { watch, received, read } = setUp({ encodes: false });
  watch.put(1);
  await read();
  expect(received).toEqual([expect.objectContaining({ message: 'damaged' })]);
  expect(watch.isFinished).toBe(true);
});

test('a node that stalled during the barrier sends a state first, not a keepalive', async () => {
  const opening: (() => void)[] = [];
  const barrier: Barrier = async () => await new Promise((resolve) => void opening.push(resolve));
  const { clock, watch, received, read } = setUp({ barrier });
  void read();
  await clock.run();
  clock.jump(60_000);
  for (const open of opening) open();
  await clock.run();
  expect(received).toEqual([]);
  watch.put(1);
  await clock.run();
  expect(received).toEqual([1]);
});

test('a diverged node sends no keepalive', async () => {
  const { clock, gateway, watch, received, read } = setUp();
  watch.put(1);
  await read();
  void read();
  await clock.run();
  gateway.isDiverged = true;
  await clock.advance(5000);
  expect(received).toEqual([1, expect.any(DivergedError)]);
});

test('a write that stalls for 30 s ends the stream, regardless of the silence before it', async () => {
  const clock = new ManualClock();
  const gateway = { isDiverged: false, readBarrier: async () => await Promise.resolve(confirmed) };
  const watch = new FakeSource();
  const written: (() => void)[] = [];
  const ends: unknown[] = [];
  const options = {
    grant: defaultAccess,
    open: (receiver: Receiver<number>) => watch.open(receiver),
    encoder: { encode: (state: number) => Uint8Array.of(state) },
    encodeKeepAlive: () => new Uint8Array(),
  };
  const sink = {
    isTimed: true,
    tryWrite: (_: Uint8Array, onSent: () => void) => written.push(onSent) > 0,
    end: (error?: unknown) => void ends.push(error),
  };
  const stream = new LongLivedStream({ clock, gateway }, options, { sink });
  watch.put(1);
  await clock.run();
  written[0]?.();
  await clock.run();
  // The process stalls, so its timers are overdue when the next state arrives.
  clock.jump(60_000);
  watch.put(2);
  await clock.run();
  expect([written.length, ends]).toEqual([2, []]);
  await clock.advance(29_000);
  expect(ends).toEqual([]);
  await clock.advance(6000);
  expect(ends).toEqual([expect.any(SlowReaderError)]);
  stream.close();
  expect(ends).toHaveLength(1);
});
