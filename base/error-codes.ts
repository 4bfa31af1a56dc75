/** The definition of each error code. The comments on the rows are the text of docs/reference/errors.md. */

/** The gRPC status codes in use. */
export const grpcCodes = {
  OK: 0,
  CANCELLED: 1,
  UNKNOWN: 2,
  INVALID_ARGUMENT: 3,
  DEADLINE_EXCEEDED: 4,
  NOT_FOUND: 5,
  ALREADY_EXISTS: 6,
  PERMISSION_DENIED: 7,
  RESOURCE_EXHAUSTED: 8,
  FAILED_PRECONDITION: 9,
  ABORTED: 10,
  UNIMPLEMENTED: 12,
  INTERNAL: 13,
  UNAVAILABLE: 14,
  UNAUTHENTICATED: 16,
} as const;

/** A name from cmd/exit-codes.ts. */
type Exit =
  | 'otherError'
  | 'usage'
  | 'notFound'
  | 'notAllowed'
  | 'unavailable'
  | 'outcomeUnknown'
  | 'limit'
  | 'corruption';
/** 401 is kept for the console's own login. */
type ConsoleStatus = 400 | 403 | 404 | 409 | 413 | 502 | 503 | 504 | 507;
type KvConnectStatus = 400 | 401 | 403 | 404 | 409 | 429 | 503;
/** The JSON API reports every unknown outcome as 504, so with `either` this is the status of the other outcome. */
type JsonStatus = KvConnectStatus | 413 | 422 | 504 | 507;

/** With `either`, each error states its own outcome. */
type Row = readonly [outcome: 'not-applied' | 'unknown' | 'either', retry: 'retry' | 'final'];
type FatalRow = readonly [...Row, nodeExit: Exit];
type ClientRow = readonly [...Row, exit: Exit, console: ConsoleStatus];
type RequestRow = readonly [
  ...Row,
  exit: Exit,
  grpc: keyof typeof grpcCodes,
  json: JsonStatus,
  kvConnect: KvConnectStatus,
  console: ConsoleStatus,
];

/**
 * What a node reports to its clients. Any other error on the request path ends the node.
 *
 * Service meshes retry UNAVAILABLE, and Deno retries every 5xx forever, even for writes. So those are only for errors
 * that wrote nothing and will pass: with DISK_FULL, a program must be able to go on reading.
 */
