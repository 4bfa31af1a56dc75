/** How many of the state's files stay open. A lookup in a closed table must first read the table's index and filter. */

/** LevelDB maps this many tables. They take no descriptor, and their indexes stay in the page cache. */
const mappedTables = 1000;
/** LevelDB's own limit. */
const openTablesMost = 50_000;
/** The index and the filter of a table of the smallest records. With records of 1 KB they take a third of this. */
const bytesPerTable = 160 * 1024;
/** For the files that are open during a single read. */
const fetchDescriptors = 32;
const valueFilesLeast = 32;
const valueFilesMost = 4096;

/** Returns the most descriptors that tables and value files take under this open-file limit. */
export function stateDescriptorsWithin(limit: number): number {
  return tableDescriptorsWithin(limit) + valueFilesWithin(limit);
}

/** `limit` is the open-file limit, and `memoryBytes` the tables' part of the memory budget. */
export function openFilesWithin(
  limit: number,
  memoryBytes: number,
): { readonly openTablesMax: number; readonly openValueFilesMax: number } {
  const descriptors = Math.max(0, tableDescriptorsWithin(limit) - fetchDescriptors);
  const unmapped = Math.floor(Math.min(descriptors, memoryBytes / bytesPerTable));
  return {
    openTablesMax: Math.min(openTablesMost, mappedTables + unmapped),
    openValueFilesMax: valueFilesWithin(limit),
  };
}

/** LevelDB keeps at most a fifth of the limit open, for the state and a received snapshot together. */
function tableDescriptorsWithin(limit: number): number {
  return Math.min(limit / 5, 2 * openTablesMost);
}

function valueFilesWithin(limit: number): number {
  return Math.floor(Math.min(Math.max(limit / 64, valueFilesLeast), valueFilesMost));
}
