/**
 * Looks at a database as a tree of key parts, for the command line and the console. It is an ordinary client, and its
 * memory does not grow with the data.
 *
 *   children   the next key part under a prefix
 *   sizes      the entries and bytes under each child
 */
export { childOf } from './children.ts';
export { measureSizes } from './sizes.ts';
export type { Size, Sizes } from './sizes.ts';
