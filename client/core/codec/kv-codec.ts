/** Encodes KV requests and decodes their responses. */
import { wireTopicOf } from '../../../api/ordering-key.ts';
import { conflictOf, encodeMutation, encodingOf, refusalCodes } from '../../../api/model/index.ts';
import type {
  AtomicResult,
  Mutation,
  Predecessor,
  RefusedCommit,
  SessionRequest,
  Value,
} from '../../../api/model/index.ts';
import * as kvWire from '../../../protos/gen/kv.ts';
import type { ClientChannel } from '../transport.ts';

const emptyBytes = new Uint8Array(0);

/** `value` and `versionstamp` are undefined for an absent key; `value` also in a keys-only list. */
export type ClientEntry = {
  readonly key: Uint8Array;
  readonly value: Value | undefined;
  readonly versionstamp: Uint8Array | undefined;
  /** Only with `withExpiry`, if the entry exists: a Unix time, or null for never. */
  readonly expireAtMs?: number | null;
  /** Only with `withPrimaryKey`, for an entry of an index. */
  readonly primaryKey?: Uint8Array;
};

type ClientConsistency = 'strong' | 'eventual';

/** A view that a node keeps. Its first read, which must end before the next begins, fills it in. */
export type ClientView = {
  versionstamp?: Uint8Array | undefined;
  /** Where the next read goes. Cleared if that channel fails. */
  channel?: ClientChannel | undefined;
  /** The channel of the last successful read. */
  keeper?: ClientChannel | undefined;
  /** When the last successful read was sent. */
  usedAt?: number;
  /** No load balancer explains the last miss: the view has expired, or its keeper has failed. */
  isLost?: boolean;
  /** Lets the keeper end the view. Call it once. */
  release?: () => void;
};

/** The bounds apply only to eventual reads; see GetRequest. */
export type ReadConsistency = {
  /** Default: strong. */
  readonly consistency?: ClientConsistency;
  readonly maxStalenessMs?: number | undefined;
  readonly atLeastVersionstamp?: Uint8Array;
  /** Raises `atLeastVersionstamp` to what the client has seen. Default: the client's option. */
  readonly monotonic?: boolean;
  /** Requests each entry's `expireAtMs`. */
  readonly withExpiry?: boolean | undefined;
  readonly withPrimaryKey?: boolean | undefined;
  /** Takes the place of `consistency`. */
  readonly view?: ClientView | undefined;
};

/** The snapshot that a read used; see GetResponse. */
export type ReadAt = {
  /** Absent if nothing was ever applied. */
  readonly versionstamp: Uint8Array | undefined;
  /** Absent if the node does not know. */
  readonly stalenessMs: number | undefined;
};

/** A range of encoded keys; see ListRequest. */
export type ListSelector = ReadConsistency & {
  readonly prefix?: Uint8Array;
  readonly start?: Uint8Array;
  readonly end?: Uint8Array;
  readonly limit?: number | undefined;
  readonly reverse?: boolean;
  readonly cursor?: string;
  readonly keysOnly?: boolean;
  readonly countOnly?: boolean;
};

/** One entry per requested key. */
export type GetResult = { readonly entries: readonly ClientEntry[]; readonly readAt: ReadAt };

export type ListPage = {
  readonly entries: readonly ClientEntry[];
  /** With `countOnly`, this replaces the entries. */
  readonly count?: number | undefined;
  /** Why the list is probably not what the caller meant. */
  readonly warning?: string | undefined;
  /** Resumes after the last entry; empty when the range is exhausted. */
  readonly cursor: string;
  /** The same in all pages of a list. */
  readonly readAt: ReadAt;
};

type WatchedEntry = ClientEntry & {
  /** The versionstamp differs from that in the previous state. Always true in the first state. */
  readonly changed: boolean;
};

/** All watched keys in request order, from one snapshot. */
export type WatchState = {
  readonly entries: readonly WatchedEntry[];
  /** Absent if nothing was ever applied. */
  readonly versionstamp: Uint8Array | undefined;
};

/** See RangeCheck in protos/kv.proto. It grows as its list is read. */
export type ClientRangeCheck = {
  readonly start: Uint8Array;
  readonly end: Uint8Array;
  readonly reverse: boolean;
  lastKey: Uint8Array | undefined;
  readonly entries: Pick<ClientEntry, 'key' | 'versionstamp'>[];
};

