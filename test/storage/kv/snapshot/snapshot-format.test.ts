import { array, assert, property, tuple, uint8Array } from 'fast-check';
import { describe, expect, test } from 'vitest';
import { emptyHash } from '../../../../storage/kv/state-hash.ts';
import { asLogIndex, asTerm, asWallMs } from '../../../../base/brand.ts';
import {
  addToTotals,
  decodeHeader,
  decodeChunk,
  encodeEnd,
  encodeHeader,
  encodeRecords,
  isChunkIntact,
  isSnapshotId,
  noTotals,
  sealChunk,
} from '../../../../storage/kv/snapshot/snapshot-format.ts';
import { metaAt } from '../../../support/storage/machine-snapshots.ts';

const HEADER = {
  meta: metaAt({ index: 40, term: 3 }),
  mark: {
    index: asLogIndex(40),
    term: asTerm(3),
    now: asWallMs(1_700_000_000_000),
    hash: emptyHash,
  },
};

const latin1 = (sizeMax: number) =>
  uint8Array({ maxLength: sizeMax }).map((bytes) => Buffer.from(bytes).toString('latin1'));

describe('records', () => {
  test('round-trip with any bytes', async () => {
    await assert(
      property(array(tuple(latin1(300), latin1(70_000)), { maxLength: 6 }), (records) => {
        expect(decodeChunk(encodeRecords(records))).toEqual({ kind: 'records', records });
      }),
      { seed: 1, numRuns: 60 },
    );
  });

  test('round-trip when they are many or long', () => {
    const records = Array.from(
      { length: 500 },
      (_, at) => [`\xff${at}`, String.fromCharCode(at % 256).repeat((at * at) % 9000)] as const,
    );
    expect(decodeChunk(encodeRecords(records))).toEqual({ kind: 'records', records });
  });

  test('are rejected if truncated anywhere', () => {
    const bytes = encodeRecords([
      ['key', 'record'],
      ['other', ''],
    ]);
    const ends = [1, 15 + 1];
    for (let size = 0; size < bytes.length; size += 1) {
      const isWhole = ends.includes(size);
      expect([size, typeof decodeChunk(bytes.subarray(0, size)) === 'string']).toEqual([
        size,
        !isWhole,
      ]);
    }
  });

  test('have the same totals however they are split into chunks', () => {
    const records = Array.from({ length: 9 }, (_, at) => [`k${at}`, 'r'.repeat(at)] as const);
    const all = addToTotals(noTotals, { count: 9, bytes: encodeRecords(records) });
    const first = addToTotals(noTotals, { count: 4, bytes: encodeRecords(records.slice(0, 4)) });
    const second = addToTotals(first, { count: 5, bytes: encodeRecords(records.slice(4)) });
    expect(second).toEqual(all);
    expect(all.records).toBe(9);
  });
});

describe('the header', () => {
  test('round-trips', () => {
    expect(decodeHeader(encodeHeader(HEADER))).toEqual(HEADER);
  });

  test('is rejected if any bit is flipped', () => {
    const bytes = encodeHeader(HEADER);
    for (let bit = 0; bit < bytes.length * 8; bit += 1) {
      const copy = bytes.slice();
      copy[bit >> 3] = (copy[bit >> 3] ?? 0) ^ (1 << (bit & 7));
      expect(typeof decodeHeader(copy)).toBe('string');
    }
  });

  test('is rejected if its entry differs from that of its mark', () => {
    const mark = { ...HEADER.mark, index: asLogIndex(41) };
    expect(decodeHeader(encodeHeader({ ...HEADER, mark }))).toContain('claims entry 40');
  });

  test('of a newer version is distinguished from a damaged one', () => {
    const text = new TextDecoder().decode(encodeHeader(HEADER));
    const later = new TextEncoder().encode(text.replace('snapshot 1', 'snapshot 3'));
    expect(decodeHeader(later)).toContain('an unknown format');
  });
});

describe('the last chunk', () => {
  test('round-trips', () => {
    const totals = { records: 3, bytes: 99, crc: 0xffff_ffff };
    expect(decodeChunk(encodeEnd(totals))).toEqual({ kind: 'end', totals });
  });

  test('is rejected if any bit is flipped', () => {
    const bytes = encodeEnd(noTotals);
    for (let bit = 0; bit < bytes.length * 8; bit += 1) {
      const copy = bytes.slice();
      copy[bit >> 3] = (copy[bit >> 3] ?? 0) ^ (1 << (bit & 7));
      expect(typeof decodeChunk(copy)).toBe('string');
    }
  });
});

test('a chunk is intact only under its own number and in its own snapshot', () => {
  const chunk = sealChunk('a-1-1', 4, Uint8Array.of(1, 2, 3));
  expect(isChunkIntact('a-1-1', chunk)).toBe(true);
  expect(isChunkIntact('a-1-1', { ...chunk, number: 5 })).toBe(false);
  expect(isChunkIntact('a-1-2', chunk)).toBe(false);
  expect(isChunkIntact('a-1-1', { ...chunk, bytes: Uint8Array.of(1, 2, 2) })).toBe(false);
});

test('an id cannot escape its directory or contain a line break', () => {
  expect(isSnapshotId('a08700b38706fb26-12-3')).toBe(true);
  for (const id of ['', '..', 'a/b', 'a\nb', 'a b', 'x'.repeat(101)]) {
    expect([id, isSnapshotId(id)]).toEqual([id, false]);
  }
});
