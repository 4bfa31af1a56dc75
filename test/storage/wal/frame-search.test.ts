import { expect, test } from 'vitest';
import { encodeSegmentEnd } from '../../../storage/wal/frame.ts';
import { SegmentReader } from '../../../storage/wal/segment-reader.ts';

test.each([4088, 4096, 8184, 8192, 8200, 2 ** 20, 2 ** 20 + 4096])(
  'a search through zeros finds a frame at byte %i',
  (position) => {
    const bytes = new Uint8Array(position + 10_000);
    encodeSegmentEnd(bytes, position, { salt: 1, prevChain: 0, frame: 9, durableFrame: 8 });
    const file = {
      readSync: (start: number, length: number) => bytes.subarray(start, start + length),
    };
    const reader = new SegmentReader(file, bytes.length, 1);
    expect(reader.findProof(80, 8)).toBe(position);
    expect(reader.findNext(80)).toBe(position);
    expect(reader.findNext(position)).toBe(bytes.length);
  },
);
