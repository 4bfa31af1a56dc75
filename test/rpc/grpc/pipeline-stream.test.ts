/** A pipelined stream with a client that does not read, and a fake clock. */
import { expect, test } from 'vitest';
import { FairShare } from '../../../base/fair-share.ts';
import type { CallFailure } from '../../../net/http2/response.ts';
import type { ServerCall } from '../../../net/grpc/server-stream.ts';
import {
  listStallMs,
  pipelinedOnNodeMax,
  pipelineSliceResponseBytes,
  pipelineUnsentBytesMax,
} from '../../../api/limits.ts';
import type { Unary } from '../../../rpc/grpc/routes.ts';
import { PipelineStream } from '../../../rpc/grpc/pipeline-stream.ts';
import { describeFailure, encodeFailure } from '../../../api/wire/index.ts';
import * as wire from '../../../protos/gen/kv.ts';
import { RequestMeter } from '../../../rpc/request-meter.ts';
import { ManualClock } from '../../support/manual-clock.ts';

/** A call whose messages are sent only when the test allows it. */
class HeldCall implements ServerCall {
  readonly head = { authorization: undefined, database: undefined };
  readonly timeoutMs = undefined;
  readonly isCancelled = false;
  onCancelled: (() => void) | undefined;
  readonly sent: (() => void)[] = [];
  readonly ends: (CallFailure | 'end')[] = [];

  tryRespond(): boolean {
    return true;
  }

  tryWrite(_message: Uint8Array, onSent: () => void): boolean {
    this.sent.push(onSent);
    return true;
  }

  keep(): () => void {
    return () => undefined;
  }

  end(): void {
    this.ends.push('end');
  }

  fail(failure: CallFailure): void {
    this.ends.push(failure);
  }
}

function open(
  response: Unary = new Uint8Array(pipelineUnsentBytesMax / 4),
  load = new FairShare(pipelinedOnNodeMax),
  isAuthenticated = true,
) {
  const clock = new ManualClock();
  const call = new HeldCall();
  let begun = 0;
  const node = { isLeader: true, leader: '', term: 1, isStopping: false };
  const { get, list, atomic, session } = new RequestMeter(clock).operations;
  const stream = new PipelineStream(call, {
    clock,
    meters: { get, list, atomic, openSession: session, closeSession: session },
    run: () => {
      begun += 1;
      return response;
    },
    load,
    partyOf: () => ({ database: 0 }),
    isAuthenticated: () => isAuthenticated,
    toFailure: (error) => describeFailure(error, undefined),
    toCallFailure: (error) => {
      const { grpcCode, message, details } = encodeFailure(error, undefined);
      return { code: grpcCode, message, details };
    },
    node: () => node,
    onClosed: () => undefined,
  });
  const requests = Array.from({ length: 10 }, (_, id) => ({ id, get: {} }));
  const message = Buffer.from(wire.PipelineRequests.encode({ requests }).finish());
  return { clock, call, stream, message, begun: () => begun };
}

test('no request starts while too many responses are unread', async () => {
  const { clock, call, stream, message, begun } = open();
  let isRead = false;
  void stream.onMessage(message)?.then(() => {
    isRead = true;
  });
  await clock.run();
  expect([begun(), isRead]).toEqual([4, false]);
  call.sent.shift()?.();
  await clock.run();
  expect([begun(), isRead]).toEqual([5, false]);
  for (let sent = 0; sent < 6; sent += 1) {
    call.sent.shift()?.();
    await clock.run();
  }
  expect([begun(), isRead]).toEqual([10, true]);
});

test('responses that fill a slice are sent before further requests start', async () => {
  const { clock, call, stream, message, begun } = open(
    new Uint8Array(pipelineSliceResponseBytes / 4),
  );
  void stream.onMessage(message);
  expect(begun()).toBe(4);
  await clock.run();
  expect([begun(), call.sent.length]).toEqual([10, 3]);
});

test('a stalled client times out, and a slow one does not', async () => {
  const { clock, call, stream, message: requests } = open();
  void stream.onMessage(requests);
  await clock.run();
  await clock.advance(listStallMs - 1);
  call.sent.shift()?.();
  await clock.advance(listStallMs - 1);
  expect(call.ends).toEqual([]);
  await clock.advance(listStallMs + 1);
  const message = `the client read nothing for ${listStallMs} ms`;
  expect(call.ends).toMatchObject([{ code: 8, message }]);
});

test.each([
  [0, 1024],
  [1, 1024],
  [64, 16],
  [130, 8],
])(
  'of pending gets of %i keys, %i start, because their responses arrive together',
  async (count, expected) => {
    const { clock, stream, begun } = open(new Promise(() => undefined));
    const keys = Array.from({ length: count }, () => Buffer.of(1));
    const requests = Array.from({ length: 1100 }, (_, id) => ({ id, get: { keys } }));
    void stream.onMessage(Buffer.from(wire.PipelineRequests.encode({ requests }).finish()));
    await clock.run();
    expect(begun()).toBe(expected);
  },
);

test('above the node-wide limit, requests fail until pending ones complete', async () => {
  let response: ((bytes: Uint8Array) => void) | undefined;
  const late = new Promise<Uint8Array>((resolve) => {
    response = resolve;
  });
  const load = new FairShare(pipelinedOnNodeMax);
  load.add(0, pipelinedOnNodeMax - 3);
  const { clock, call, stream, message, begun } = open(late, load);
  void stream.onMessage(message);
  await clock.run();
  expect([begun(), call.sent.length, call.ends]).toEqual([3, 1, []]);
  response?.(new Uint8Array());
  await clock.run();
  expect(load.total).toBe(pipelinedOnNodeMax - 3);
});

test('a caller without a valid token has few requests waiting at a time', async () => {
  const { clock, stream, message, begun } = open(new Promise(() => undefined), undefined, false);
  void stream.onMessage(Buffer.concat(Array.from({ length: 10 }, () => message)));
  await clock.run();
  expect(begun()).toBe(16);
});

test('a commit whose large response is dropped has an unknown outcome', async () => {
  const { clock, call, stream } = open(new Uint8Array(2000));
  const codes: unknown[] = [];
  call.tryWrite = (message) => {
    if (message.length > 1024) return false;
    for (const { failure } of wire.PipelineAnswers.decode(message).answers)
      codes.push(failure?.detail?.code);
    return true;
  };
  const requests = [
    { id: 1, get: {} },
    { id: 2, atomic: {} },
  ];
  void stream.onMessage(Buffer.from(wire.PipelineRequests.encode({ requests }).finish()));
  await clock.run();
  expect(codes).toEqual(['OVERLOADED', 'OUTCOME_UNKNOWN']);
});