/** An absent versionstamp means that the key must not exist. With any of the other fields, the key is empty. */
export type ClientCheck = {
  readonly key: Uint8Array;
  readonly versionstamp: Uint8Array | undefined;
  readonly range?: ClientRangeCheck;
  readonly count?: Omit<kvWire.CountCheck, 'prefix'> & Pick<ClientRangeCheck, 'start' | 'end'>;
  readonly untouchedSince?: Uint8Array;
};

export type AtomicWrite = {
  readonly checks: readonly ClientCheck[];
  readonly mutations: readonly Mutation[];
  readonly enqueues?: readonly EnqueueRequest[];
  /** Queue deliveries to acknowledge. The commit fails if one is already settled or redelivered. */
  readonly acknowledge?: readonly Uint8Array[];
  /** Requests the result of each sum, min and max. */
  readonly returnsValues?: boolean;
  /** Each mutation is a commit of its own; see `separate` in protos/kv.proto. */
  readonly areSeparate?: boolean;
  /** Of separate commits, those that an index refuses fail alone, as `refusals`. */
  readonly isPartial?: boolean;
  /** See `imported_index` in protos/kv.proto. */
  readonly importedIndex?: number;
  readonly turn?: kvWire.Turn | undefined;
  /** Returns the commits that must be executed first. Called when the request is encoded. */
  readonly after?: () => readonly Predecessor[];
};

/** See Enqueue in protos/kv.proto. */
export type EnqueueRequest = {
  readonly payload: Uint8Array;
  readonly delayMs: number;
  /** A Unix time, instead of a delay. */
  readonly deadlineMs?: number;
  readonly keysIfUndelivered: readonly Uint8Array[];
  readonly backoffMs?: readonly number[] | undefined;
  readonly topic: string;
  /** Empty disables deduplication. */
  readonly deduplicationKey: Uint8Array;
  /** The minimum time for which the key stays reserved. */
  readonly deduplicationMs?: number;
  readonly orderingKey?: string | undefined;
};

/** The result of a write. A rejected write throws instead. Of separate commits, the versionstamp is that of the last. */
export type AtomicOutcome = Exclude<AtomicResult, { readonly kind: 'rejected' }>;

export function encodeGetRequest(
  keys: readonly Uint8Array[],
  options: ReadConsistency,
  atLeast?: Uint8Array,
): Uint8Array {
  return kvWire.GetRequest.encode({
    keys,
    ...encodeConsistency(options, atLeast),
    withExpiry: options.withExpiry,
    withPrimaryKey: options.withPrimaryKey,
  }).finish();
}

export function decodeGetResponse(bytes: Uint8Array): GetResult {
  const response = kvWire.GetResponse.decode(bytes);
  return { entries: response.entries.map(decodeEntry), readAt: decodeReadAt(response) };
}

export function encodeListRequest(selector: ListSelector, atLeast?: Uint8Array): Uint8Array {
  return kvWire.ListRequest.encode({
    ...selector,
    ...encodeConsistency(selector, atLeast),
  }).finish();
}

export function decodeListResponse(bytes: Uint8Array): ListPage {
  const response = kvWire.ListResponse.decode(bytes);
  return {
    entries: response.entries.map(decodeEntry),
    count: response.count,
    warning: response.warning,
    cursor: response.cursor,
    readAt: decodeReadAt(response),
  };
}

export function encodeWatchRequest(
  keys: readonly Uint8Array[],
  withPrimaryKey?: boolean,
  since?: Uint8Array,
): Uint8Array {
  return kvWire.WatchRequest.encode({ keys, withPrimaryKey, since }).finish();
}

type WatchMessage =
  | ({ readonly kind: 'state'; readonly rewound?: boolean | undefined } & WatchState)
  | { readonly kind: 'keepAlive'; readonly stalenessMs: number | undefined };

/** The tag of `keep_alive` in a watch or a live list, the first byte of such a message. */
const keepAliveTag = 0x12;

export function isStateMessage(message: Uint8Array): boolean {
  return message[0] !== keepAliveTag;
}

export function decodeWatchResponse(bytes: Uint8Array): WatchMessage {
  const { state, keepAlive, rewound } = kvWire.WatchResponse.decode(bytes);
  if (!state) return { kind: 'keepAlive', stalenessMs: keepAlive?.stalenessMs };
  return {
    kind: 'state',
    entries: state.entries.map(({ entry, changed }) => ({ ...decodeEntry(entry ?? {}), changed })),
    versionstamp: decodeReadAt(state).versionstamp,
    rewound,
  };
}

