import { describe, expect, test } from 'vitest';
import { asTerm } from '../../../../base/brand.ts';
import * as wire from '../../../../protos/gen/raft.ts';
import {
  decodeForward,
  decodeForwardOutcomes,
  encodeForwardOutcomes,
  encodeForwardCommands,
  encodeForwardHandshake,
} from '../../../../rpc/peer/codec/forward-codec.ts';
import type { NumberedOutcome } from '../../../../rpc/peer/codec/forward-codec.ts';
import { PeerProtocolError } from '../../../../api/peer-errors.ts';
import { clusterA, nodeId } from '../../../support/rpc/peer-nodes.ts';
import { seededRandom } from '../../../support/seeded-random.ts';
import { thrownBy } from '../../../support/thrown-by.ts';

const tooLarge = Buffer.from([0x08, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x7f]);

test('a handshake round-trips', () => {
  const handshake = {
    protocol: 1,
    maxClusterVersion: 6,
    clusterId: clusterA,
    from: nodeId(1),
    to: nodeId(2),
    incarnation: 2 ** 40,
    electionTimeoutMs: 500,
    peerAddress: 'h:1',
    startedAtMs: 1,
  };
  const content = decodeForward(encodeForwardHandshake(handshake));
  expect(content).toEqual({ kind: 'handshake', handshake });
});

test('commands round-trip and are copied', () => {
  const commands = [
    { id: 1, term: asTerm(3), command: Uint8Array.of(1, 2, 3) },
    { id: Number.MAX_SAFE_INTEGER, term: asTerm(2 ** 48), command: new Uint8Array(0) },
  ];
  const bytes = encodeForwardCommands(commands);
  const content = decodeForward(bytes);
  bytes.fill(0);
  if (content.kind !== 'commands') throw new Error('not commands');
  const plain = content.commands.map((one) => ({ ...one, command: Uint8Array.from(one.command) }));
  expect(plain).toEqual(commands);
});

test('priority travels in the released field `turn`', () => {
  const priority = { id: 7, ageMs: 5, keepMs: 100, unprotected: [1] };
  const rivalry = { waitMs: 20, priority };
  const bytes = encodeForwardCommands([
    { id: 1, term: asTerm(3), command: Uint8Array.of(1), user: undefined, rivalry },
  ]);
  const sent = wire.ForwardRequest.decode(bytes).commands?.commands[0];
  expect(sent?.rivalry).toEqual({ waitMs: 20, turn: priority });
  expect(decodeForward(bytes)).toMatchObject({ commands: [{ rivalry }] });
});

test('an empty command is preserved', () => {
  const bytes = wire.ForwardRequest.encode({ commands: { commands: [{ id: 1, term: 2 }] } });
  const content = decodeForward(bytes.finish());
  const [command] = content.kind === 'commands' ? content.commands : [];
  expect(command).toMatchObject({ id: 1, term: 2 });
  expect(command?.command).toHaveLength(0);
});

test('outcomes of every kind round-trip', () => {
  const outcomes: NumberedOutcome[] = [
    { id: 1, outcome: { kind: 'result', bytes: Uint8Array.of(9) } },
    { id: 2, outcome: { kind: 'result', bytes: new Uint8Array(0) } },
    { id: 3, outcome: { kind: 'refused', code: 'OVERLOADED', message: 'too much' } },
    { id: 4, outcome: { kind: 'unknown' } },
  ];
  const decoded = decodeForwardOutcomes(encodeForwardOutcomes(outcomes)).map(({ id, outcome }) => ({
    id,
    outcome:
      outcome.kind === 'result' ? { ...outcome, bytes: Uint8Array.from(outcome.bytes) } : outcome,
  }));
  expect(decoded).toEqual(outcomes);
  expect(decodeForwardOutcomes(encodeForwardOutcomes([]))).toEqual([]);
});

test('an outcome kind from a later version decodes as unknown', () => {
  const later = Buffer.from([0x0a, 0x05, 0x08, 0x07, 0x7a, 0x01, 0x00]);
  expect(decodeForwardOutcomes(later)).toEqual([{ id: 7, outcome: { kind: 'unknown' } }]);
});

describe('malformed input', () => {
  test.each([
    ['no content', () => decodeForward(new Uint8Array(0))],
    ['an id that is not a safe integer', () => decodeForward(inCommands(tooLarge))],
    ['a length beyond the end', () => decodeForward(Buffer.of(0x12, 0x7f))],
    [
      'an outcome id that is not a safe integer',
      () => decodeForwardOutcomes(inField(0x0a, tooLarge)),
    ],
  ])('%s is a protocol error', (_name, decode) => {
    expect(decode).toThrow(PeerProtocolError);
  });

  test('random bytes either decode or throw a protocol error', () => {
    const random = seededRandom(4);
    for (let round = 0; round < 3000; round++) {
      const bytes = Uint8Array.from({ length: round % 50 }, () => Math.floor(random.next() * 256));
      for (const decode of [decodeForward, decodeForwardOutcomes]) {
        const thrown = thrownBy(() => decode(bytes));
        const isFine = thrown === undefined || thrown instanceof PeerProtocolError;
        expect(isFine, `round ${round}: ${String(thrown)}`).toBe(true);
      }
    }
  });

  test('the encoder rejects a number that is not a safe integer', () => {
    const command = { id: 2 ** 53, term: asTerm(1), command: new Uint8Array(0) };
    expect(() => encodeForwardCommands([command])).toThrow('not a u64');
    for (const outcome of [
      { kind: 'unknown' },
      { kind: 'result', bytes: new Uint8Array(0) },
      { kind: 'refused', code: '', message: '' },
    ] as const) {
      expect(() => encodeForwardOutcomes([{ id: -1, outcome }])).toThrow('not a u64');
    }
  });
});

/** Encodes a length-delimited field of under 128 bytes. */
function inField(tag: number, content: Uint8Array): Uint8Array {
  return Buffer.concat([Buffer.of(tag, content.length), content]);
}

/** Encodes a request that holds one command with the given fields. */
function inCommands(fields: Uint8Array): Uint8Array {
  return inField(0x12, inField(0x0a, fields));
}

test('a long command is copied only if it would pin other memory', () => {
  const command = new Uint8Array(9000);
  // A copy, because the encoder's result may lie in Node.js's pool of buffers.
  const own = new Uint8Array(encodeForwardCommands([{ id: 1, term: asTerm(3), command }]));
  const areKept = [own, Buffer.concat([own, own]).subarray(own.length)].map((bytes) => {
    const content = decodeForward(bytes);
    return content.kind === 'commands' && content.commands[0]?.command.buffer === bytes.buffer;
  });
  expect(areKept).toEqual([true, false]);
});
