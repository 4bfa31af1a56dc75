import * as fc from 'fast-check';
import protobuf from 'protobufjs';
import { expect, test } from 'vitest';
import { MessageWriter } from '../../protos/message-writer.ts';

type Step = (writer: MessageWriter | protobuf.Writer) => unknown;

/** Lengths near those at which a length prefix or the buffer grows. */
const lengths = fc
  .tuple(fc.constantFrom(0, 20, 120, 16_376), fc.nat(16))
  .map(([base, more]) => base + more);

const { steps } = fc.letrec<{ steps: Step[] }>((tie) => ({
  steps: fc.array(
    fc.oneof(
      { maxDepth: 3 },
      fc.nat(2 ** 32 - 1).map(
        (value): Step =>
          (to) =>
            to.uint32(value).fixed32(value),
      ),
      fc.integer().map(
        (value): Step =>
          (to) =>
            to.int32(value).bool(value > 0),
      ),
      fc.maxSafeNat().map(
        (value): Step =>
          (to) =>
            to.uint64(value),
      ),
      fc.maxSafeInteger().map(
        (value): Step =>
          (to) =>
            to.int64(value).sint64(value),
      ),
      fc.string({ unit: 'binary', maxLength: 60 }).map(
        (text): Step =>
          (to) =>
            to.string(text),
      ),
      lengths.map(
        (length): Step =>
          (to) =>
            to.bytes(Buffer.alloc(length, 'abcdefg')),
      ),
      tie('steps').map((inner): Step => (to) => {
        to.fork();
        for (const step of inner) step(to);
        return to.ldelim();
      }),
    ),
  ),
}));

function written(all: readonly Step[], writer: MessageWriter | protobuf.Writer): Uint8Array {
  for (const step of all) step(writer);
  return writer.finish();
}

test('writes the same bytes as protobufjs, whether new or reused', async () => {
  await fc.assert(
    fc.property(steps, (all) => {
      const expected = written(all, protobuf.Writer.create());
      expect(Buffer.compare(written(all, new MessageWriter()), expected)).toBe(0);
      expect(Buffer.compare(written(all, MessageWriter.create()), expected)).toBe(0);
    }),
    { seed: 1, numRuns: 3000 },
  );
});

test('writes a nested message of several megabytes', () => {
  const all: Step[] = [(to) => to.fork().bytes(Buffer.alloc(3_000_000, 'abcdefg')).ldelim()];
  const expected = written(all, protobuf.Writer.create());
  expect(Buffer.compare(written(all, MessageWriter.create()), expected)).toBe(0);
});

test('finished, open and abandoned messages share no memory', () => {
  const first = MessageWriter.create().uint32(1).finish();
  const open = MessageWriter.create().uint32(2);
  MessageWriter.create().fork().uint32(9);
  const third = MessageWriter.create().uint32(3).finish();
  expect([...first, ...open.finish(), ...third]).toEqual([1, 2, 3]);
});
