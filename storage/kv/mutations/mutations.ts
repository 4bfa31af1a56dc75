/** The mutations of an atomic operation. The compiler rejects a kind without a complete definition. */
import type { LogIndex } from '../../../base/brand.ts';
import * as storageWire from '../../../protos/gen/storage.ts';
import { encodeCount, unknown } from '../codec-fields.ts';
import { inlineChunkSuffixes } from '../commit-draft.ts';
import type { Digest } from '../digest.ts';
import type { Admission, AtomicCommand } from '../model/command.ts';
import { formatVersionstamp, versionstampAt, type Mutation } from '../../../api/model/index.ts';
import type { KeyText } from '../model/keyspace.ts';
import { textOfBytes, touchedPrefix } from '../model/keyspace.ts';
import type { Span } from '../scan/range-scan.ts';
import type { Touches } from '../touches/touches.ts';
import { executeIncrement } from './increment.ts';
import type { Commit } from './mutation-effects.ts';
import {
  deadlineOf,
  executeCombining,
  executeSet,
  readBytesMax,
  tooMuchToExpire,
} from './mutation-effects.ts';
import {
  addExpiry,
  addValue,
  decodeExpiry,
  decodeUpload,
  decodeValue,
  encodeExpiry,
  withValue,
} from './mutation-fields.ts';

type Wire = storageWire.Mutation;
type WireKind = storageWire.MutationKind;
type Decode<Value> = (key: Uint8Array, wire: Wire) => Value;

/** In `touches` and `apply`, `key` is the mutation's storage key. */
type Definition<Value> = Admission & {
  /** Stored, so it must never change, nor equal a number in request-digest.ts. */
  readonly digestTag: number;
  /** Adds everything but the kind and the key. */
  digest(mutation: Value, digest: Digest): void;
  encode(mutation: Value): storageWire.IMutation;
  readonly decoders: Readonly<Record<number, Decode<Value>>>;
  touches(
    mutation: Value,
    key: KeyText,
    prefix: KeyText,
    index: LogIndex,
  ): readonly (KeyText | Span)[];
  /** Returns a rejection message, if any. */
  apply(mutation: Value, key: KeyText, commit: Commit, position: number): string | undefined;
};

/** Some members of `Mutation` have two kinds. */
type Member<Kind, Each = Mutation> = Each extends Mutation
  ? Kind extends Each['kind']
    ? Each
    : never
  : never;
type Of<Kind> = Definition<Member<Kind>>;

const kinds = storageWire.MutationKind;
const itsKey = (_: unknown, key: KeyText): KeyText[] => [key];
const withChunks = (_: Mutation, key: KeyText): KeyText[] => [
  key,
  ...inlineChunkSuffixes.map((suffix) => key + suffix),
];
/** Appends a string key part: tag, hex digits, terminator. */
const stamped = (key: KeyText, versionstamp: string): KeyText => `${key}\u0002${versionstamp}\0`;

function setting<Kind extends 'set' | 'setVersionstampedKey' | 'increment' | 'boundedIncrement'>(
  kind: Kind,
  digestTag: number,
  plain: WireKind,
  expiring: WireKind,
): Definition<Omit<Member<'set'>, 'kind'> & { readonly kind: Kind }> {
  return {
    storesMore: true,
    digestTag,
    digest({ value, expiry }, digest) {
      addValue(digest, value);
      addExpiry(digest, expiry);
    },
    encode: ({ key, value, expiry }) =>
      expiry === undefined
        ? withValue(key, plain, value)
        : { ...withValue(key, expiring, value), ...encodeExpiry(expiry) },
    decoders: {
      [plain]: (key, wire) => ({ kind, key, value: decodeValue(wire) }),
      [expiring]: (key, wire) => ({
        kind,
        key,
        value: decodeValue(wire),
        expiry: decodeExpiry(wire),
      }),
    },
    touches: itsKey,
    apply: executeSet,
  };
}

function bounding(kind: 'min' | 'max', digestTag: number, wireKind: WireKind): Of<typeof kind> {
  return {
    storesMore: true,
    digestTag,
    digest: ({ value }, digest) => addValue(digest, value),
    encode: ({ key, value }) => withValue(key, wireKind, value),
    decoders: { [wireKind]: (key, wire) => ({ kind, key, value: decodeValue(wire) }) },
    touches: itsKey,
    apply: executeCombining,
  };
}

