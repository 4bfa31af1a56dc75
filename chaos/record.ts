/**
 * What a run of chaos leaves behind: the form in which the workload and the faults hand over what happened, and the report reads it.
 * Times are milliseconds since the run began.
 */

export const callKinds = ['read', 'write', 'queue', 'watch'] as const;
/** Who carried a call: single gRPC calls, the package's client, or KV Connect over HTTP. */
export const transports = ['grpc', 'client', 'kv-connect'] as const;
/** `unknown`: a write of which nobody knows whether it happened. */
export const outcomes = ['done', 'failed', 'unknown'] as const;

export type Transport = (typeof transports)[number];

/** One call of a client, as the client felt it. */
export type CallSample = {
  readonly at: number;
  readonly tookMs: number;
  readonly kind: (typeof callKinds)[number];
  readonly transport: Transport;
  readonly outcome: (typeof outcomes)[number];
};

/** Tens of millions after a day, so whoever reads them goes through them and copies none. */
export type Calls = Iterable<CallSample> & { readonly length: number };

/** A fault from its beginning until it was over. */
export type FaultSpan = {
  readonly from: number;
  readonly to: number;
  /** Such as `kill` or `one-way partition`; the same for all faults of a kind. */
  readonly kind: string;
  /** What was done to whom, for people: `n2 hears nobody`. */
  readonly text: string;
  /** The nodes that it struck. */
  readonly nodes: readonly string[];
  /** It could not do all that it was to do. */
  readonly endedEarly?: true;
};

export type LeaderChange = { readonly at: number; readonly node: string; readonly term: number };

export type HealthSample = {
  readonly at: number;
  readonly node: string;
  readonly memoryMiB: number;
  /** The longest that the event loop of the node was late since the sample before. */
  readonly eventLoopDelayMs: number;
};

/** All that was asked of a key space and answered, packed by gzip, as `scripts/judge-history.ts` reads it. */
export type PackedHistory = { readonly space: string; readonly history: Buffer };

/** The verdict of one check. */
export type CheckResult = {
  readonly name: string;
  readonly passed: boolean;
  /** What was looked at, with numbers; or what is wrong. */
  readonly text: string;
  /** For a violation: the smallest part of the history that shows it, drawn in lines of text. */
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
  /** Typed by the user to see the same schedule of faults again. */
  readonly command: string;
};
