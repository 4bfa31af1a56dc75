import { expect, test } from 'vitest';
import { asLogIndex } from '../../../base/brand.ts';
import { WatchResponse } from '../../../protos/gen/kv.ts';
import { LimitExceededError } from '../../../api/errors.ts';
import { sourceOf } from '../../../service/watch/generator-source.ts';
import { pullMessages } from '../../../service/watch/pulled-messages.ts';
import type { WatchedState, WatchParams, WatchPort } from '../../../service/index.ts';
import { WatchService } from '../../../rpc/grpc/watch-service.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { bytesValue, FakeGateway, keyOf, stamp } from './fake-gateway.ts';
import { defaultAccess } from '../../../service/index.ts';

/** A service whose watch emits the states at the given indexes, then stays idle. */
function setUp(...indexes: readonly number[]) {
  const clock = new ManualClock();
  const gateway = new FakeGateway();
  gateway.age = 7;
  const received: WatchParams[] = [];
  async function* states(signal: AbortSignal): AsyncGenerator<WatchedState, void, undefined> {
    for (const index of indexes) {
      const entry = { value: bytesValue(`${index}`), versionstamp: stamp(index) };
      yield { appliedIndex: asLogIndex(index), entries: [entry] };
    }
    await new Promise((resolve) => {
      signal.addEventListener('abort', resolve);
    });
  }
  const port: WatchPort = {
    watch: (options, receiver) => {
      received.push(options);
      const gone = new AbortController();
      return sourceOf(states(gone.signal), receiver, gone);
    },
  };
  const service = new WatchService({ watch: port, clock, gateway });
  const watch = (keys: readonly Uint8Array[]) =>
    pullMessages(
      (sink) =>
        service.watch(
          { keys, since: new Uint8Array() },
          { grant: { ...defaultAccess, database: 5 } },
          sink,
        ),
      new AbortController().signal,
    );
  return { clock, received, watch };
}

async function decodeNext(messages: AsyncGenerator<Uint8Array, void, undefined>) {
  const { value } = await messages.next();
  return WatchResponse.decode(value ?? new Uint8Array());
}

test("the keys are watched in the call's database, and an unchanged state is not sent", async () => {
  const { clock, received, watch } = setUp(3, 3, 4);
  const messages = watch([keyOf('a')]);
  const texts: string[] = [];
  for (let count = 0; count < 2; count++) {
    const { state } = await decodeNext(messages);
    const [watched] = state?.entries ?? [];
    expect(watched?.changed).toBe(true);
    texts.push(Buffer.from(watched?.entry?.value?.data ?? []).toString());
  }
  expect(texts).toEqual(['3', '4']);
  expect(received).toMatchObject([{ database: 5 }]);
  expect(received[0]?.keys.map((key) => Buffer.from(key))).toEqual([Buffer.from(keyOf('a'))]);
  const alive = decodeNext(messages);
  await clock.advance(5000);
  expect((await alive).keepAlive?.stalenessMs).toBe(7);
  await messages.return();
});

test('an invalid request is rejected before anything is watched', async () => {
  const { received, watch } = setUp(1);
  const messages = watch(Array.from({ length: 1001 }, () => keyOf('a')));
  await expect(messages.next()).rejects.toThrow(LimitExceededError);
  expect(received).toEqual([]);
});