function boundedIncrement(): Of<'boundedIncrement'> {
  const base = setting(
    'boundedIncrement',
    202,
    kinds.MUTATION_KIND_BOUNDED_INCREMENT,
    kinds.MUTATION_KIND_BOUNDED_INCREMENT_EXPIRING,
  );
  return {
    ...base,
    digest(mutation, digest) {
      digest.addBytes(mutation.min);
      digest.addBytes(mutation.max);
      base.digest(mutation, digest);
    },
    encode: (mutation) => ({
      sumMin: mutation.min,
      sumMax: mutation.max,
      ...base.encode(mutation),
    }),
    decoders: Object.fromEntries(
      Object.entries(base.decoders).map(([kind, decode]) => [
        kind,
        (key: Uint8Array, wire: Wire) => ({
          min: wire.sumMin,
          max: wire.sumMax,
          ...decode(key, wire),
        }),
      ]),
    ),
    apply: executeIncrement,
  };
}

const mutations: { readonly [Kind in Mutation['kind']]: Of<Kind> } = {
  set: setting('set', 1, kinds.MUTATION_KIND_SET, kinds.MUTATION_KIND_SET_EXPIRING),
  setVersionstampedKey: {
    ...setting(
      'setVersionstampedKey',
      9,
      kinds.MUTATION_KIND_SET_SUFFIX_VERSIONSTAMPED_KEY,
      kinds.MUTATION_KIND_SET_SUFFIX_VERSIONSTAMPED_KEY_EXPIRING,
    ),
    touches: (_, key, _prefix, index) => [stamped(key, formatVersionstamp(versionstampAt(index)))],
    apply: (mutation, key, commit) => executeSet(mutation, stamped(key, commit.stampText), commit),
  },
  delete: {
    storesMore: false,
    digestTag: 2,
    digest: () => undefined,
    encode: ({ key }) => ({ key, kind: kinds.MUTATION_KIND_DELETE }),
    decoders: { [kinds.MUTATION_KIND_DELETE]: (key) => ({ kind: 'delete', key }) },
    touches: itsKey,
    apply(_, key, { draft }): undefined {
      draft.put(key, undefined);
    },
  },
  sum: {
    storesMore: true,
    digestTag: 3,
    digest({ value, min, max, clamp }, digest) {
      addValue(digest, value);
      digest.addBytes(min);
      digest.addBytes(max);
      digest.addWord(clamp ? 1 : 0);
    },
    encode: ({ key, value, min, max, clamp }) => ({
      ...withValue(key, kinds.MUTATION_KIND_SUM, value),
      sumMin: min,
      sumMax: max,
      sumClamp: clamp,
    }),
    decoders: {
      [kinds.MUTATION_KIND_SUM]: (key, wire) => ({
        kind: 'sum',
        key,
        value: decodeValue(wire),
        min: wire.sumMin,
        max: wire.sumMax,
        clamp: wire.sumClamp,
      }),
    },
    touches: itsKey,
    apply: executeCombining,
  },
  max: bounding('max', 4, kinds.MUTATION_KIND_MAX),
  min: bounding('min', 5, kinds.MUTATION_KIND_MIN),
  increment: {
    ...setting(
      'increment',
      200,
      kinds.MUTATION_KIND_INCREMENT,
      kinds.MUTATION_KIND_INCREMENT_EXPIRING,
    ),
    apply: executeIncrement,
  },
  boundedIncrement: boundedIncrement(),
  deleteRange: {
    storesMore: false,
    digestTag: 100,
    digest: ({ end }, digest) => digest.addBytes(end),
    encode: ({ key, end }) => ({ key, kind: kinds.MUTATION_KIND_DELETE_RANGE, end }),
    decoders: {
      [kinds.MUTATION_KIND_DELETE_RANGE]: (key, { end }) => ({ kind: 'deleteRange', key, end }),
    },
    touches: ({ end }, start, prefix) => [{ start, end: prefix + textOfBytes(end) }],
    apply({ end }, start, { draft, prefix }): undefined {
      draft.deleteRange({ start, end: prefix + textOfBytes(end) });
    },
  },
  setExpiry: {
    storesMore: true,
    digestTag: 101,
    digest: ({ expiry }, digest) => addExpiry(digest, expiry),
    encode: ({ key, expiry }) =>
      expiry === undefined
        ? { key, kind: kinds.MUTATION_KIND_CLEAR_EXPIRY }
        : { key, kind: kinds.MUTATION_KIND_SET_EXPIRY, ...encodeExpiry(expiry) },
    decoders: {
      [kinds.MUTATION_KIND_CLEAR_EXPIRY]: (key) => ({ kind: 'setExpiry', key }),
      [kinds.MUTATION_KIND_SET_EXPIRY]: (key, wire) => ({
        kind: 'setExpiry',
        key,
        expiry: decodeExpiry(wire),
      }),
    },
    touches: withChunks,
    apply({ expiry }, key, { draft, tally, now }, position) {
      const bytes = draft.setExpiry(key, deadlineOf(expiry, now));
      if (bytes === undefined) tally.missingEntries.push(position);
      tally.readBytes += bytes ?? 0;
      return tally.readBytes > readBytesMax ? tooMuchToExpire : undefined;
    },
  },
  setBlob: {
    storesMore: true,
    digestTag: 102,
    digest({ blob, bytes, expiry }, digest) {
      digest.addNumber(blob);
      digest.addNumber(bytes);
      addExpiry(digest, expiry);
    },
    encode({ key, blob, bytes, expiry }) {
      const upload = { key, blob: encodeCount(blob), blobBytes: encodeCount(bytes) };
      if (expiry === undefined) return { ...upload, kind: kinds.MUTATION_KIND_SET_BLOB };
      return { ...upload, kind: kinds.MUTATION_KIND_SET_BLOB_EXPIRING, ...encodeExpiry(expiry) };
    },
    decoders: {
      [kinds.MUTATION_KIND_SET_BLOB]: (key, wire) => ({
        kind: 'setBlob',
        key,
        ...decodeUpload(wire),
      }),
      [kinds.MUTATION_KIND_SET_BLOB_EXPIRING]: (key, wire) => ({
        kind: 'setBlob',
        key,
        ...decodeUpload(wire),
        expiry: decodeExpiry(wire),
      }),
    },
    touches: withChunks,
    apply: ({ blob, bytes, expiry }, key, { draft, slot, now }) =>
      draft.setBlob(key, { slot, blob, bytes }, deadlineOf(expiry, now)),
  },
};

