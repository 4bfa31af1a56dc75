import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { encodeKey, resolveSelector, type KeyPart } from '../../../api/model/index.ts';
import { KeyPrefixes } from '../../../service/admin/key-prefixes.ts';
import { SealedIds } from '../../../service/admin/sealed-ids.ts';

/** Few parts, many of which begin like another. */
const parts: readonly KeyPart[] = [
  ...'|a|ab|a\0|a\0b|\0'.split('|'),
  ...[[], [0], [0, 255], [255]].map((bytes) => Uint8Array.from(bytes)),
  0,
  1,
  0n,
  255n,
  65_535n,
  true,
];
const part = fc.constantFrom(...parts);
const prefixOf = fc.array(part, { minLength: 1, maxLength: 2 });
const keyOf = fc.array(part, { maxLength: 3 });
const runs = { seed: 1, numRuns: 2000 };

function narrowedTo(prefix: readonly KeyPart[]): KeyPrefixes {
  const grant = { database: 0, tokenId: 't', prefixes: [encodeKey(prefix)], secret: '' };
  return new KeyPrefixes(grant, () => expect.unreachable());
}

const startsWith = (key: readonly KeyPart[], prefix: readonly KeyPart[]): boolean =>
  prefix.every((each, at) => key[at] === each);

test('a prefix covers exactly the keys, and the lists, that start with its parts', () => {
  fc.assert(
    fc.property(prefixOf, keyOf, (prefix, key) => {
      const prefixes = narrowedTo(prefix);
      expect(prefixes.covers(encodeKey(key))).toBe(startsWith(key, prefix));
      const list = resolveSelector({ prefix: encodeKey(key), reverse: false, cursor: '' });
      expect(list.kind === 'range' && prefixes.covers(list.start, list.end)).toBe(
        startsWith(key, prefix),
      );
    }),
    runs,
  );
});

test('every key in a covered range starts with the prefix', () => {
  fc.assert(
    fc.property(prefixOf, keyOf, keyOf, (prefix, one, other) => {
      const start = encodeKey(prefix);
      const [key, end] = [encodeKey(one), encodeKey(other)];
      const isInRange = Buffer.compare(start, key) <= 0 && Buffer.compare(key, end) < 0;
      const isReached = isInRange && narrowedTo(prefix).covers(start, end);
      expect(isReached && !startsWith(one, prefix)).toBe(false);
    }),
    runs,
  );
});

test('a sealed id is a safe integer that only its secret opens', () => {
  const [own, other] = [new SealedIds('a'), new SealedIds('b')];
  fc.assert(
    fc.property(fc.integer({ min: 0, max: 2 ** 52 - 1 }), (id) => {
      const sealed = own.seal(id);
      expect(Number.isSafeInteger(sealed) && sealed >= 0).toBe(true);
      expect(own.open(sealed)).toBe(id);
      expect(other.open(sealed)).not.toBe(id);
    }),
    { seed: 1 },
  );
});

test('the cipher does not change, because nodes of two releases serve one session', () => {
  expect(new SealedIds('a').seal(1)).toMatchInlineSnapshot(`880131312343408`);
});
