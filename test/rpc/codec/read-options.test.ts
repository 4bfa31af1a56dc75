import { describe, expect, test } from 'vitest';
import { asLogIndex } from '../../../base/brand.ts';
import { InvalidRequestError } from '../../../api/errors.ts';
import { decodeReadOptions } from '../../../rpc/codec/read-options.ts';
import { versionstampWithin } from '../../../api/model/index.ts';
import { stamp } from '../grpc/fake-gateway.ts';

const none = new Uint8Array(0);

describe('read options', () => {
  test.each([0, 1])('are strong for consistency %i', (consistency) => {
    expect(decodeReadOptions({ consistency, atLeastVersionstamp: none })).toEqual({
      kind: 'strong',
    });
  });

  test('have no bounds for a plain eventual read', () => {
    expect(
      decodeReadOptions({ consistency: 2, maxStalenessMs: undefined, atLeastVersionstamp: none }),
    ).toEqual({ kind: 'eventual', maxStalenessMs: undefined, atLeast: undefined });
  });

  test('keep both bounds, including a staleness of 0', () => {
    const wire = { consistency: 2, maxStalenessMs: 0, atLeastVersionstamp: stamp(77) };
    expect(decodeReadOptions(wire)).toEqual({ kind: 'eventual', maxStalenessMs: 0, atLeast: 77 });
  });

  test('require the whole entry for a commit that is not its last', () => {
    const wire = { consistency: 2, atLeastVersionstamp: versionstampWithin(asLogIndex(77), 3) };
    expect(decodeReadOptions(wire)).toMatchObject({ atLeast: 77 });
  });
});

describe('the decoder rejects', () => {
  test.each([
    ['a consistency that is not known', { consistency: 9 }, 'The consistency 9 is unknown.'],
    ['a staleness bound on a strong read', { maxStalenessMs: 0 }, 'needs the consistency EVENTUAL'],
    [
      'a minimum versionstamp on a strong read',
      { consistency: 1, atLeastVersionstamp: stamp(1) },
      'needs the consistency EVENTUAL',
    ],
    [
      'a versionstamp of another length',
      { consistency: 2, atLeastVersionstamp: stamp(1).subarray(1) },
      'it has 9 bytes instead of 10',
    ],
    [
      'a versionstamp out of range',
      { consistency: 2, atLeastVersionstamp: Buffer.alloc(10, 0xff) },
      'too large for any commit',
    ],
  ])('%s', (_, wire, message) => {
    const decode = () => decodeReadOptions({ consistency: 0, atLeastVersionstamp: none, ...wire });
    expect(decode).toThrow(InvalidRequestError);
    expect(decode).toThrow(message);
  });
});
