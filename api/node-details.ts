/** What a node adds to its status on request, for `kvorum doctor` and the console. */

/** The client requests that a node has finished since it started. Every number only grows until then. */
export type RequestTotals = {
  readonly requests: number;
  /** Those of `requests` that failed. A failed check is not an error. */
  readonly errors: number;
  readonly latencySumMs: number;
  /** Ascending. Each counts all requests that took at most `upToMs`; slower ones are in `requests` only. */
  readonly latencyBuckets: readonly { readonly upToMs: number; readonly count: number }[];
};

export type NodeEvent = {
  /** By the node's wall clock. */
  readonly timeMs: number;
  /** `election`, `membership`, `snapshot`, `health` or `admin`. Later versions may add more. */
  readonly kind: string;
  /** One line for people. It may quote what a client sent. */
  readonly message: string;
  /** Who asked for an administrative action. */
  readonly actor?: string;
};

export type CertificateExpiry = {
  /** The setting that names the file: `tls-cert`, `peer-tls-cert` or `peer-tls-ca`. */
  readonly setting: string;
  readonly expiresAtMs: number;
};

export type NodeDetails = {
  /** The node's wall clock, by which the other times are to be judged. */
  readonly wallTimeMs: number;
  readonly totals: { readonly reads: RequestTotals; readonly writes: RequestTotals } | undefined;
  /** The certificates in use. */
  readonly certificates: readonly CertificateExpiry[];
  /** Since the node started, oldest first. Only admins get those of the kind `admin`. */
  readonly events: readonly NodeEvent[];
  /** When this node last streamed a whole backup to a client, if it has since it started. */
  readonly backupSavedAtMs: number | undefined;
};

/** The details that the owner of a node's ports measures. */
export type NodeMeasurements = Pick<NodeDetails, 'totals' | 'certificates'>;
