/** The part of mutants.ts for range deletion, `setExpiry` and blobs. */
import type { SimMutant } from './apply-mutant.ts';
import { planWith } from './stages.ts';

const withSmallBlobs = {
  stage: { plan: planWith() },
  workloads: ['ranges and blobs'],
  seedsMax: 200,
};

export const rangeAndBlobMutants: readonly SimMutant[] = [
  {
    rule: 'ranges: a list ignores tombstones',
    file: 'storage/kv/read/merged-scan',
    find: `isHidden(this.#tombstones, pair.key, pair.record)`,
    replace: `false`,
    seedsMax: 40,
  },
  {
    rule: 'ranges: checks and sums see deleted entries',
    file: 'storage/kv/executor',
    find: `commitAt, this.findVisible,`,
    replace: `commitAt, this.find,`,
    seedsMax: 290,
  },
  {
    rule: 'ranges: a deletion does not invalidate a cached list',
    file: 'storage/kv/applied-state',
    find: `cache.invalidateRange(range);`,
    replace: `void cache;`,
    seedsMax: 120,
    workloads: ['ranges and blobs', 'races'],
  },
  {
    rule: 'ranges: lists skip separate commits into a deleted range',
    file: 'storage/kv/executor',
    find: `this.deletedRanges.trackSets(keys)`,
    replace: `new Map()`,
    seedsMax: 40,
  },
  {
    rule: 'ranges: reclamation deletes a newer write',
    file: 'storage/kv/ranges/deleted-ranges',
    find: `&& !this.#isVisible(tombstone, key, find)`,
    replace: ``,
    seedsMax: 120,
  },
  {
    rule: 'ranges: a deletion does not wake a watch',
    file: 'storage/kv/changes/watchers',
    find: `this.keys.onRangeDeleted(range);`,
    replace: ``,
    seedsMax: 120,
  },
  {
    rule: 'ranges: a feed skips a deletion instead of a resync',
    file: 'service/watch/changes-hub',
    find: `deletedRanges.length > 0`,
    replace: `false`,
    seedsMax: 40,
  },
  {
    rule: 'ranges: a feed omits a deletion',
    file: 'storage/kv/applied-state',
    find: `{ result, writes, deletedRanges }, areSeparate`,
    replace: `{ result, writes }, areSeparate`,
    seedsMax: 40,
  },
  {
    rule: 'N-3: an entry stays in the expiry index when its expiry is cleared',
    file: 'storage/kv/expiry/expiries',
    find: `before === undefined && after === undefined`,
    replace: `after === undefined && (before === undefined || record !== undefined)`,
    seedsMax: 40,
  },
  {
    rule: 'blobs: setExpiry releases the blob',
    file: 'storage/kv/commit-draft',
    find: `findOwnedBlob(key, this.#stored)`,
    replace: `undefined`,
    seedsMax: 120,
  },
  {
    rule: 'blobs: the blob of an expired entry is never freed',
    file: 'storage/kv/commands/maintenance',
    find: `state.blobs.track(writes.keys(), at.now)`,
    replace: `new Map()`,
    seedsMax: 40,
  },
  {
    rule: 'blobs: an incomplete upload is stored',
    file: 'storage/kv/commit-draft',
    find: `upload.chunkCount !== upload.chunkEnd || upload.bytes !== bytes`,
    replace: `false`,
    seedsMax: 40,
  },
  {
    rule: 'blobs: there is no grace period for readers',
    file: 'storage/kv/blobs/blobs',
    find: `now + uploadedBlob.graceMs`,
    replace: `now`,
    seedsMax: 120,
  },
  {
    rule: 'small blobs: a replaced blob waits for the grace period',
    file: 'storage/kv/blobs/blobs',
    find: `goesWithKey(blob) &&`,
    replace: `false &&`,
    ...withSmallBlobs,
  },
  {
    rule: 'small blobs: a read takes several states',
    file: 'storage/kv/state-queries',
    find: `!goesWithKey(blob)`,
    replace: `true`,
    ...withSmallBlobs,
  },
  {
    rule: 'small blobs: a restart forgets which keys own blobs',
    file: 'storage/kv/stored-state',
    find: `await OwnerFilter.read(engine, blobCount)`,
    replace: `new OwnerFilter()`,
    ...withSmallBlobs,
  },
];
