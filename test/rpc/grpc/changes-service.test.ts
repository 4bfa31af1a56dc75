import { expect, test } from 'vitest';
import { asLogIndex } from '../../../base/brand.ts';
import { ChangesRequest, ChangesResponse } from '../../../protos/gen/kv.ts';
import type { ChangesParams, ChangeStreamEvent } from '../../../service/index.ts';
import { ChangesService } from '../../../rpc/grpc/changes-service.ts';
import { pullMessages } from '../../../service/watch/pulled-messages.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { FakeGateway, stamp } from './fake-gateway.ts';
import { decodeRequest } from '../../../rpc/codec/messages.ts';
import { kvMethods } from '../../../api/index.ts';
import { defaultAccess } from '../../../service/index.ts';

test('an idle stream reports progress, and a resync ends the call', async () => {
  const clock = new ManualClock();
  const gateway = new FakeGateway();
  const received: ChangesParams[] = [];
  let resume: (() => void) | undefined;
  async function* emit(): AsyncGenerator<ChangeStreamEvent, void, undefined> {
    yield { kind: 'commits', commits: [], upTo: asLogIndex(3) };
    await new Promise<void>((resolve) => {
      resume = resolve;
    });
    const [oldest, newest] = [asLogIndex(4), asLogIndex(8)];
    yield { kind: 'resync', reason: 'windowPassed', oldest, newest };
  }
  const changes = {
    read: (options: ChangesParams) => {
      received.push(options);
      return { events: emit(), deliveredUpTo: asLogIndex(6) };
    },
  };
  const service = new ChangesService({ changes, clock, gateway });
  const request = ChangesRequest.encode({ prefix: Buffer.from('p'), since: stamp(3) }).finish();
  const { signal } = new AbortController();
  const messages = pullMessages(
    (sink) =>
      service.changes(
        decodeRequest(kvMethods.Changes, request),
        { grant: { ...defaultAccess, database: 5 } },
        sink,
      ),
    signal,
  );
  const next = async () => {
    const { value } = await messages.next();
    return value && ChangesResponse.decode(value);
  };
  expect((await next())?.progress?.readVersionstamp).toEqual(stamp(3));
  expect(received).toMatchObject([{ range: { database: 5 }, since: 3, isCaughtUp: true }]);
  const silence = next();
  await clock.advance(5000);
  expect((await silence)?.progress?.readVersionstamp).toEqual(stamp(6));
  const last = next();
  await clock.run();
  resume?.();
  expect((await last)?.resync?.readVersionstamp).toEqual(stamp(8));
  expect(await next()).toBeUndefined();
});
