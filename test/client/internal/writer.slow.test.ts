import { describe, expect, test, vi } from 'vitest';
import { asWallMs } from '../../../base/brand.ts';
import { KvorumCallError } from '../../../client/core/errors.ts';
import { ClientSession } from '../../../client/core/session.ts';
import type { AtomicOutcome } from '../../../client/core/codec/kv-codec.ts';
import type { CallOptions } from '../../../client/core/router.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { openWriter } from '../order/fake-store.ts';

const write = { checks: [], mutations: [] };
const committed: AtomicOutcome = { kind: 'committed', versionstamp: new Uint8Array(10) };

function failure(code: string, outcome: 'not-applied' | 'unknown'): KvorumCallError {
  const fields = { code, outcome, retryable: false, grpcCode: 9, endpoint: 'a:1' };
  return new KvorumCallError(code, fields);
}

/** Returns a writer whose commits are handled by the callback, which gets the session id and sequence number. */
function writerOn(
  respond: (session: number, seq: number) => Promise<AtomicOutcome>,
  /** How long it takes to open a session. */
  openMs = 0,
): {
  readonly writer: ReturnType<typeof openWriter>;
  readonly clock: ManualClock;
  readonly sessions: () => number;
} {
  const clock = new ManualClock();
  let sessions = 0;
  const openSession = async (
    ttlMs: number,
    { timeoutMs = Infinity }: CallOptions = {},
  ): Promise<ClientSession<CallOptions>> =>
    await ClientSession.open<CallOptions>(
      ttlMs,
      {
        open: async () => {
          sessions += 1;
          const session = sessions;
          const isLate = timeoutMs < openMs;
          if (openMs > 0) {
            await new Promise<void>((resolve) => {
              clock.after(Math.min(openMs, timeoutMs), resolve);
            });
          }
          if (isLate) throw failure('DEADLINE_EXCEEDED', 'not-applied');
          return session;
        },
        close: async () => await Promise.resolve(),
        atomic: async (_, { id, seq }) => await respond(id, seq),
      },
      {},
    );
  return { writer: openWriter({ openSession }, clock), clock, sessions: () => sessions };
}

const options = { timeoutMs: 1000 };
const noop = (): void => undefined;

