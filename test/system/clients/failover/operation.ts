/** The operations of the failover workload, and the JSON line that a client prints for each. */

/** The client runs one loop per kind, each on its own connection. */
export const operationKinds = [
  'get',
  'get eventual',
  'list',
  'set',
  'checked set',
  'sum',
  'enqueue',
  'watch',
  'raw watch',
] as const;
export type OperationKind = (typeof operationKinds)[number];

export type WatchKind = 'watch' | 'raw watch';

export function isWatch(kind: OperationKind): kind is WatchKind {
  return kind === 'watch' || kind === 'raw watch';
}

export const registerKeys = [
  ['register', 'a'],
  ['register', 'b'],
] as const;

/** The outcome of one operation. */
export type OperationRecord = {
  readonly kind: OperationKind;
  /** Wall-clock time. For a watch, when it was opened or delivered the previous chunk. */
  readonly beginMs: number;
  readonly endMs: number;
  /** Set if the operation failed. */
  readonly error?: string;
  /** Both registers, as a read or watch chunk returned them; null for an absent entry. */
  readonly values?: readonly (number | null)[];
  /** The zero-based index within its loop. A write stores a marker at the key [client, kind, number]. */
  readonly number?: number;
};
