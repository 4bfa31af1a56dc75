/** The record of a chaos run, read by the checkers and the report. Times are milliseconds since the run started. */

export const callKinds = ['read', 'write', 'queue', 'watch'] as const;
/** Raw gRPC calls to one node, the Kvorum client, or KV Connect over HTTP. */
export const transports = ['grpc', 'client', 'kv-connect'] as const;
/** `unknown`: the write may or may not have been applied. */
export const outcomes = ['done', 'failed', 'unknown'] as const;

export type Transport = (typeof transports)[number];

/** One call as the client observed it. */
export type CallSample = {
  readonly at: number;
  readonly tookMs: number;
  readonly kind: (typeof callKinds)[number];
  readonly transport: Transport;
  readonly outcome: (typeof outcomes)[number];
};

/** Tens of millions after a day, so iterate and never copy. */
export type Calls = Iterable<CallSample> & { readonly length: number };

/** One fault, from injection to healing. */
export type FaultSpan = {
  readonly from: number;
  readonly to: number;
  /** The name in the catalog, such as `kill` or `one-way`. */
  readonly kind: string;
  /** A description for users, such as `the leader n2 is killed`. */
  readonly text: string;
  /** True if the nodes were paused. */
  readonly isPause?: boolean | undefined;
  /** The target nodes. */
  readonly nodes: readonly string[];
  /** The fault could not complete. */
  readonly endedEarly?: true;
};

export type LeaderChange = {
  readonly at: number;
  readonly node: string;
  readonly term: number;
  /** Absent in a run of one group. */
  readonly group?: string | undefined;
};

export type HealthSample = {
  readonly at: number;
  readonly node: string;
  readonly memoryMiB: number;
  /** The maximum since the previous sample. */
  readonly eventLoopDelayMs: number;
};

/** A key space's history, gzipped, as `npm run soak -- check-history FILE` reads it. */
export type PackedHistory = { readonly space: string; readonly history: Buffer };

export type CheckResult = {
  readonly name: string;
  readonly passed: boolean;
  /** What was checked, with counts, or the violation. */
  readonly text: string;
  /** For a violation: a text diagram of the smallest part of the history that shows it. */
  readonly drawing?: string;
};

export type ChaosRecord = {
  readonly seed: number;
  readonly version: string;
  /** ISO 8601. */
  readonly beganAt: string;
  readonly durationMs: number;
  readonly nodes: readonly string[];
  readonly calls: Calls;
  readonly faults: readonly FaultSpan[];
  readonly leaders: readonly LeaderChange[];
  readonly health: readonly HealthSample[];
  readonly checks: readonly CheckResult[];
  /** The command that repeats the fault schedule. */
  readonly command: string;
};
