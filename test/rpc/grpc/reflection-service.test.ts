/** Unit tests. `server.realtime.test.ts` and `ecosystem.realtime.test.ts` use stock clients. */
import descriptor from 'protobufjs/ext/descriptor/index.js';
import { expect, test } from 'vitest';
import * as wire from '../../../protos/gen/reflection.ts';
import { reflectionHandlers } from '../../../rpc/grpc/reflection-service.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { recordingCall } from '../../support/rpc/recording-call.ts';

const { Answer, Question } = wire;

function send(bytes: Uint8Array): readonly (string | number)[] {
  const [handler] = reflectionHandlers(new ManualClock()).values();
  if (handler?.kind !== 'stream') throw new Error('not a stream');
  const { call, recorded } = recordingCall();
  void handler.open(call).onMessage(Buffer.from(bytes));
  return recorded;
}

function ask(question: wire.IQuestion): wire.Answer {
  return Answer.decode(Buffer.from(String(send(Question.encode(question).finish())[0]), 'hex'));
}

function fileOf(question: wire.IQuestion): Record<string, unknown> {
  const [bytes = new Uint8Array()] = ask(question).files?.descriptors ?? [];
  return descriptor.FileDescriptorProto.decode(bytes).toJSON();
}

test('a file is found by its own name, and the response echoes the request', () => {
  const file = fileOf({ fileContainingSymbol: 'kvorum.kv.v1.Entry.versionstamp' });
  const question = { host: 'h', fileByFilename: String(file['name']) };
  expect(fileOf(question)).toEqual(file);
  expect(fileOf({ fileContainingSymbol: 'kvorum.kv.v1.CONSISTENCY_STRONG' })).toEqual(file);
  const { validHost, originalRequest } = ask(question);
  expect([validHost, Question.decode(originalRequest)]).toMatchObject(['h', question]);
});

test('map entry types have the names that other clients require', () => {
  expect(fileOf({ fileContainingSymbol: 'grpc.health.v1.Health' })['messageType']).toContainEqual(
    expect.objectContaining({
      field: [expect.objectContaining({ name: 'statuses', typeName: 'StatusesEntry' })],
      nestedType: [expect.objectContaining({ name: 'StatusesEntry', options: { mapEntry: true } })],
    }),
  );
});

test.each([
  [{ fileContainingSymbol: 'constructor' }, 5],
  [{ fileContainingExtension: Uint8Array.of(0x10, 1) }, 5],
  [{ allExtensionNumbersOfType: 'kvorum.kv.v1.Entry' }, 5],
  [{}, 12],
])('%j is refused within the call', (question, code) => {
  expect(ask(question).refusal).toMatchObject({ code });
});

test('a malformed request ends the call', () => {
  expect(send(Uint8Array.of(0xff))).toEqual([3]);
});
