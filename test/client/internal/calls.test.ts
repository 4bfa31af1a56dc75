import { describe, expect, test } from 'vitest';
import { Calls } from '../../../client/internal/calls.ts';
import { OutcomeUnknownError } from '../../../client/errors.ts';
import { KvorumCallError } from '../../../client/core/errors.ts';
import type { AtomicOutcome, ClientEntry } from '../../../client/core/codec/kv-codec.ts';
import { ClientSession } from '../../../client/core/session.ts';
import type { CallOptions } from '../../../client/core/router.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { nativeRuntime } from '../../../client/native/runtime.ts';
import type { CoreClient } from '../../../client/core/client.ts';

const never = new Promise<never>(() => undefined);

function failure(code: string, outcome: 'not-applied' | 'unknown'): KvorumCallError {
  const fields = { code, outcome, retryable: false, grpcCode: 9, endpoint: 'a:1' };
  return new KvorumCallError(`it is ${code}`, fields);
}

function callsOn(
  responses: {
    readonly get?: CoreClient['get'];
    readonly list?: CoreClient['list'];
    readonly atomic?: () => Promise<AtomicOutcome>;
  },
  clock = new ManualClock(),
): Calls {
  const client = {
    get: responses.get ?? (async () => await never),
    list: responses.list,
    close: () => undefined,
    openSession: async (ttlMs: number) =>
      await ClientSession.open<CallOptions>(
        ttlMs,
        {
          open: async () => await Promise.resolve(1),
          close: async () => await Promise.resolve(),
          atomic: async () => await (responses.atomic?.() ?? never),
        },
        {},
      ),
  } as unknown as CoreClient;
  return new Calls({ timeoutMs: 1000 }, { ...nativeRuntime, client, clock });
}

function absent(key: Uint8Array): ClientEntry {
  return { key, value: undefined, versionstamp: undefined };
}

const write = { checks: [], mutations: [] };
const lost = new KvorumCallError('a node was lost', {
  code: 'GRPC',
  outcome: 'unknown',
  retryable: true,
  grpcCode: 14,
  endpoint: 'a:1',
});

describe('a commit', () => {
  test('of unknown outcome rejects with OutcomeUnknownError and the cause', async () => {
    const cause = failure('DEADLINE_EXCEEDED', 'unknown');
    const calls = callsOn({ atomic: async () => await Promise.reject(cause) });
    const error: unknown = await calls.commit(write, {}).catch((reason: unknown) => reason);
    expect(error).toBeInstanceOf(OutcomeUnknownError);
    expect(error).toMatchObject({ outcome: 'unknown', cause });
  });

  test('that was not applied rejects with the original error', async () => {
    const calls = callsOn({
      atomic: async () => await Promise.reject(failure('NO_LEADER', 'not-applied')),
    });
    await expect(calls.commit(write, {})).rejects.toMatchObject({ outcome: 'not-applied' });
  });

  test('that is aborted after it was sent has an unknown outcome', async () => {
    const controller = new AbortController();
    const calls = callsOn({
      atomic: async () => {
        controller.abort(new Error('cancelled'));
        return await never;
      },
    });
    await expect(calls.commit(write, { signal: controller.signal })).rejects.toMatchObject({
      name: 'OutcomeUnknownError',
      cause: { message: 'cancelled' },
    });
  });
});

describe('a read', () => {
  test('rejects with the reason of its signal', async () => {
    const controller = new AbortController();
    const read = callsOn({}).reads.get([new Uint8Array(1)], { signal: controller.signal });
    controller.abort(new Error('cancelled'));
    await expect(read).rejects.toThrow('cancelled');
  });

  test('rejects when the database is closed', async () => {
    const calls = callsOn({});
    const read = calls.reads.get([new Uint8Array(1)], {});
    await Promise.all([calls.close(), expect(read).rejects.toThrow('Bad resource ID')]);
  });

  test('whose response would be too large is split', async () => {
    const sizes: number[] = [];
    const get: CoreClient['get'] = async (keys) => {
      sizes.push(keys.length);
      if (keys.length > 300) throw failure('ANSWER_TOO_LARGE', 'not-applied');
      return await Promise.resolve(keys.map(absent));
    };
    const keys = Array.from({ length: 1100 }, (_, at) => Uint8Array.of(at % 256, at >> 8));
    const entries = await callsOn({ get }).reads.get(keys, {});
    expect(entries.map(({ key }) => key)).toEqual(keys);
    expect(sizes).toEqual([1000, 500, 250, 250, 500, 250, 250, 100]);
  });

  test('that needs several requests has one deadline for all of them', async () => {
    const clock = new ManualClock();
    const left: (number | undefined)[] = [];
    const get: CoreClient['get'] = async (keys, options) => {
      left.push(options?.timeoutMs);
      await clock.advance(400);
      return keys.map(absent);
    };
    const keys = Array.from({ length: 2500 }, () => new Uint8Array(1));
    await callsOn({ get }, clock).reads.get(keys, {});
    expect(left).toEqual([1000, 600, 200]);
  });

  test('accepts an infinite timeout and rejects an invalid one', async () => {
    const left: (number | undefined)[] = [];
    const get: CoreClient['get'] = async (keys, options) => {
      left.push(options?.timeoutMs);
      return await Promise.resolve(keys.map(absent));
    };
    const calls = callsOn({ get });
    const keys = [new Uint8Array(1)];
    await calls.reads.get(keys, { timeoutMs: Infinity });
    expect(left).toEqual([2 ** 31 - 1]);
    for (const timeoutMs of [Number.NaN, -1, '5' as unknown as number]) {
      await expect(calls.reads.get(keys, { timeoutMs })).rejects.toThrow('timeoutMs must be');
    }
  });
});

test('a list whose node fails midway restarts with backoff until its deadline', async () => {
  const clock = new ManualClock();
  const begun: number[] = [];
  let lossesMax = 2;
  const list = async function* () {
    begun.push(clock.monotonic() - startedAt);
    yield await Promise.resolve({ entries: [absent(Uint8Array.of(1))] });
    if (begun.length <= lossesMax) throw lost;
    yield { entries: [absent(Uint8Array.of(2))] };
  };
  const calls = callsOn({ list: list as unknown as CoreClient['list'] }, clock);
  const range = { start: Uint8Array.of(0), end: Uint8Array.of(9), reverse: false, keysOnly: false };
  const read = async () =>
    await calls.reads.read<ClientEntry[]>(range, { timeoutMs: 5000 }, [], (all, page) =>
      all.concat(page.entries),
    );
  const startedAt = clock.monotonic();
  const reading = read();
  await clock.advance(1000);
  expect((await reading).map(({ key }) => key[0])).toEqual([1, 2]);
  expect(begun).toEqual([0, 20, 60]);
  lossesMax = Infinity;
  await Promise.all([clock.advance(5000), expect(read()).rejects.toBe(lost)]);
  expect(begun.length).toBeLessThan(20);
});

test('a second close also waits for the database to close', async () => {
  const calls = callsOn({});
  let isClosed = false;
  const closed = calls.close().then(() => {
    isClosed = true;
  });
  await calls.close();
  expect(isClosed).toBe(true);
  await closed;
  await expect(calls.reads.get([], {})).rejects.toThrow('Bad resource ID');
});
