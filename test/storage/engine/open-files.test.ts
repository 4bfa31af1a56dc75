import { expect, test } from 'vitest';
import { memorySizes } from '../../../base/memory-budget.ts';
import { openFilesWithin, stateDescriptorsWithin } from '../../../storage/engine/open-files.ts';

test.each([
  [0, undefined, 1000, 32],
  [1024, 100, 1172, 32],
  [65_536, 0.25, 1102, 1024],
  [65_536, undefined, 2638, 1024],
  [65_536, 100, 14_075, 1024],
  [262_144, 100, 41_960, 4096],
  [Infinity, 1000, 50_000, 4096],
])(
  '%d descriptors and %s GiB keep %i tables and %i value files open',
  (limit, gib, tables, files) => {
    const { openTableBytes } = memorySizes(gib === undefined ? undefined : gib * 2 ** 30);
    expect(openFilesWithin(limit, openTableBytes)).toEqual({
      openTablesMax: tables,
      openValueFilesMax: files,
    });
    expect(tables - 1000 + files).toBeLessThanOrEqual(stateDescriptorsWithin(limit));
  },
);
