/** The messages of `KV.Watch`. */
import { asLogIndex } from '../../base/brand.ts';
import { type WatchRequest, WatchResponse } from '../../protos/gen/kv.ts';
import type { StoredEntry } from '../../storage/index.ts';
import { requireWithin } from '../../api/wire/index.ts';
import { limits } from '../../api/index.ts';
import { decodeEach, encodeDetailedEntry, encodeReadAt, type EntryDetails } from './kv-codec.ts';
import { requireKeySize } from './mutation-codec.ts';
import type { WatchedState } from '../../service/index.ts';
import { tooManyKeys } from './messages.ts';

/** `stalenessMs` is this node's staleness, if known. */
export function encodeKeepAlive(stalenessMs: number | undefined): Uint8Array {
  const keepAlive = encodeReadAt({ appliedIndex: asLogIndex(0), stalenessMs });
  return WatchResponse.encode({ keepAlive }).finish();
}

/** Returns the keys as views of the request. Throws `InvalidRequestError`. */
export function decodeWatchRequest({ keys }: WatchRequest): readonly Uint8Array[] {
  requireWithin(keys.length <= limits.watchKeysMax, tooManyKeys('watch', limits.watchKeysMax));
  decodeEach('keys', keys, (key) => requireKeySize(key, limits.keyBytesMax));
  return keys;
}

/** The versionstamp of each key as latin1 text; empty for a missing entry. */
type Versions = readonly string[];

/** One update of a watch. */
type Update = {
  readonly state: WatchedState;
  /** The versions in that watch's previous update. */
  readonly before: Versions | undefined;
  readonly versions: Versions;
  /** Undefined if nothing has changed. */
  readonly message: Uint8Array | undefined;
};

/**
 * Caches the last update that any watch encoded. Watches of the same keys receive the same state in turn, and most had
 * the same previous update, so they can share the message.
 */
export class LastMessage {
  update: Update | undefined = undefined;
  /** Of all watches that share it. */
  readonly details: EntryDetails;

  constructor({ withPrimaryKey = false } = {}) {
    this.details = { withExpiry: false, withPrimaryKey };
  }
}

/** Encodes the updates of one watch. Retains only the versionstamps that it last sent. */
export class WatchMessages {
  readonly #keys: readonly Uint8Array[];
  readonly #last: LastMessage;
  /** Undefined before the first message. */
  #sent: Versions | undefined = undefined;

  constructor(keys: readonly Uint8Array[], last: LastMessage) {
    this.#keys = keys;
    this.#last = last;
  }

  /** Returns undefined if nothing has changed since the last message. */
  encode(state: WatchedState): Uint8Array | undefined {
    const last = this.#last.update;
    const isShared = last?.state === state && areSame(last.before, this.#sent);
    const update = isShared ? last : this.#buildUpdate(state);
    // Skips the redundant store, which would pay V8's write barrier once per watch.
    if (!isShared) this.#last.update = update;
    this.#sent = update.versions;
    return update.message;
  }

  #buildUpdate(state: WatchedState): Update {
    const versions = state.entries.map(versionOf);
    return { state, before: this.#sent, versions, message: this.#encode(state, versions) };
  }

  #encode({ entries, appliedIndex }: WatchedState, versions: Versions): Uint8Array | undefined {
    const sent = this.#sent;
    const changed = versions.map((version, position) => version !== sent?.[position]);
    if (sent !== undefined && !changed.includes(true)) return undefined;
    return WatchResponse.encode({
      state: {
        entries: this.#keys.map((key, position) => ({
          entry: encodeDetailedEntry(key, entries[position], this.#last.details),
          changed: changed[position] ?? false,
        })),
        ...encodeReadAt({ appliedIndex, stalenessMs: undefined }),
      },
    }).finish();
  }
}

function areSame(some: Versions | undefined, others: Versions | undefined): boolean {
  if (some === others) return true;
  return (
    some?.length === others?.length &&
    some?.every((version, at) => version === others?.[at]) === true
  );
}

/** Copies the versionstamp, so that it does not retain the value's buffer. */
function versionOf(entry: StoredEntry | undefined): string {
  return entry === undefined ? '' : Buffer.from(entry.versionstamp).toString('latin1');
}
