import { once } from 'node:events';
import { expect, test } from 'vitest';
import { NodeEndedError } from '../../../api/errors.ts';
import { decodeFailureDetail } from '../../../api/wire/index.ts';
import type { CallEnd } from '../../../net/grpc/call.ts';
import type { MethodHandler, ServerCall } from '../../../net/grpc/server-stream.ts';
import type { RequestStream } from '../../../net/grpc/client-connection.ts';
import { InProcessServer } from '../../../rpc/grpc/in-process-server.ts';
import { systemClock } from '../../support/rpc/peer-nodes.ts';

const path = '/service/Method';
const bytes = (text: string): Buffer => Buffer.from(text);

/** Makes one call to `handler` and records what the client receives. */
class Received {
  readonly server: InProcessServer;
  readonly messages: string[] = [];
  readonly request: RequestStream;
  readonly #ended = new EventTarget();
  #end: CallEnd | undefined;

  constructor(handler: MethodHandler, calledPath = path) {
    const handlers = new Map([[path, handler]]);
    this.server = new InProcessServer({ clock: systemClock, handlers });
    this.request = this.server.connect().stream(calledPath, {
      onMessage: (message) => {
        this.messages.push(Buffer.from(message).toString());
      },
      onEnd: (end) => {
        this.#end = end;
        this.#ended.dispatchEvent(new Event('end'));
      },
    });
  }

  async end(): Promise<CallEnd | undefined> {
    if (this.#end === undefined) await once(this.#ended, 'end');
    return this.#end;
  }
}

/** Waits until all pending callbacks have run. */
async function turns(): Promise<void> {
  for (let turn = 0; turn < 5; turn += 1) {
    await new Promise<void>((resolve) => {
      setImmediate(resolve);
    });
  }
}

test('a response arrives no earlier than the next turn', async () => {
  const received = new Received({
    kind: 'single',
    handle: (call, request) => void call.tryRespond(bytes(`${request.toString()}!`)),
  });
  received.request.end(bytes('hello'));
  expect(received.messages).toEqual([]);
  expect(await received.end()).toMatchObject({ kind: 'responded', code: 0 });
  expect(received.messages).toEqual(['hello!']);
});

test('messages reach the handler one at a time, followed by the end', async () => {
  const taken: string[] = [];
  const received = new Received({
    kind: 'stream',
    open: (call) => ({
      onMessage: async (message) => {
        taken.push(`begin ${message.toString()}`);
        await turns();
        taken.push(`end ${message.toString()}`);
      },
      onEnd: () => call.end(),
    }),
  });
  for (const text of ['a', 'b', 'c']) received.request.write(bytes(text), () => undefined);
  received.request.end();
  await received.end();
  expect(taken).toEqual(['begin a', 'end a', 'begin b', 'end b', 'begin c', 'end c']);
});

test('a handler waits for a client that does not read', async () => {
  let call: ServerCall | undefined;
  const received = new Received({
    kind: 'single',
    handle: (opened) => {
      call = opened;
    },
  });
  received.request.end(bytes(''));
  received.request.hold(true);
  const sent: number[] = [];
  for (const at of [0, 1, 2]) call?.tryWrite(Buffer.alloc(600_000), () => sent.push(at));
  await turns();
  expect(sent.length).toBeLessThan(3);
  received.request.hold(false);
  expect(sent).toHaveLength(3);
});

test('cancellation ends the call on both sides', async () => {
  let cancelled = 0;
  const received = new Received({
    kind: 'single',
    handle: (call) => {
      call.onCancelled = () => {
        cancelled += 1;
        call.end();
      };
    },
  });
  received.request.end(bytes(''));
  received.request.cancel('enough');
  received.request.cancel('again');
  expect(await received.end()).toMatchObject({ kind: 'unknown', message: 'enough' });
  expect(cancelled).toBe(1);
});

test('an unknown method is UNIMPLEMENTED', async () => {
  const received = new Received({ kind: 'single', handle: () => undefined }, '/service/Other');
  const end = await received.end();
  expect(end).toMatchObject({ kind: 'responded', code: 12 });
  expect(decodeFailureDetail(end.details)).toMatchObject({ code: 'UPGRADE_REQUIRED' });
});

test('ending the server fails current and later calls', async () => {
  const received = new Received({ kind: 'single', handle: () => undefined });
  received.request.end(bytes(''));
  received.server.end((outcome) => new NodeEndedError('gone', outcome));
  expect(await received.end()).toMatchObject({ kind: 'responded', message: 'gone' });
  const late = await new Promise<CallEnd>((resolve) => {
    received.server.connect().stream(path, { onMessage: () => undefined, onEnd: resolve });
  });
  expect(late).toMatchObject({ kind: 'responded', message: 'gone' });
});
