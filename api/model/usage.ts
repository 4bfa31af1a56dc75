/** What a database uses, and may use. */

/** 0 means no limit. */
export type Quota = {
  readonly bytes: number;
  /** On each node. */
  readonly readsPerSecond: number;
  /** In the whole cluster. */
  readonly writesPerSecond: number;
};

/** So that a tiny database can still be written exactly once. Part of the log format (N-6). */
const allowanceBytesMin = 1024 * 1024;

/** Returns the bytes for each of these stored results: the backend's, the users' and the sessions'. */
export function resultAllowanceOf({ bytes }: Pick<Quota, 'bytes'>): number | undefined {
  return bytes === 0 ? undefined : Math.max(bytes, allowanceBytesMin);
}

/** The counts are totals since the database was created, or since its cluster began to count. */
export type Usage = {
  readonly reads: number;
  readonly writes: number;
  /** Those that were enqueued. */
  readonly messages: number;
  /** Idempotency keys with their results. Absent if there are none. */
  readonly resultBytes?: number;
  /** The users' part of `resultBytes`. Absent if 0. */
  readonly userResultBytes?: number;
  /** Undefined until this node has measured the database. */
  readonly size: MeasuredSize | undefined;
};

export type MeasuredSize = {
  readonly entries: number;
  readonly bytes: number;
  /** The Unix time at which the figures last held: now, if nothing was written since they were measured. */
  readonly measuredMs: number;
  /** The database is large, and a sample of its writes has carried the figures forward from its last scan. */
  readonly isEstimate?: boolean | undefined;
};
