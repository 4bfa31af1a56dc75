/** Values, the parts of an atomic operation, and its result. */
import { type IMutation, MutationKind } from '../../protos/gen/kv.ts';

/** Deno KV's value encodings: 1 V8, 2 LE64, 3 raw bytes. */
export type ValueEncoding = 'v8' | 'le64' | 'bytes';

export type Value = { readonly bytes: Uint8Array; readonly encoding: ValueEncoding };

/** Returns the encoding's number on disk and on the wire. */
export function encodingNumber(encoding: ValueEncoding): number {
  return encoding === 'v8' ? 1 : encoding === 'le64' ? 2 : 3;
}

export function encodingOf(number: number | undefined): ValueEncoding | undefined {
  if (number === 1) return 'v8';
  if (number === 2) return 'le64';
  return number === 3 ? 'bytes' : undefined;
}

/**
 * When a key expires: `at` a Unix time, or `in` a duration after the log time of the entry that sets it (N-3). `ms` is
 * a non-negative safe integer.
 */
export type Expiry = { readonly kind: 'at' | 'in'; readonly ms: number };

/** Requires `key` to have this versionstamp (10 bytes), or to be absent if it is undefined. */
export type Check = { readonly key: Uint8Array; readonly versionstamp: Uint8Array | undefined };

/** Inclusive. Each is a V8 number or bigint, or empty for no bound. */
export type Bounds = { readonly min: Uint8Array; readonly max: Uint8Array };

export type Mutation =
  | {
      readonly kind: 'set' | 'setVersionstampedKey';
      readonly key: Uint8Array;
      readonly value: Value;
      /** If absent, the key never expires, even if its previous value did. */
      readonly expiry?: Expiry;
    }
  | { readonly kind: 'delete'; readonly key: Uint8Array }
  | (Bounds & {
      readonly kind: 'sum';
      readonly key: Uint8Array;
      readonly value: Value;
      readonly clamp: boolean;
    })
  | { readonly kind: 'min' | 'max'; readonly key: Uint8Array; readonly value: Value }
  /** Adds to a counter. Only a new key gets `expiry`; any other keeps its own. */
  | {
      readonly kind: 'increment';
      readonly key: Uint8Array;
      readonly value: Value;
      readonly expiry?: Expiry;
    }
  /** A result outside the bounds causes a conflict. */
  | (Bounds & {
      readonly kind: 'boundedIncrement';
      readonly key: Uint8Array;
      readonly value: Value;
      readonly expiry?: Expiry;
    })
  /** Deletes the keys from `key` up to but excluding `end`. */
  | { readonly kind: 'deleteRange'; readonly key: Uint8Array; readonly end: Uint8Array }
  /** Keeps the value, and clears the expiry if none is given. An absent entry causes a conflict. */
  | { readonly kind: 'setExpiry'; readonly key: Uint8Array; readonly expiry?: Expiry }
  /** Stores an upload, which must have all of its `bytes`, under `key`. */
  | {
      readonly kind: 'setBlob';
      readonly key: Uint8Array;
      readonly blob: number;
      readonly bytes: number;
      readonly expiry?: Expiry;
    };

const valued = {
  set: MutationKind.MUTATION_KIND_SET,
  setVersionstampedKey: MutationKind.MUTATION_KIND_SET_SUFFIX_VERSIONSTAMPED_KEY,
  sum: MutationKind.MUTATION_KIND_SUM,
  min: MutationKind.MUTATION_KIND_MIN,
  max: MutationKind.MUTATION_KIND_MAX,
  increment: MutationKind.MUTATION_KIND_INCREMENT,
  boundedIncrement: MutationKind.MUTATION_KIND_BOUNDED_INCREMENT,
};
const valueless = {
  deleteRange: MutationKind.MUTATION_KIND_DELETE_RANGE,
  setExpiry: MutationKind.MUTATION_KIND_SET_EXPIRY,
  setBlob: MutationKind.MUTATION_KIND_SET_BLOB,
};
/** `delete` is in neither group: a value that comes with it is ignored. */
export const mutationNumberByKind = {
  ...valued,
  ...valueless,
  delete: MutationKind.MUTATION_KIND_DELETE,
};

/** The kinds that need a value, and those that must have none, by their number in a request. */
export const valuedKinds = /* @__PURE__ */ byNumber(valued);
export const valuelessKinds = /* @__PURE__ */ byNumber(valueless);

function byNumber<Kind extends string>(
  numbers: Record<Kind, number>,
): Readonly<Record<number, Kind>> {
  const kinds: Record<number, Kind> = {};
  for (const kind in numbers) if (Object.hasOwn(numbers, kind)) kinds[numbers[kind]] = kind;
  return kinds;
}

export function encodeMutation(mutation: Mutation): IMutation {
  const { key } = mutation;
  const kind = mutationNumberByKind[mutation.kind];
  switch (mutation.kind) {
    case 'set':
    case 'setVersionstampedKey':
    case 'increment':
      return addExpiry({ key, kind, value: wireValueOf(mutation.value) }, mutation.expiry);
    case 'delete':
      return { key, kind };
    case 'deleteRange':
      return { key, kind, end: mutation.end };
    case 'setExpiry':
      return addExpiry({ key, kind }, mutation.expiry);
    case 'setBlob':
      return addExpiry(
        { key, kind, blob: mutation.blob, blobBytes: mutation.bytes },
        mutation.expiry,
      );
    case 'min':
    case 'max':
      return { key, kind, value: wireValueOf(mutation.value) };
    case 'sum': {
      const { value, min: sumMin, max: sumMax, clamp: sumClamp } = mutation;
      return { key, kind, value: wireValueOf(value), sumMin, sumMax, sumClamp };
    }
    case 'boundedIncrement': {
      const { value, min: sumMin, max: sumMax, expiry } = mutation;
      return addExpiry({ key, kind, value: wireValueOf(value), sumMin, sumMax }, expiry);
    }
  }
}