describe('commits', () => {
  test('share a session, and open another when 64 are in flight', async () => {
    const held: (() => void)[] = [];
    const { writer, sessions } = writerOn(
      async () =>
        await new Promise((resolve) => {
          held.push(() => resolve(committed));
        }),
    );
    const all = Array.from({ length: 65 }, async () => await writer.commit(write, options, noop));
    for (let turn = 0; turn < 1000 && held.length < 65; turn += 1) await Promise.resolve();
    expect(held).toHaveLength(65);
    expect(sessions()).toBe(2);
    for (const release of held) release();
    expect(await Promise.all(all)).toHaveLength(65);
  });

  test('are retried in a new session if theirs expired and nothing was applied', async () => {
    const { writer, sessions } = writerOn(async (session) => {
      if (session === 1) throw failure('SESSION_EXPIRED', 'not-applied');
      return await Promise.resolve(committed);
    });
    expect(await writer.commit(write, options, noop)).toEqual(committed);
    expect(sessions()).toBe(2);
  });

  test('are not retried if an earlier attempt may have been applied', async () => {
    const { writer, sessions } = writerOn(
      async () => await Promise.reject(failure('SESSION_EXPIRED', 'unknown')),
    );
    await expect(writer.commit(write, options, noop)).rejects.toThrow('SESSION_EXPIRED');
    expect(sessions()).toBe(1);
  });

  test('get another session if the machine was suspended while theirs was opened', async () => {
    const { writer, clock, sessions } = writerOn(() => Promise.resolve(committed), 10);
    const outcome = writer.commit(write, { timeoutMs: 1000 }).catch((error) => error);
    clock.wallOffsetMs += 3_600_000;
    await clock.advance(1000);
    expect([await outcome, sessions()]).toEqual([committed, 2]);
  });

  test('do not reuse a session that was idle for over a minute', async () => {
    const { writer, clock, sessions } = writerOn(async () => await Promise.resolve(committed));
    await writer.commit(write, options, noop);
    await clock.advance(61_000);
    await writer.commit(write, options, noop);
    expect(sessions()).toBe(2);
  });

  test.each([
    ['one long freeze', [140_000]],
    ['several short ones', [50_000, 50_000, 50_000]],
  ])('leave a session whose writes were in flight during %s', async (_, freezes) => {
    const used: number[] = [];
    const { writer, clock } = writerOn(async (session) => {
      used.push(session);
      return await new Promise(noop);
    });
    const wall = vi.spyOn(clock, 'wall');
    for (const ms of [0, ...freezes]) {
      wall.mockReturnValue(asWallMs(clock.wall() + ms));
      void writer.commit(write, options, noop);
      await clock.run();
    }
    expect([used.at(0), used.at(-1)]).toEqual([1, 2]);
  });

  test('keep a session for as long as they complete', async () => {
    const { writer, clock, sessions } = writerOn(async () => await Promise.resolve(committed));
    for (let turn = 0; turn < 5; turn += 1) {
      await writer.commit(write, options, noop);
      await clock.advance(50_000);
    }
    expect(sessions()).toBe(1);
  });

  test('that are aborted beforehand are not sent', async () => {
    const { writer } = writerOn(async () => await Promise.resolve(committed));
    const signal = AbortSignal.abort(new Error('cancelled'));
    let isSent = false;
    const commit = writer.commit(write, { ...options, signal }, () => {
      isSent = true;
    });
    await expect(commit).rejects.toMatchObject({ outcome: 'not-applied' });
    expect(isSent).toBe(false);
  });

  test('that wait for a session each keep their own deadline', async () => {
    const { writer, clock } = writerOn(async () => await Promise.resolve(committed), 500);
    const startedAt = clock.monotonic();
    const end = async (timeoutMs: number): Promise<unknown> =>
      await writer.commit(write, { timeoutMs }, noop).then(
        () => 'committed',
        (error: unknown) => [(error as KvorumCallError).code, clock.monotonic() - startedAt],
      );
    // The commit that starts opening the session times out first.
    const ends = Promise.all([end(100), end(200), end(10_000)]);
    await clock.advance(2000);
    expect(await ends).toEqual([
      ['DEADLINE_EXCEEDED', 50],
      ['DEADLINE_EXCEEDED', 150],
      'committed',
    ]);
  });

  test('that wait during an outage share one open attempt at a time, and fail with its error', async () => {
    const clock = new ManualClock();
    let attempts = 0;
    const openSession = async (
      _: number,
      { timeoutMs = 0 }: CallOptions = {},
    ): Promise<ClientSession<CallOptions>> => {
      attempts += 1;
      await new Promise<void>((resolve) => {
        clock.after(timeoutMs, resolve);
      });
      throw new KvorumCallError('no connection', {
        code: 'UNREACHABLE',
        outcome: 'not-applied',
        retryable: true,
        grpcCode: 14,
        endpoint: 'a:1',
      });
    };
    const writer = openWriter({ openSession }, clock);
    const codes = new Set<unknown>();
    for (let at = 0; at < 100; at += 1) {
      void writer.commit(write, { timeoutMs: 5000 }, noop).catch((error: KvorumCallError) => {
        codes.add(error.code);
      });
      await clock.advance(10);
    }
    await clock.advance(6000);
    expect([...codes]).toEqual(['UNREACHABLE']);
    expect(attempts).toBeLessThan(8);
  });

  test('beyond 4096 wait past their default timeout while others complete', async () => {
    const held: (() => void)[] = [];
    const { writer, clock, sessions } = writerOn(
      async () =>
        await new Promise((resolve) => {
          held.push(() => resolve(committed));
        }),
    );
    let count = 0;
    const all = Array.from({ length: 4096 + 50 }, async () => {
      await writer.commit(write, { ...options, isDefault: true }, noop);
      count += 1;
    });
    const withOwnTimeout = writer.commit(write, options, noop).catch((error: unknown) => error);
    await clock.run();
    expect([sessions(), held.length]).toEqual([64, 4096]);
    for (const done of [10, 20, 30, 40, 50]) {
      await clock.advance(900);
      for (const respond of held.splice(0, 10)) respond();
      await clock.run();
      expect([count, held.length]).toEqual([done, 4096]);
    }
    for (const respond of held) respond();
    await Promise.all(all);
    expect(await withOwnTimeout).toMatchObject({ code: 'OVERLOADED', outcome: 'not-applied' });
  });

  test('that are queued time out if no other commit completes', async () => {
    const { writer, clock } = writerOn(async () => await new Promise(() => undefined));
    const ends: unknown[] = [];
    for (let at = 0; at < 4097; at += 1) {
      void writer
        .commit(write, { ...options, isDefault: true }, noop)
        .catch((error: unknown) => ends.push(error));
    }
    await clock.advance(949);
    expect(ends).toEqual([]);
    await clock.advance(1);
    expect(ends).toMatchObject([{ code: 'OVERLOADED', outcome: 'not-applied' }]);
  });

  test('started in a slow tick count their timeout from its end', async () => {
    const clock = new ManualClock();
    let respond: (() => void) | undefined;
    const openSession = async (): Promise<ClientSession<CallOptions>> => {
      await new Promise<void>((resolve) => {
        respond = resolve;
      });
      return await ClientSession.open<CallOptions>(
        1000,
        {
          open: async () => await Promise.resolve(1),
          close: async () => await Promise.resolve(),
          atomic: async () => await Promise.resolve(committed),
        },
        {},
      );
    };
    const writer = openWriter({ openSession }, clock);
    const commit = writer.commit(write, { ...options, isDefault: true }, noop);
    clock.jump(5000);
    await clock.advance(1);
    respond?.();
    expect(await commit).toEqual(committed);
  });

  test('beyond the queue limit are rejected', async () => {
    const clock = new ManualClock();
    // This many timers would take the manual clock a minute.
    clock.after = () => ({ cancel: noop });
    const client = { openSession: async () => await new Promise<never>(() => undefined) };
    const writer = openWriter(client, clock);
    for (let at = 0; at < 65_536; at += 1) void writer.commit(write, options, noop);
    await expect(writer.commit(write, options, noop)).rejects.toMatchObject({ code: 'OVERLOADED' });
  });

  test('that are queued when the writer closes are not sent', async () => {
    const sent: number[] = [];
    const { writer, clock } = writerOn(async (_, seq) => {
      sent.push(seq);
      return await Promise.resolve(committed);
    }, 500);
    const failed = writer
      .commit(write, { timeoutMs: 10_000 }, noop)
      .catch((error: unknown) => String(error));
    await clock.advance(100);
    await writer.close();
    await clock.advance(1000);
    expect(await failed).toContain('Bad resource ID');
    expect(sent).toEqual([]);
  });
});

test.each([
  [4, 1],
  [32, 8],
  [400, 64],
])('%i concurrent commits spread over %i sessions', async (count, expected) => {
  const used = new Set<number>();
  const { writer, sessions } = writerOn(async (session) => {
    used.add(session);
    return await Promise.resolve(committed);
  });
  for (let round = 0; round < 70; round += 1) {
    await Promise.all(
      Array.from({ length: count }, async () => await writer.commit(write, options, noop)),
    );
  }
  expect([sessions(), used.size]).toEqual([expected, expected]);
  used.clear();
  for (let round = 0; round < 3; round += 1) await writer.commit(write, options, noop);
  expect([...used]).toEqual([1]);
});
