/** What a database uses, and may use. */

/** 0 means no limit. */
export type Quota = {
  readonly bytes: number;
  /** On each node. */
  readonly readsPerSecond: number;
  /** In the whole cluster. */
  readonly writesPerSecond: number;
};

/** The counts are totals since the database was created, or since cluster version 3. */
export type Usage = {
  readonly reads: number;
  readonly writes: number;
  /** Those that were enqueued. */
  readonly messages: number;
  /** Idempotency keys with their results. Absent if there are none, or the size has no limit. */
  readonly resultBytes?: number;
  /** Undefined until this node has measured the database. */
  readonly size: MeasuredSize | undefined;
};

export type MeasuredSize = {
  readonly entries: number;
  readonly bytes: number;
  /** The Unix time at which the figures last held: now, if nothing was written since they were measured. */
  readonly measuredMs: number;
};
