import { expect, test } from 'vitest';
import { asTerm } from '../../../../base/brand.ts';
import * as wire from '../../../../protos/gen/storage.ts';
import { CorruptionError } from '../../../../storage/errors.ts';
import {
  decodeCommand,
  decodeCommandResult,
  encodeCommand,
  encodeCommandResult,
} from '../../../../storage/kv/command-codec.ts';
import type { Command, CommandResult } from '../../../../storage/kv/model/command.ts';
import { atomic } from '../../../support/storage/kv-fixture.ts';

const delivery = Buffer.from('delivery');
const enqueue = {
  payload: Buffer.from('x'),
  deadlineMs: 5,
  keysIfUndelivered: [Buffer.from('k')],
  backoffMs: [1, 2],
};

test.each<Command>([
  { kind: 'settleMessages', database: 7, acknowledge: [delivery], reject: [delivery, delivery] },
  { kind: 'settleMessages', database: 7, acknowledge: [delivery], reject: [], cancels: true },
  { kind: 'changeDeadLetters', database: 0, topic: 'a', numbers: [1, 2 ** 40], isRetry: true },
  { kind: 'rejectMessages', term: asTerm(3), slot: 7, deliveries: [delivery] },
  { kind: 'leaseMessages', term: asTerm(3), slot: 7, deliveries: [delivery], leaseMs: 1000 },
  { kind: 'endQueueTimers', term: asTerm(3), timers: [delivery] },
  { ...atomic({}), acknowledgements: [delivery] },
  { ...atomic({}), enqueues: [enqueue] },
  { ...atomic({}), enqueues: [{ ...enqueue, delayMs: 0 }] },
  {
    ...atomic({}),
    enqueues: [
      {
        ...enqueue,
        delayMs: 9,
        topic: 'a',
        deduplication: { key: Buffer.from('d'), windowMs: 2 ** 33 },
      },
    ],
    acknowledgements: [delivery],
  },
])('$kind round-trips ($enqueues.length enqueues)', (command) => {
  expect(decodeCommand(encodeCommand(command))).toEqual(command);
});

test.each<CommandResult>([
  { kind: 'messagesSettled', failedAcknowledge: [0, 2], failedReject: [1] },
  { kind: 'deadLettersChanged', count: 4 },
  { kind: 'queueTimersEnded', count: 0 },
  { kind: 'conflict', failedChecks: [], failedAcknowledgements: [0, 3] },
])('the result $kind round-trips', (result) => {
  expect(decodeCommandResult(encodeCommandResult(result))).toEqual(result);
});

test('a legacy enqueue stays distinct from a current one', () => {
  const { Command: Wire } = wire;
  const old = Wire.decode(encodeCommand({ ...atomic({}), enqueues: [enqueue] }));
  const today = Wire.decode(
    encodeCommand({ ...atomic({}), enqueues: [{ ...enqueue, delayMs: 0 }] }),
  );
  expect([old.enqueuingAtomic !== undefined, old.queueAtomic]).toEqual([true, undefined]);
  expect([today.enqueuingAtomic, today.queueAtomic !== undefined]).toEqual([undefined, true]);
});

test('an invalid queue name is rejected', () => {
  const bytes = wire.Command.encode({ changeDeadLetters: { topic: 'a b' } }).finish();
  expect(() => decodeCommand(bytes)).toThrow(CorruptionError);
});