const decoders: Readonly<Record<number, Decode<Mutation>>> = Object.fromEntries(
  Object.values(mutations).flatMap((each) => Object.entries<Decode<Mutation>>(each.decoders)),
);

/** The result must be given only mutations of the same kind. */
export function mutationOf({ kind }: Mutation): Definition<Mutation> {
  return mutations[kind];
}

/** With `isExpiryFree`, a change of expiry does not count. */
export function commitStoresMore(command: AtomicCommand, isExpiryFree: boolean): boolean {
  const { enqueues = [] } = command;
  const stores = (each: Mutation): boolean =>
    mutationOf(each).storesMore && !(isExpiryFree && each.kind === 'setExpiry');
  return enqueues.length > 0 || command.mutations.some(stores);
}

/** Returns true if the commit deletes every key whose expiry it changes, which only requires that the entry exists. */
export function deletesWhatItExpires(command: AtomicCommand): boolean {
  const rewritten = new Set<KeyText>();
  for (const { kind, key } of command.mutations) {
    if (kind === 'setExpiry') rewritten.add(textOfBytes(key));
    else if (kind === 'delete') rewritten.delete(textOfBytes(key));
  }
  return rewritten.size === 0;
}

export function decodeMutation(wire: Wire): Mutation {
  const decode = decoders[wire.kind];
  if (decode === undefined) throw unknown(`a mutation of the unknown kind ${wire.kind}`);
  return decode(wire.key, wire);
}

export function touchesOfMutations(command: AtomicCommand, index: LogIndex): Touches {
  const prefix = touchedPrefix(command.database);
  const keys: KeyText[] = [];
  const spans: Span[] = [];
  for (const mutation of command.mutations) {
    const key = prefix + textOfBytes(mutation.key);
    for (const touched of mutationOf(mutation).touches(mutation, key, prefix, index)) {
      if (typeof touched === 'string') keys.push(touched);
      else spans.push(touched);
    }
  }
  return { keys, spans };
}
