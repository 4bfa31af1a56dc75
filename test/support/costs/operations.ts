/** What is counted for each operation. */

export const operationNames = ['get', 'set', 'transaction', 'list', 'delivery'] as const;
export const sideNames = ['client', 'leader', 'follower'] as const;
export type OperationName = (typeof operationNames)[number];
export type SideName = (typeof sideNames)[number];

/** Each count is the total of this many operations, one after another. */
export const repeats = 20;

export type Count = {
  /** The calls of each function, by its file and name. */
  readonly functions: Readonly<Record<string, number>>;
  /** Allocated on V8's heap. */
  readonly bytes: number;
  /** Sent. */
  readonly messages: number;
};

export type Counts = Record<OperationName, Record<SideName, Count>>;
