import { expect, test } from 'vitest';
import { localLedger } from '../../../net/index.ts';
import { grpcBounds } from '../../../rpc/grpc/server.ts';
import { JsonCall } from '../../../rpc/json/json-call.ts';
import { PulledCall } from '../../../rpc/relay/pulled-call.ts';
import { PortQuotas } from '../../../rpc/threads/port-quotas.ts';
import { PassedCalls } from '../../../rpc/threads/thread/passed-calls.ts';
import { ManualClock } from '../../support/manual-clock.ts';

const quotas = new PortQuotas(grpcBounds, localLedger);
const methods = new Map([
  ['/single', { kind: 'single' }],
  ['/stream', { kind: 'stream' }],
]);

function start(port = {}) {
  const sent = [];
  const calls = new PassedCalls({ send: (event) => sent.push(event) }, new ManualClock());
  return { calls, sent, handlers: calls.handlersOf(methods, { kind: 'grpc', quotas, ...port }) };
}

test('an HTTP request cannot take the head of a gRPC call', () => {
  const { calls, sent, handlers } = start();
  handlers.get('/single').handle(new PulledCall({ authorization: 'Bearer /x' }), Buffer.of());
  const head = { method: '["Bearer', target: '/x",null,null]', fields: new Map() };
  calls.passRequest(new PulledCall({}), { kind: 'http', path: '', quotas }, head, Buffer.of());
  expect(sent.map(({ kind, slot }) => `${kind} ${slot}`)).toEqual([
    'head 0',
    'grpc 0',
    'head 1',
    'http 1',
  ]);
});

test("an anonymous stream's message counts against its connection until it is taken", () => {
  const owners = [];
  const { calls, handlers } = start({ setOwner: (_, owner) => owners.push(owner) });
  let keptBytes = 0;
  const keep = (bytes) => {
    keptBytes += bytes;
    return () => (keptBytes -= bytes);
  };
  const sink = handlers.get('/stream').open(Object.assign(new PulledCall({}), { keep }));
  void sink.onMessage(Buffer.alloc(100));
  expect([keptBytes, quotas.unauthenticated.load.requestBytes]).toEqual([100, 0]);
  calls.onEvent({ kind: 'taken', id: 1 }, Buffer.of());
  calls.onEvent({ kind: 'owner', id: 1, owner: { database: 3 } }, Buffer.of());
  expect([keptBytes, owners]).toEqual([0, [{ database: 3 }]]);
});

test('the main thread learns that the response of a JSON write must not be dropped', () => {
  const { sent, handlers } = start({ kind: 'json' });
  for (const held of [undefined, { database: 0 }])
    handlers.get('/single').handle(new JsonCall({ head: {} }, held), Buffer.of());
  expect(sent.map(({ kind }) => kind)).toEqual(['head', 'jsonWrite', 'json']);
});
