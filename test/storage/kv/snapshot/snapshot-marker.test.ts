import { emptyHash } from '../../../../storage/kv/state-hash.ts';
import { expect, test } from 'vitest';
import { asWallMs } from '../../../../base/brand.ts';
import { MemoryEngine } from '../../../../storage/engine/memory-engine.ts';
import { CorruptionError } from '../../../../storage/errors.ts';
import { snapshotMarkerKey } from '../../../../storage/kv/model/keyspace.ts';
import {
  findSnapshotMarker,
  putSnapshotMarker,
} from '../../../../storage/kv/snapshot/snapshot-marker.ts';
import type { SnapshotMarker } from '../../../../storage/kv/snapshot/snapshot-marker.ts';
import { metaAt } from '../../../support/storage/machine-snapshots.ts';

const META = metaAt({ index: 40, term: 3 });
const MARKER: SnapshotMarker = {
  header: { meta: META, mark: { ...META.last, now: asWallMs(5), hash: emptyHash } },
  next: 7,
  lastKey: 'd\0\0\0\0\n\xff',
  totals: { records: 12, bytes: 345, crc: 678 },
  stage: 'receiving',
};

test.each(['receiving', 'received', 'whole'] as const)(
  'a marker at stage %s round-trips',
  async (stage) => {
    const engine = new MemoryEngine();
    expect(findSnapshotMarker(engine)).toBeUndefined();
    await engine.write([putSnapshotMarker({ ...MARKER, stage })]);
    expect(findSnapshotMarker(engine)).toEqual({ ...MARKER, stage });
  },
);

test('an altered marker is reported as corrupt', async () => {
  const engine = new MemoryEngine();
  await engine.write([putSnapshotMarker(MARKER)]);
  const text = engine.get(snapshotMarkerKey) ?? '';
  for (const value of ['', text.slice(1), text.replace('next 7', 'next 8')]) {
    await engine.write([{ kind: 'put', key: snapshotMarkerKey, value }]);
    expect(() => findSnapshotMarker(engine)).toThrow(CorruptionError);
  }
});
