/** The limits of indexes (Y-11). Apply enforces them, so changing one needs a new cluster version. */

/** Indexes in one database. */
export const indexesMax = 64;
export const indexNameCharactersMax = 64;
/** Fields of one index, and the characters and names in the path of one. */
export const indexFieldsMax = 8;
export const fieldCharactersMax = 256;
export const fieldNamesMax = 8;
export const indexDepthMax = 64;
export const indexLeadingPartsMax = 8;
/** Conditions in the `where` of one index, and the encoded bytes of all their fields and values. */
export const indexConditionsMax = 8;
export const indexConditionBytesMax = 2048;
/** Encoded bytes of an index key, with the name: the longest key that a client can read. */
export const indexKeyBytesMax = 2048;
/** Elements of an indexed array or Set, and so the keys that one entry has in one index. */
export const indexedElementsMax = 256;
/** Index entries of the values that one commit writes, and again of those that it replaces. */
export const indexEntriesPerCommitMax = 32_768;
/** Bytes of those index entries: their field values and their primary keys. */
export const indexBytesPerCommitMax = 4_194_304;
