/** The table of record kinds, for tools that must not load the state machine. */
export { recordKinds } from './kinds.ts';
export type { ByKind } from './kinds.ts';
