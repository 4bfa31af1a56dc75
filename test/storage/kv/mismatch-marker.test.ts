import { expect, test } from 'vitest';
import { asLogIndex } from '../../../base/brand.ts';
import { MemoryEngine } from '../../../storage/engine/memory-engine.ts';
import { CorruptionError } from '../../../storage/errors.ts';
import { findMismatch, putMismatch } from '../../../storage/kv/mismatch-marker.ts';
import { mismatchMarkerKey } from '../../../storage/kv/model/keyspace.ts';

const MISMATCH = { index: asLogIndex(512), hash: 'a'.repeat(16), quorumHash: 'b'.repeat(16) };

test('a fence round-trips', async () => {
  const engine = new MemoryEngine();
  expect(findMismatch(engine)).toBeUndefined();
  await engine.write([putMismatch(MISMATCH)]);
  expect(findMismatch(engine)).toEqual(MISMATCH);
});

test('an altered marker is reported as corrupt', async () => {
  const engine = new MemoryEngine();
  await engine.write([putMismatch(MISMATCH)]);
  const text = engine.get(mismatchMarkerKey) ?? '';
  for (const value of ['', text.slice(1), text.replace('index 512', 'index 511')]) {
    await engine.write([{ kind: 'put', key: mismatchMarkerKey, value }]);
    expect(() => findMismatch(engine)).toThrow(CorruptionError);
  }
});