export type Idempotency = { readonly key: Uint8Array; readonly deadlineMs: number };

export function encodeAtomicRequest(
  {
    checks,
    mutations,
    enqueues,
    acknowledge,
    returnsValues,
    areSeparate,
    isPartial,
    importedIndex,
    turn,
    after,
  }: AtomicWrite,
  session?: SessionRequest,
  once?: Idempotency,
): Uint8Array {
  return kvWire.AtomicRequest.encode({
    checks: after ? [...checks, ...after().map((name) => ({ after: name }))] : checks,
    mutations: mutations.map(encodeMutation),
    session,
    idempotencyKey: once?.key,
    idempotencyDeadlineMs: once?.deadlineMs,
    enqueues: enqueues?.map(encodeEnqueue),
    acknowledge,
    returnValues: returnsValues,
    importedIndex,
    turn,
    ...(areSeparate === true && { separate: true, partial: isPartial }),
  }).finish();
}

export function decodeAtomicResponse(bytes: Uint8Array): AtomicOutcome {
  const { committed, conflict } = kvWire.AtomicResponse.decode(bytes);
  if (committed) {
    const values = committed.values.map((value) =>
      value.encoding ? decodeValue(value) : undefined,
    );
    const counters = committed.counters.map(({ value, expireAtMs }) => ({
      value: decodeValue(value ?? {}),
      expireAtMs,
    }));
    return {
      kind: 'committed',
      versionstamp: committed.versionstamp,
      ...(values.length > 0 && { values }),
      ...(counters.length > 0 && { counters }),
      ...(committed.duplicates.length > 0 && { duplicates: committed.duplicates }),
      ...(committed.separate &&
        committed.refusals.length > 0 && { refusals: committed.refusals.map(decodeRefusal) }),
    };
  }
  if (conflict)
    return conflictOf({ failedAcknowledgements: conflict.failedAcknowledge, ...conflict });
  throw new Error('the write response has no outcome');
}

function decodeRefusal({ position, message, code: name }: kvWire.Refusal): RefusedCommit {
  const code = refusalCodes.find((known) => known === name);
  return { position, message, ...(code && { code }) };
}

function encodeEnqueue({ backoffMs, topic: name, ...enqueue }: EnqueueRequest): kvWire.IEnqueue {
  const topic = wireTopicOf(name, enqueue.orderingKey);
  return { topic, backoffSchedule: backoffMs && { intervalsMs: backoffMs }, ...enqueue };
}

export function encodeConsistency(
  options: ReadConsistency,
  atLeastVersionstamp: Uint8Array | undefined = options.atLeastVersionstamp,
): Pick<kvWire.IGetRequest, 'maxStalenessMs' | 'atLeastVersionstamp' | 'viewVersionstamp'> & {
  consistency: number;
} {
  const { consistency, maxStalenessMs, view } = options;
  if (view)
    return {
      consistency: kvWire.Consistency.CONSISTENCY_VIEW,
      viewVersionstamp: view.versionstamp,
    };
  return {
    consistency:
      consistency === 'eventual'
        ? kvWire.Consistency.CONSISTENCY_EVENTUAL
        : kvWire.Consistency.CONSISTENCY_STRONG,
    maxStalenessMs,
    atLeastVersionstamp,
  };
}

function decodeReadAt({
  readVersionstamp,
  stalenessMs,
}: Omit<kvWire.IGetResponse, 'entries'>): ReadAt {
  return {
    versionstamp: readVersionstamp?.length ? readVersionstamp : undefined,
    stalenessMs,
  };
}

export function decodeEntry(wire: kvWire.IEntry): ClientEntry {
  const { key, value, versionstamp, expireAtMs, primaryKey } = wire;
  const entry: { -readonly [Field in keyof ClientEntry]: ClientEntry[Field] } = {
    key: key ?? emptyBytes,
    value: value ? decodeValue(value) : undefined,
    versionstamp: versionstamp?.length ? versionstamp : undefined,
  };
  if (primaryKey?.length) entry.primaryKey = primaryKey;
  if (typeof expireAtMs === 'number') entry.expireAtMs = expireAtMs || null;
  return entry;
}

function decodeValue(wire: kvWire.IValue): Value {
  const encoding = encodingOf(wire.encoding ?? 0);
  if (encoding === undefined) throw new Error(`the value encoding ${wire.encoding} is unknown`);
  return { bytes: wire.data ?? emptyBytes, encoding };
}
