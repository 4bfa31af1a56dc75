/**
 * Looks at a database as a tree of key parts, for the command line and the console. It is an ordinary client, and its
 * memory does not grow with the data.
 *
 *   children         the next key part under a prefix
 *   sizes            the entries and bytes under each child
 *   past             the retained commits of a range, and the gaps among them
 *   key-history      the changes of one key
 *   prefix-history   the changes under a prefix, for each minute and each child; `bursts` finds what stands out
 */
export type { Burst } from './bursts.ts';
export { childOf } from './children.ts';
export { readKeyHistory } from './key-history.ts';
export type { KeyChange, KeyHistory } from './key-history.ts';
export type { Coverage, PastOptions, Point } from './past.ts';
export { readPrefixHistory } from './prefix-history.ts';
export type { ChildCounts, Minute, PrefixHistory } from './prefix-history.ts';
export { blobBytesOf, measureSizes } from './sizes.ts';
export type { Size, Sizes } from './sizes.ts';