function wireValueOf({ bytes, encoding }: Value): NonNullable<IMutation['value']> {
  return { data: bytes, encoding: encodingNumber(encoding) };
}

function addExpiry(wire: IMutation, expiry: Expiry | undefined): IMutation {
  if (expiry?.kind === 'at') wire.expireAtMs = expiry.ms;
  else if (expiry) wire.expireInMs = expiry.ms;
  return wire;
}

/** A queue message, stored by the commit that carries it. */
export type Enqueue = {
  /** A V8-serialized value. */
  readonly payload: Uint8Array;
  /** Earliest delivery time in Unix ms. */
  readonly deadlineMs: number;
  /** Minimum log time until delivery. Absent only in old log entries, which also lack `topic` and `deduplication`. */
  readonly delayMs?: number;
  /** Encoded keys that receive the payload if it is never acknowledged. */
  readonly keysIfUndelivered: readonly Uint8Array[];
  /** The delay before each redelivery. If empty, the message is delivered only once. */
  readonly backoffMs: readonly number[];
  /** The queue's name; absent for the default queue. */
  readonly topic?: string;
  /** Drops the message if one with this key is still queued or was enqueued less than `windowMs` ago. */
  readonly deduplication?: { readonly key: Uint8Array; readonly windowMs: number };
  /** Holds the message until the queue has no earlier message with this key. Never empty. */
  readonly orderingKey?: string | undefined;
  /** The time of the tick, if a schedule enqueues the message. Never part of a command. */
  readonly tickMs?: number | undefined;
};

/** Identifies a write within a session. All fields are safe integers. */
export type SessionRequest = {
  /** The log index of the entry that opened the session. */
  readonly id: number;
  /** Starts at 1; unique per request. */
  readonly seq: number;
  /** The client has the results of all requests up to this one. */
  readonly ackedUpTo: number;
};

/** Names a commit that must be executed before another: by its idempotency key, or else by its session and `seq`. */
export type Predecessor =
  | { readonly session: number; readonly seq: number; readonly idempotencyKey?: undefined }
  | { readonly idempotencyKey: Uint8Array };

/** A counter after an increment. `expireAtMs` is a Unix time, or 0 for never. */
export type Counter = { readonly value: Value; readonly expireAtMs: number };

export const refusalCodes = [
  'UNIQUE_VIOLATION',
  'INDEX_NOT_READY',
  'INDEX_CONFLICT',
  'OVERLOADED',
  'QUOTA_EXCEEDED',
  'OUT_OF_ORDER',
] as const;

/** Why apply refused a command. Without a code, the error is `MUTATION_REJECTED`. */
export type Refusal = { readonly message: string; readonly code?: (typeof refusalCodes)[number] };

/** A separate commit that was not applied. With `OVERLOADED`, its batch was too much work, and it may be sent again. */
export type RefusedCommit = Refusal & { readonly position: number };

export type AtomicResult =
  | {
      readonly kind: 'committed';
      readonly versionstamp: Uint8Array;
      /** With `returnsValues`: one per sum, min and max, in order; undefined if omitted for size. */
      readonly values?: readonly (Value | undefined)[];
      /** One per increment, in order; absent if there are none. */
      readonly counters?: readonly Counter[];
      /** Positions of the enqueues that were dropped as duplicates; absent if there are none. */
      readonly duplicates?: readonly number[];
      /** In order; absent if there are none. The other commits keep the versionstamps of their positions. */
      readonly refusals?: readonly RefusedCommit[];
    }
  | {
      readonly kind: 'conflict';
      readonly failedChecks: readonly number[];
      /** Positions of stale deliveries; absent if there are none. */
      readonly failedAcknowledgements?: readonly number[];
      /** Positions of `setExpiry` mutations whose entry is absent; absent if there are none. */
      readonly missingEntries?: readonly number[];
      /** Positions of increments whose result would be out of bounds; absent if there are none. */
      readonly outOfBounds?: readonly number[];
    }
  /** A deterministic rejection, with Deno KV's exact message if it has one. Nothing was changed. */
  | ({ readonly kind: 'rejected' } & Refusal);

export type Conflict = Extract<AtomicResult, { readonly kind: 'conflict' }>;

/** Omits the optional lists that are empty. */
export function conflictOf(lists: Omit<Conflict, 'kind'>): Conflict {
  const {
    failedChecks,
    failedAcknowledgements = [],
    missingEntries = [],
    outOfBounds = [],
  } = lists;
  return {
    kind: 'conflict',
    failedChecks,
    ...(failedAcknowledgements.length > 0 && { failedAcknowledgements }),
    ...(missingEntries.length > 0 && { missingEntries }),
    ...(outOfBounds.length > 0 && { outOfBounds }),
  };
}
