/**
 * What a log entry may change for the readers of a live database, found without applying it (G-7). Checks, sessions and
 * terms are ignored, so an entry also touches what it turns out not to write. Log time is left to unapplied-entries.ts.
 */
import { KvorumError } from '../../../base/errors.ts';
import { assertNever } from '../../../base/invariant.ts';
import type { Entry } from '../../../raft/index.ts';
import { targetKey } from '../atomic.ts';
import type { CatalogReads } from '../catalog/catalog.ts';
import { commandOf } from '../command-codec.ts';
import { inlineChunkSuffixes } from '../commit-draft.ts';
import type { FindRecord } from '../effects.ts';
import type { AtomicCommand, Command } from '../model/command.ts';
import type { KeyText } from '../model/keyspace.ts';
import { keysEnd, textOfBytes, userDataPrefix } from '../model/keyspace.ts';
import { formatVersionstamp, versionstampAt } from '../model/versionstamp.ts';
import { decodeDelivery } from '../queue/queue-keys.ts';
import { decodeQueuedMessage } from '../queue/queued-message.ts';
import type { Span } from '../read/range-scan.ts';

/** Storage keys and ranges of them, with the database's number in place of its slot, as in a footprint. */
export type Touches = {
  readonly keys: readonly KeyText[];
  readonly spans: readonly Span[];
  readonly movesSlots?: true;
};

/** Any applied state before the entry. */
type EarlierState = {
  readonly find: FindRecord;
  readonly catalog: Pick<CatalogReads, 'findById' | 'slots'>;
};

const nothing: Touches = { keys: [], spans: [] };
const everything: Touches = { keys: [], spans: [{ start: '', end: keysEnd }] };

export function touchesOf(entry: Entry, state: EarlierState): Touches {
  try {
    const command = commandOf(entry);
    return command === undefined ? nothing : touchesOfCommand(command, entry, state);
  } catch (error) {
    // An unknown command or a damaged record: applying the entry will report it.
    if (error instanceof KvorumError) return everything;
    throw error;
  }
}

function touchesOfCommand(command: Command, entry: Entry, state: EarlierState): Touches {
  switch (command.kind) {
    case 'atomic':
      return touchesOfAtomic(command, entry);
    case 'settleMessages':
      return touchesOfRejections(command.database, command.reject, state);
    case 'rejectMessages':
      return touchesOfRejections(
        state.catalog.slots.ownerOf(command.database),
        command.deliveries,
        state,
      );
    case 'dropDatabase': {
      const database = state.catalog.findById(command.id);
      return database === undefined ? everything : wholeDatabase(database.number);
    }
    case 'clearDatabase':
      return wholeDatabase(command.database);
    case 'replaceDatabase':
      return { ...everything, movesSlots: true };
    // These change who may read. The first admin token closes the gRPC port to callers without a token.
    case 'revokeToken':
      return everything;
    case 'createToken':
      return command.tokenKind === 'admin' ? everything : nothing;
    // These remove only what log time or a tombstone already hides.
    case 'expireEntries':
    case 'reclaimRanges':
    // These write only to a database that is not live yet, or to blobs that no key owns.
    case 'createDatabase':
    case 'loadDatabase':
    case 'beginBlob':
    case 'writeBlob':
    case 'abortBlob':
    case 'removeBlobs':
    // These write no user key.
    case 'openSession':
    case 'closeSession':
    case 'sweepSessions':
    case 'changeDeadLetters':
    case 'endQueueTimers':
    case 'setBackup':
    case 'recordBackup':
    case 'raiseClusterVersion':
      return nothing;
    default:
      return assertNever(command);
  }
}

/** Its enqueues and acknowledgements write no user key. */
function touchesOfAtomic({ database, mutations }: AtomicCommand, { index }: Entry): Touches {
  const prefix = userDataPrefix(database);
  const keys: KeyText[] = [];
  const spans: Span[] = [];
  for (const mutation of mutations) {
    const key = prefix + textOfBytes(mutation.key);
    switch (mutation.kind) {
      case 'set':
      case 'delete':
      case 'sum':
      case 'min':
      case 'max':
        keys.push(key);
        break;
      case 'setVersionstampedKey':
        keys.push(prefix + targetKey(mutation, formatVersionstamp(versionstampAt(index))));
        break;
      case 'setExpiry':
      case 'setBlob':
        keys.push(key, ...inlineChunkSuffixes.map((suffix) => key + suffix));
        break;
      case 'deleteRange':
        spans.push({ start: key, end: prefix + textOfBytes(mutation.end) });
        break;
      default:
        assertNever(mutation);
    }
  }
  return { keys, spans };
}

/** A rejected message may fall to its `keysIfUndelivered`, which never change. */
function touchesOfRejections(
  database: number,
  deliveries: readonly Uint8Array[],
  { find, catalog }: EarlierState,
): Touches {
  const prefix = userDataPrefix(database);
  const keys: KeyText[] = [];
  for (const bytes of deliveries) {
    const delivery = decodeDelivery(catalog.slots.of(database), bytes);
    if (delivery === undefined) continue;
    const record = find(delivery.key);
    // An entry between that state and this one may store the message.
    if (record === undefined) return wholeDatabase(database);
    for (const key of decodeQueuedMessage(record).keysIfUndelivered) {
      keys.push(prefix + textOfBytes(key));
    }
  }
  return { keys, spans: [] };
}

function wholeDatabase(database: number): Touches {
  const start = userDataPrefix(database);
  // Keys are latin1.
  return { keys: [], spans: [{ start, end: `${start}\u0100` }] };
}