const requestErrors = {
  /** The request is malformed. */
  INVALID_REQUEST: ['not-applied', 'final', 'usage', 'INVALID_ARGUMENT', 400, 400, 400],
  /** The request exceeds a limit, which the message names. */
  LIMIT_EXCEEDED: ['not-applied', 'final', 'limit', 'INVALID_ARGUMENT', 413, 400, 413],
  /** A mutation does not fit the stored value or an index, or the database was just dropped. */
  MUTATION_REJECTED: ['not-applied', 'final', 'otherError', 'INVALID_ARGUMENT', 400, 400, 400],
  /** Another entry has that value in the unique index that the field `index` names. */
  UNIQUE_VIOLATION: ['not-applied', 'final', 'otherError', 'ALREADY_EXISTS', 409, 400, 409],
  /** The index is still building, or its build failed. See `kvorum index list`. */
  INDEX_NOT_READY: ['not-applied', 'final', 'otherError', 'FAILED_PRECONDITION', 409, 400, 409],
  /** No index has that name. */
  INDEX_NOT_FOUND: ['not-applied', 'final', 'notFound', 'NOT_FOUND', 404, 404, 404],
  /** The index cannot be created or built, because of other indexes or of entries. Follow the message. */
  INDEX_CONFLICT: ['not-applied', 'final', 'otherError', 'FAILED_PRECONDITION', 409, 400, 409],
  /** No leader responded in time to serve the call or verify its token. Try any node, then see the runbook. */
  NO_LEADER: ['not-applied', 'retry', 'unavailable', 'UNAVAILABLE', 503, 503, 503],
  /** The node is stopping, was removed, or drains the connection. Use another node. */
  STOPPING: ['not-applied', 'retry', 'unavailable', 'UNAVAILABLE', 503, 503, 503],
  /** The node ended a list to install a snapshot or to free memory. Resume from the cursor. */
  VIEW_ENDED: ['not-applied', 'retry', 'unavailable', 'UNAVAILABLE', 503, 503, 503],
  /** The view has ended, or another node keeps it. Repeat the read on that node, or open a new view. */
  VIEW_NOT_FOUND: ['not-applied', 'final', 'unavailable', 'FAILED_PRECONDITION', 409, 400, 409],
  /** The node is behind the read's bound, or is waiting for a snapshot. Use another node, or relax the bound. */
  TOO_STALE: ['not-applied', 'retry', 'unavailable', 'UNAVAILABLE', 503, 503, 503],
  /** The node is at a capacity limit, or its background work is behind. Back off. */
  OVERLOADED: ['not-applied', 'retry', 'limit', 'RESOURCE_EXHAUSTED', 503, 503, 503],
  /** Too many disks are nearly full. Free some space on the named nodes. Reads and deletes still work. */
  DISK_FULL: ['not-applied', 'final', 'limit', 'RESOURCE_EXHAUSTED', 507, 429, 507],
  /** The database has reached its limit on size. Delete some data, or raise the limit. Reads and deletes still work. */
  QUOTA_EXCEEDED: ['not-applied', 'final', 'limit', 'RESOURCE_EXHAUSTED', 507, 429, 507],
  /** The database is over its limit on reads or writes per second. Back off, or raise the limit. */
  RATE_LIMITED: ['not-applied', 'retry', 'limit', 'RESOURCE_EXHAUSTED', 429, 429, 503],
  /** The response would exceed 8 MiB, or the page of a live list its limits. Ask for fewer entries. */
  ANSWER_TOO_LARGE: ['not-applied', 'final', 'limit', 'RESOURCE_EXHAUSTED', 400, 400, 502],
  /** A stream was read too slowly. Resume it. */
  SLOW_READER: ['not-applied', 'retry', 'unavailable', 'RESOURCE_EXHAUSTED', 503, 503, 503],
  /** The node's state differs from the quorum's. Use another node. */
  DIVERGED: ['not-applied', 'final', 'unavailable', 'FAILED_PRECONDITION', 503, 503, 502],
  /** An embedded node failed. Fix the cause and reopen it. */
  NODE_ENDED: ['either', 'final', 'otherError', 'FAILED_PRECONDITION', 409, 409, 502],
  /** The node has no change log. Use another node. */
  CHANGES_OFF: ['not-applied', 'final', 'otherError', 'FAILED_PRECONDITION', 400, 400, 502],
  /** A node cannot write to the target of continuous backup. The message has the cause. */
  BACKUP_TARGET: ['not-applied', 'final', 'otherError', 'FAILED_PRECONDITION', 400, 400, 502],
  /** The request needs a newer node or cluster version. Finish the upgrade. */
  UPGRADE_REQUIRED: ['not-applied', 'final', 'otherError', 'FAILED_PRECONDITION', 400, 400, 409],
  /** The key holds an ordinary value, or a small blob with an overwritten chunk. */
  NOT_A_BLOB: ['not-applied', 'final', 'otherError', 'FAILED_PRECONDITION', 400, 400, 400],
  /** The upload was aborted or idle for 30 s, or the blob being read was removed over a minute ago. Start again. */
  BLOB_GONE: ['not-applied', 'final', 'otherError', 'ABORTED', 400, 400, 502],
  /** The session expired, was closed or was evicted. Open a new one. This attempt was not applied, but an earlier one may have been. */
  SESSION_EXPIRED: ['unknown', 'final', 'otherError', 'FAILED_PRECONDITION', 504, 409, 502],
  /** `acked_up_to` has discarded this write's result, or the write was committed before its database was replaced. Read the data before you write again. */
  SESSION_STALE: ['unknown', 'final', 'otherError', 'FAILED_PRECONDITION', 504, 409, 502],
  /** `seq` was reused or is too far ahead. */
  SESSION_MISUSE: ['not-applied', 'final', 'usage', 'INVALID_ARGUMENT', 400, 400, 502],
  /** A commit named a predecessor that had not been executed. Send it again with a new `seq` or key; the clients do. */
  OUT_OF_ORDER: ['not-applied', 'final', 'otherError', 'ABORTED', 409, 400, 409],
  /** The idempotency key was used for a different request. Use a new key for each write. */
  IDEMPOTENCY_KEY_REUSED: ['not-applied', 'final', 'usage', 'INVALID_ARGUMENT', 422, 400, 409],
  /** The deadline passed. */
  DEADLINE_EXCEEDED: ['either', 'final', 'unavailable', 'DEADLINE_EXCEEDED', 503, 409, 504],
  /** The leader or node was lost mid-write. Read before you retry. */
  OUTCOME_UNKNOWN: ['unknown', 'final', 'outcomeUnknown', 'UNKNOWN', 504, 409, 502],
  /** Call the leader named in the details. */
  NOT_LEADER: ['not-applied', 'retry', 'unavailable', 'FAILED_PRECONDITION', 503, 503, 503],
  /** The endpoint leads to another cluster. Fix the endpoints, or reopen if the cluster was replaced. */
  WRONG_CLUSTER: ['not-applied', 'retry', 'unavailable', 'FAILED_PRECONDITION', 503, 503, 503],
  /** Another membership change is running, or the leader is new. */
  MEMBERSHIP_BUSY: ['not-applied', 'retry', 'unavailable', 'UNAVAILABLE', 503, 503, 503],
  /** `based_on` is outdated. Review the members. */
  MEMBERSHIP_CHANGED: ['not-applied', 'final', 'otherError', 'ABORTED', 400, 400, 502],
  /** Too few of the new voters are reachable. Start them, or force the change. */
  WOULD_LOSE_QUORUM: ['not-applied', 'final', 'otherError', 'FAILED_PRECONDITION', 400, 400, 502],
  /** No member has that name or id. */
  MEMBER_NOT_FOUND: ['not-applied', 'final', 'notFound', 'NOT_FOUND', 404, 404, 404],
  /** Wait until the learner has caught up. */
  LEARNER_BEHIND: ['not-applied', 'retry', 'unavailable', 'FAILED_PRECONDITION', 503, 503, 503],
  /** Start the new node with `--join`. */
  NODE_UNREACHABLE: ['not-applied', 'retry', 'unavailable', 'UNAVAILABLE', 503, 503, 503],
  /** The target did not become the leader. See `kvorum status`. */
  TRANSFER_FAILED: ['either', 'final', 'otherError', 'ABORTED', 409, 409, 502],
  /** The token is missing, wrong, expired or revoked. */
  UNAUTHENTICATED: ['not-applied', 'final', 'notAllowed', 'UNAUTHENTICATED', 401, 401, 403],
  /** The token does not allow this, or Node.js permits no connection. */
  PERMISSION_DENIED: ['not-applied', 'final', 'notAllowed', 'PERMISSION_DENIED', 403, 403, 403],
  /** No such database. */
  DATABASE_NOT_FOUND: ['not-applied', 'final', 'notFound', 'NOT_FOUND', 404, 404, 404],
  /** No token has that id. */
  TOKEN_NOT_FOUND: ['not-applied', 'final', 'notFound', 'NOT_FOUND', 404, 404, 404],
  /** The name, id, token or signing key is taken, or was revoked. */
  ALREADY_EXISTS: ['not-applied', 'final', 'otherError', 'ALREADY_EXISTS', 400, 400, 409],
  /** The database is changing groups, or no group owns it. Nodes retry this themselves; if it persists, see `kvorum group list`. */
  DATABASE_MOVING: ['not-applied', 'retry', 'unavailable', 'UNAVAILABLE', 503, 503, 503],
  /** The groups in the message did not confirm a change. Repeat the command when they are back. */
  GROUP_UNAVAILABLE: ['unknown', 'final', 'unavailable', 'ABORTED', 504, 409, 502],
  /** No group has that name. */
  GROUP_NOT_FOUND: ['not-applied', 'final', 'notFound', 'NOT_FOUND', 404, 404, 404],
  /** The state of a group or a move rules this out. Follow the message. */
  GROUP_CONFLICT: ['not-applied', 'final', 'otherError', 'FAILED_PRECONDITION', 400, 400, 409],
  /** Too many databases, tokens or signing keys. Remove some. */
  CATALOG_FULL: ['not-applied', 'final', 'limit', 'RESOURCE_EXHAUSTED', 400, 400, 409],
} as const satisfies Record<string, RequestRow>;

