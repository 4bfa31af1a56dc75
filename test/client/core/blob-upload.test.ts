import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { limits } from '../../../api/index.ts';
import { pause } from '../../../base/clock.ts';
import { uploadBlob } from '../../../client/core/blob-upload.ts';
import type { BlobChunk, BlobPieces } from '../../../client/core/blob-upload.ts';
import { ManualClock } from '../../support/manual-clock.ts';

const chunkBytes = limits.blobChunkBytesMax;
const never = new Promise<never>(() => undefined);

function setUp(onWrite: (chunk: BlobChunk) => Promise<void> = async () => undefined) {
  const clock = new ManualClock();
  const seen = { written: [] as BlobChunk[], aborted: [] as number[], commits: 0 };
  const calls = {
    begin: async () => 7,
    write: async (chunk: BlobChunk) => {
      seen.written.push(chunk);
      await onWrite(chunk);
    },
    abort: async (blob: number) => void seen.aborted.push(blob),
  };
  const commit = async (uploaded: object) => {
    seen.commits += 1;
    return uploaded;
  };
  const upload = async (source: BlobPieces, signal?: AbortSignal) =>
    await uploadBlob({ source, commit }, { signal }, { calls, clock });
  return { clock, seen, calls, upload };
}

async function* stalled() {
  yield new Uint8Array(chunkBytes + 10);
  await never;
}

test('pieces of any size become full chunks, even if the source reuses its buffer', async () => {
  const sizes = fc.array(fc.oneof(fc.nat(600_000), fc.constant(chunkBytes)), { maxLength: 5 });
  const property = fc.property(sizes, async (lengths) => {
    const { seen, upload } = setUp();
    const buffer = new Uint8Array(600_000);
    const source = function* () {
      for (const [at, length] of lengths.entries()) yield buffer.fill(at + 1).subarray(0, length);
    };
    const expected = Buffer.concat(lengths.map((length, at) => Buffer.alloc(length, at + 1)));
    expect(await upload(source())).toEqual({ blob: 7, bytes: expected.length });
    expect(Buffer.concat(seen.written.map(({ data }) => data)).equals(expected)).toBe(true);
    const count = Math.ceil(expected.length / chunkBytes);
    expect(seen.written.map(({ chunk }) => chunk)).toEqual([...Array(count).keys()]);
  });
  await fc.assert(property, { seed: 1, numRuns: 20 });
});

test.each([
  [0, 4],
  [5000, 1],
])('after a chunk of %i ms, the source is not read while %i are in flight', async (ms, count) => {
  const { clock, seen, upload } = setUp(
    async ({ chunk }): Promise<void> => await (chunk === 0 ? pause(clock, ms) : never),
  );
  let pulls = 0;
  const endless = function* () {
    for (;;) {
      pulls += 1;
      yield new Uint8Array(chunkBytes);
    }
  };
  void upload(endless());
  await clock.advance(ms);
  expect([pulls, seen.written.length]).toEqual([1 + count, 1 + count]);
});

test('a stalled source is kept alive until the signal aborts, which removes the upload', async () => {
  const { clock, seen, upload } = setUp();
  const end = new AbortController();
  const uploading = upload(stalled(), end.signal);
  await clock.run();
  await clock.advance(35_000);
  expect(seen.written.map(({ data }) => data.length)).toEqual([chunkBytes, 0, 0, 0]);
  end.abort(new Error('enough'));
  await expect(uploading).rejects.toThrow('enough');
  await clock.advance(35_000);
  expect(seen).toMatchObject({ written: { length: 4 }, aborted: [7], commits: 0 });
});

test.each([0, 5])(
  'the failure of chunk %i prevents the commit and closes the source',
  async (bad) => {
    const { clock, seen, upload } = setUp(async ({ chunk }) => {
      if (chunk === bad) throw new Error('no space');
    });
    let isClosed = false;
    const source = function* () {
      try {
        yield new Uint8Array(6 * chunkBytes);
      } finally {
        isClosed = true;
      }
    };
    await expect(upload(source())).rejects.toThrow('no space');
    await clock.run();
    expect({ ...seen, isClosed }).toMatchObject({ aborted: [7], commits: 0, isClosed: true });
  },
);

test('an endless source fails at the size limit', async () => {
  const { calls, clock } = setUp();
  let last = 0;
  const write = async ({ chunk }: BlobChunk) => void (last = chunk);
  const piece = new Uint8Array(chunkBytes);
  const endless = function* () {
    for (;;) yield piece;
  };
  const upload = { source: endless(), commit: async () => 'committed' };
  await expect(uploadBlob(upload, {}, { calls: { ...calls, write }, clock })).rejects.toMatchObject(
    {
      code: 'TOO_LARGE',
    },
  );
  expect(last).toBe(1023);
});
