/** What a command may write, found without applying it. Unlike `Touches`, this has the values, which an index needs. */
import { hasTarget, type Mutation, type Value } from '../../../api/model/index.ts';
import { asLogIndex, type DatabaseNumber, type LogIndex } from '../../../base/brand.ts';
import { KvorumError } from '../../../base/errors.ts';
import { readInlineCommit } from '../blobs/inline-commit.ts';
import { decodeCommand } from '../command-codec.ts';
import type { EarlierState } from '../commands/definition.ts';
import { mutationOf } from '../mutations/mutations.ts';
import { definitionOf } from '../commands/table.ts';
import type { StoredIndex } from '../indexes/index-record.ts';
import { covers, leadOf, partsOf, pointerKey } from '../indexes/pointers.ts';
import { changesAccess } from '../model/catalog-command.ts';
import type { AtomicCommand } from '../model/command.ts';
import {
  textOfBytes,
  userDataPrefix,
  userDataPrefixBytes,
  wordAt,
  type KeyText,
} from '../model/keyspace.ts';
import { intersection } from '../ranges/tombstone.ts';
import type { Span } from '../scan/range-scan.ts';
import { everything } from '../touches/touches.ts';

/** A write to some of the storage keys in a span. */
export type PossibleWrite = Span & {
  /** `nothing`: it only removes or rewrites what is there. */
  readonly stores: Value | 'nothing' | 'number' | 'anything';
  /** It leaves an entry that never expires under one known key. */
  readonly isLasting?: boolean;
  /** Caches `pointersOf`. */
  pointers?: Map<StoredIndex, readonly Span[]>;
};

export type PossibleWrites = {
  /** The database of `writes`. */
  readonly database?: DatabaseNumber;
  readonly writes: readonly PossibleWrite[];
  /** Whole databases in which anything may change, including the indexes; in the form of `Touches.spans`. */
  readonly databases: readonly Span[];
};

const none: PossibleWrites = { writes: [], databases: [] };

/** The command comes after `applied` in the log. The result is valid until the slots change. */
export function possibleWritesOf(
  bytes: Uint8Array,
  applied: LogIndex,
  state: EarlierState,
): PossibleWrites {
  try {
    const command = decodeCommand(bytes);
    if (command.kind === 'atomic') {
      if (command.checks.some(({ range }) => range?.passesUntil === 0)) return none;
      const writes = writesOfCommit(command, applied, state);
      return { database: command.database, writes, databases: [] };
    }
    // These touch reads only through their authorization.
    if (changesAccess(command)) return none;
    const { keys, spans: databases } = definitionOf(command.kind).touches(command, state);
    if (keys[0] === undefined) return { writes: [], databases };
    const database = wordAt(keys[0], 1);
    const prefix = userDataPrefix(state.catalog.slots.of(database));
    const writes = keys.map((key): PossibleWrite => ({
      stores: 'anything',
      ...spanOfKey(prefix + key.slice(userDataPrefixBytes)),
    }));
    return { database, writes, databases };
  } catch (error) {
    // An unknown command or a damaged record: applying the entry will report it.
    if (error instanceof KvorumError) return { writes: [], databases: everything.spans };
    throw error;
  }
}

export function writesOfCommit(
  command: AtomicCommand,
  applied: LogIndex,
  { catalog: { slots } }: EarlierState,
): readonly PossibleWrite[] {
  const { database, mutations } = command;
  // Apply may delete the chunk keys that such a commit sets.
  const isBlob = readInlineCommit(command) !== undefined;
  const prefix = userDataPrefix(slots.of(database));
  const earliest = asLogIndex(applied + 1 + slots.offsetOf(database));
  const writes: PossibleWrite[] = [];
  for (const mutation of mutations) {
    const key = prefix + textOfBytes(mutation.key);
    const stores = storedBy(mutation);
    for (const touched of mutationOf(mutation).touches(mutation, key, prefix, earliest)) {
      const { start, end } = typeof touched === 'string' ? spanOfKey(touched) : touched;
      // The suffix may be any later versionstamp, which is a string part with the tag 02.
      writes.push({
        stores,
        isLasting:
          !isBlob && mutation.kind === 'set' && mutation.expiry === undefined && touched === key,
        start,
        end: hasTarget(mutation, 'newKey') ? `${key}\x03` : end,
      });
    }
  }
  return writes;
}

function storedBy(mutation: Mutation): PossibleWrite['stores'] {
  switch (mutation.kind) {
    case 'set':
    case 'setVersionstampedKey':
      return mutation.value;
    case 'delete':
    case 'deleteRange':
    case 'setExpiry':
      return 'nothing';
    case 'sum':
    case 'min':
    case 'max':
    case 'increment':
    case 'boundedIncrement':
      return 'number';
    case 'setBlob':
      return 'anything';
  }
}

/** Returns where in the index the written entry may have pointers. */
export function pointersOf(write: PossibleWrite, index: StoredIndex): readonly Span[] {
  if (intersection(write, index.entries) === undefined) return [];
  let spans = write.pointers?.get(index);
  if (spans === undefined) {
    spans = findPointers(write, index);
    (write.pointers ??= new Map()).set(index, spans);
  }
  return spans;
}

function findPointers({ start, end, stores }: PossibleWrite, index: StoredIndex): readonly Span[] {
  const isKeyKnown = end === spanOfKey(start).end;
  if (stores === 'nothing' || (isKeyKnown && !covers(index, start))) return [];
  // A number has no fields, so only an index on the whole value can have it.
  if (stores === 'number' && !index.fields.includes('.')) return [];
  if (typeof stores === 'string') return [index.pointers];
  const [parts = []] = partsOf([index], start, stores);
  if (typeof parts === 'string') return [index.pointers];
  const first = index.pointers.start + leadOf(index, start);
  return parts.map((part) =>
    isKeyKnown
      ? spanOfKey(pointerKey(index, start, part))
      : { start: first + part, end: `${first + part}\xff` },
  );
}

function spanOfKey(key: KeyText): Span {
  return { start: key, end: `${key}\0` };
}
