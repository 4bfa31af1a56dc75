import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  FileLayout,
  filesPerHeader,
  LayoutDecoder,
} from '../../../../storage/kv/snapshot/files/file-layout.ts';
import { chunkBytesMax } from '../../../../storage/kv/snapshot/staging-sink.ts';

const golden = (name: string) => readFileSync(join(import.meta.dirname, '../../golden', name));

function decode(headers: readonly Uint8Array[]) {
  const decoder = new LayoutDecoder();
  return headers.map((bytes) => decoder.add(bytes)).at(-1);
}

const { header, files } = decode([golden('snapshot-3/chunk-0')]) as FileLayout;
const encode = (layout: FileLayout) =>
  Array.from({ length: layout.headerCount }, (_, number) => Buffer.from(layout.encode(number)));
const filesOf = (sizes: readonly number[]) => [
  ...sizes.map((sizeBytes, at) => ({ name: `${1_000_000 + at}.ldb`, sizeBytes })),
  { name: 'MANIFEST-000002', sizeBytes: 1 },
];

test('reads and writes the headers of version 4', () => {
  const headers = [golden('snapshot-4/chunk-0'), golden('snapshot-4/chunk-1')];
  expect(decode(headers)).toMatchObject({ header, files });
  expect(encode(new FileLayout(header, files, 2))).toEqual(headers);
  expect(decode(headers.toReversed())).toMatch('invalid list');
});

test('any division of the list gives the same files, and counts every byte', async () => {
  const property = fc.property(fc.array(fc.nat(2 ** 21)), fc.nat(), (sizes, draw) => {
    const listed = filesOf(sizes);
    const layout = decode(
      encode(new FileLayout(header, listed, 1 + (draw % listed.length))),
    ) as FileLayout;
    expect(layout.files).toEqual(listed);
    let bytes = 0;
    for (let number = layout.headerCount; number <= layout.chunkCount; number += 1) {
      expect(layout.bytesBefore(number)).toBe(bytes);
      bytes += layout.sliceAt(number)?.length ?? 0;
    }
    expect(bytes).toBe(layout.sizeBytes);
  });
  await fc.assert(property, { seed: 1, numRuns: 50 });
});

test('a header of two terabytes of tables fits a chunk', () => {
  const listed = filesOf(Array.from({ length: 250_000 }, () => 2 ** 23));
  const layout = new FileLayout(header, listed, Math.ceil(listed.length / filesPerHeader));
  expect(layout.encode(1).length).toBeLessThan(chunkBytesMax / 16);
});