const clientErrors = {
  /** No endpoint accepted a connection; nothing was sent. */
  UNREACHABLE: ['not-applied', 'retry', 'unavailable', 503],
  /** The client's `token` function threw, hung or returned no token. See the error's `cause`. */
  TOKEN_UNAVAILABLE: ['not-applied', 'retry', 'unavailable', 503],
  /** Only one side uses TLS, or the certificate is invalid; nothing was sent. */
  HANDSHAKE_FAILED: ['not-applied', 'retry', 'unavailable', 503],
  /** `bench` could not connect. */
  CONNECT_FAILED: ['not-applied', 'retry', 'unavailable', 503],
  /** No node responded to `status`, or a backup store did not respond. */
  UNAVAILABLE: ['not-applied', 'retry', 'unavailable', 503],
  /** No such key or backup. */
  NOT_FOUND: ['not-applied', 'final', 'notFound', 502],
  /** A backup command was given an invalid path, key or setting. */
  INVALID_ARGUMENT: ['not-applied', 'final', 'usage', 400],
  /** The value or blob is too large; nothing was stored. */
  TOO_LARGE: ['not-applied', 'final', 'limit', 413],
  /** Other writes changed what a transaction read, until its timeout; nothing was written. Read less, or raise `timeoutMs`. */
  TRANSACTION_CONFLICT: ['not-applied', 'retry', 'unavailable', 409],
} as const satisfies Record<string, ClientRow>;

