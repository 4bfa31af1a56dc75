import { createHash } from 'node:crypto';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  encodeKey,
  mutationNumberByKind,
  resolveSelector,
  type KeyPart,
} from '../../../api/model/index.ts';
import { KeyPrefixes } from '../../../service/access/key-prefixes.ts';
import { SealedIds } from '../../../service/access/sealed-ids.ts';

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

test('a prefix covers exactly the keys, and the lists, that start with its parts', async () => {
  await fc.assert(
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

test('every key in a covered range starts with the prefix', async () => {
  await fc.assert(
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

test('a sealed id is a safe integer that only its secret opens', async () => {
  const [own, other] = [new SealedIds('a'), new SealedIds('b')];
  await fc.assert(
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

test("a stored token's ids and idempotency keys are those of earlier releases", () => {
  const prefixes = narrowedTo(['a']);
  const sealed = new SealedIds('').seal(1);
  expect([prefixes.ids.seal(1), prefixes.cursorIds.seal(1)]).toEqual([sealed, sealed]);
  const digest = createHash('sha256').update('026100').digest('hex');
  expect(prefixes.idempotencyKeyOf(Buffer.from('k'))).toEqual(
    createHash('sha256').update(`${digest}k`).digest(),
  );
});

function signedFor(read: KeyPart[][], write: KeyPart[][]): KeyPrefixes {
  const holder = {
    database: 0,
    secret: '',
    subject: 'ada',
    read: read.map(encodeKey),
    write: write.map(encodeKey),
  };
  return new KeyPrefixes(holder, () => ({
    indexOfKey: () => undefined,
    indexOfRange: () => undefined,
  }));
}

test.each(Object.entries(mutationNumberByKind))(
  '%s needs "write", and "read" if it depends on the entry',
  (name, number) => {
    const isBlind = !['sum', 'min', 'max', 'increment', 'boundedIncrement', 'setExpiry'].includes(
      name,
    );
    const grants = [signedFor([[]], []), signedFor([], [['a']]), signedFor([['a']], [[]])];
    for (const kind of [name as keyof typeof mutationNumberByKind, number]) {
      const allowed = grants.map((prefixes) => {
        try {
          prefixes.requireCommit({ checks: [], mutations: [{ kind, key: encodeKey(['a', 1]) }] });
          return true;
        } catch {
          return false;
        }
      });
      expect(allowed).toEqual([false, isBlind, true]);
    }
  },
);

test('a prefix for writing allows no read or check', () => {
  const prefixes = signedFor([], [[]]);
  const key = encodeKey(['a', 1]);
  const range = { start: key, end: encodeKey(['a', 2]) };
  const denied = '"read" prefixes';
  expect(() => prefixes.requireKeys([key])).toThrow(denied);
  expect(() => prefixes.requireList(range)).toThrow(denied);
  expect(() => prefixes.requireStored(range)).toThrow(denied);
  for (const check of [{ key }, { key, range }])
    expect(() => prefixes.requireCommit({ checks: [check], mutations: [] })).toThrow(denied);
});