const fatalErrors = {
  /** Damage on disk that the node cannot repair. Leave the node stopped. */
  CORRUPTION: ['unknown', 'final', 'corruption'],
  /** The leader's log contradicts a committed entry. Leave the node stopped. */
  LOG_CONTRADICTED: ['unknown', 'final', 'corruption'],
  /** The cluster version is too new for this build. Upgrade the node. */
  NEWER_VERSION: ['unknown', 'final', 'corruption'],
  /** The logged membership is damaged or too new. Leave the node stopped. */
  MEMBERSHIP_UNDECODABLE: ['not-applied', 'final', 'corruption'],
  /** A file operation failed. Fix the disk. */
  IO: ['unknown', 'final', 'otherError'],
  /** Another process has the data directory, or it was replaced while open. Stop that process, or close the database. */
  LOCKED: ['not-applied', 'retry', 'otherError'],
  /** The directory belongs to another node or cluster. Mount the right one. */
  WRONG_OWNER: ['not-applied', 'final', 'usage'],
  /** Bootstrap, join or `--replace` was refused. Follow the message. */
  BOOTSTRAP_REFUSED: ['not-applied', 'final', 'usage'],
} as const satisfies Record<string, FatalRow>;

const peerErrors = {
  /** The peer has another cluster, identity or settings, or an older disk. Follow the message. */
  PEER_REFUSED: ['not-applied', 'final'],
  /** A peer does not respond. */
  PEER_UNREACHABLE: ['unknown', 'retry'],
  /** A peer sent malformed data. If it repeats, check versions and proxies. */
  PEER_PROTOCOL: ['unknown', 'final'],
  /** A newer snapshot or a shutdown ended a transfer. */
  SNAPSHOT_SUPERSEDED: ['not-applied', 'retry'],
  /** A snapshot arrived damaged and is resent. If it repeats, check network and memory. */
  SNAPSHOT_REJECTED: ['not-applied', 'retry'],
} as const satisfies Record<string, Row>;

// Marked as pure, so that a client's bundle does not hold the table.
export const errorCodes = /* @__PURE__ */ (() => ({
  ...requestErrors,
  ...clientErrors,
  ...fatalErrors,
  ...peerErrors,
}))();

export type ErrorCode = keyof typeof errorCodes;

type Statuses = {
  readonly grpc?: keyof typeof grpcCodes;
  readonly json?: JsonStatus;
  readonly kvConnect?: KvConnectStatus;
  readonly console?: ConsoleStatus;
  /** Of a command that fails with it. */
  readonly exit?: Exit;
  /** Of a node that ends with it. */
  readonly nodeExit?: Exit;
};

const rows = /* @__PURE__ */ new Map<string, Row | FatalRow | ClientRow | RequestRow>(
  /* @__PURE__ */ Object.entries(errorCodes),
);

/** Empty for an unknown code, which a newer node may send. */
export function statusesOf(code: string): Statuses {
  const row = rows.get(code);
  if (row === undefined || row.length === 2) return {};
  if (row.length === 3) return { nodeExit: row[2] };
  if (row.length === 4) return { exit: row[2], console: row[3] };
  const [, , exit, grpc, json, kvConnect, console] = row;
  return { exit, grpc, json, kvConnect, console };
}
