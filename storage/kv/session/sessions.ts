/**
 * Client sessions, which execute a request at most once however often it is proposed (X-1 to X-7; Raft thesis, 6.3).
 * The client numbers its requests, and the state keeps each response until the client acknowledges it. Sessions are
 * replicated state in key space `s`.
 *
 * An expired session stays usable until an entry sweeps it, so execution depends only on the log. Changing a limit on
 * sessions, responses or sweeps changes the log format (N-6).
 */
import type { DatabaseNumber, LogIndex, Term, WallMs } from '../../../base/brand.ts';
import type { Engine } from '../../engine/engine.ts';
import type { AtomicCommand, SessionRefusal } from '../model/command.ts';
import type { AtomicResult, SessionRequest } from '../../../api/model/index.ts';
import type { Effects, FindRecord, Writes } from '../effects.ts';
import { noWrites } from '../effects.ts';
import type { KeyText } from '../model/keyspace.ts';
import { idOfSessionKey, sessionKey, sessionsPrefix } from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import { forEachRecord } from '../scan/engine-scan.ts';
import type { ValueChecksums } from '../memtable/value-checksums.ts';
import { digestRequest, isSame } from './request-digest.ts';
import { SessionIndex, type Use } from './session-index.ts';
import type { ResponseText, Session } from '../model/session-record.ts';
import {
  responseSeq,
  decodeResponse,
  decodeSession,
  encodeResponse,
  encodeSession,
} from '../model/session-record.ts';
import { isCommittedBefore } from '../results/result-record.ts';
import { oldVersions } from '../model/old-versions.ts';

/** Responses kept per session, and so how far a request may be ahead of `ackedUpTo`. */
const outstandingMax = 64;
/** Sessions per cluster. Opening another evicts one. */
const sessionsMax = 100_000;
/** Sessions removed per entry, so that a sweep never delays the entries after it. */
export const sweptMax = 1000;
/** Limits of the decoded-session cache: entries, and length of each record. */
const decodedMax = 1024;
const decodedCharactersMax = 4096;

/** The entry being applied, and its log time. */
export type ApplyPosition = {
  readonly index: LogIndex;
  readonly term: Term;
  readonly now: WallMs;
};

type DecodedSession = {
  readonly key: KeyText;
  readonly text: RecordText;
  readonly session: Session;
};

export class Sessions {
  readonly #find: FindRecord;
  readonly #index: SessionIndex;
  readonly #replacedAt: (database: DatabaseNumber) => number;
  readonly #countMax: number;
  /** By id. An entry is used only if its text equals the stored record, so the cache cannot affect results. */
  readonly #decoded = new Map<number, DecodedSession>();

  /** `index` must match the state that `find` reads. */
  constructor(
    state: {
      readonly find: FindRecord;
      readonly index: SessionIndex;
      readonly replacedAt?: (database: DatabaseNumber) => number;
    },
    options: { readonly countMax: number } = { countMax: sessionsMax },
  ) {
    this.#find = state.find;
    this.#index = state.index;
    this.#replacedAt = state.replacedAt ?? (() => 0);
    this.#countMax = options.countMax;
  }

  /** Returns how many sessions a sweep at log time `now` would remove. */
  countDue(now: WallMs): number {
    return this.#index.due(now, sweptMax).length;
  }

  get count(): number {
    return this.#index.size;
  }

  idsOf(database: DatabaseNumber): ReadonlySet<number> {
    return this.#index.idsOf(database);
  }

  /** The session's id is the entry's log index, or as in groups/group-ids.ts. */
  open(
    { ttlMs, database = 0 }: { readonly ttlMs: number; readonly database?: DatabaseNumber },
    at: ApplyPosition,
    clusterVersion = 1,
    id: number = at.index,
  ): Effects {
    const writes = new Map<KeyText, RecordText | undefined>();
    if (this.#index.size >= this.#countMax) {
      const evicted =
        clusterVersion >= oldVersions.fairSessionEviction
          ? this.#index.oldestOfLargest()
          : this.#index.oldest();
      if (evicted !== undefined) this.#remove(evicted, writes);
    }
    const used = { lastUse: at.now, lastUseIndex: at.index, ackedUpTo: 0 };
    const session = { ttlMs, database, ...used, responses: [] };
    writes.set(sessionKey(id), encodeSession(session));
    this.#index.use(id, toUse(session));
    return { result: { kind: 'sessionOpened', session: id }, writes };
  }

  /** See groups/adopt.ts. */
  adopt(id: number, record: RecordText | undefined, at: ApplyPosition): Writes {
    this.#index.remove(id);
    if (record === undefined) return noWrites;
    const session = { ...decodeSession(record), lastUseIndex: at.index };
    this.#index.use(id, toUse(session));
    return new Map([[sessionKey(id), encodeSession(session)]]);
  }

  /** Idempotent: also succeeds if the database has no such session. */
  close({
    session: id,
    database = 0,
  }: {
    readonly session: number;
    readonly database?: DatabaseNumber;
  }): Effects {
    const writes = new Map<KeyText, RecordText | undefined>();
    if (this.#findSession(id, database) !== undefined) this.#remove(id, writes);
    return { result: { kind: 'sessionClosed' }, writes };
  }

  /** Removes sessions that have expired by log time. Does nothing in another term. */
  sweep(term: Term, at: ApplyPosition): Effects {
    const due = term === at.term ? this.#index.due(at.now, sweptMax) : [];
    const writes = new Map<KeyText, RecordText | undefined>();
    for (const id of due) this.#remove(id, writes);
    return { result: { kind: 'sessionsSwept', count: due.length }, writes };
  }

  /** Calls `run` unless the request is a retry or is refused. A refusal changes nothing. */
  execute(
    command: AtomicCommand & { readonly session: SessionRequest },
    at: ApplyPosition,
    run: () => Effects & { readonly result: AtomicResult },
    checksums?: ValueChecksums,
  ): Effects {
    const { id, seq } = command.session;
    const session = this.#findSession(id, command.database);
    if (session === undefined) return refused('expired');
    const ackedUpTo = Math.max(session.ackedUpTo, command.session.ackedUpTo);
    if (seq <= ackedUpTo) return refused('stale');
    if (seq > ackedUpTo + outstandingMax) return refused('ahead');

    const digest = digestRequest(command, checksums);
    const stored = session.responses.find((response) => responseSeq(response) === seq);
    const known = stored === undefined ? undefined : decodeResponse(stored);
    // The first attempt may be from before the cluster version that digests checksums.
    if (
      known !== undefined &&
      !isSame(known.digest, digest) &&
      !isSame(known.digest, digestRequest(command))
    )
      return refused('reused');
    // A session stays with the database's number, so the data may lack this commit.
    if (known !== undefined && isCommittedBefore(known.result, this.#replacedAt(command.database)))
      return refused('replaced');
    const { result, writes, deletedRanges } =
      known === undefined ? run() : { ...known, writes: noWrites, deletedRanges: undefined };
    // The client sends the same request again, which must then be executed.
    if (result.kind === 'rejected' && result.code === 'OVERLOADED')
      return { result, writes: noWrites };

    const responses = unacknowledged(session.responses, ackedUpTo);
    const used = {
      ttlMs: session.ttlMs,
      database: session.database,
      lastUse: at.now,
      lastUseIndex: at.index,
      ackedUpTo,
      responses:
        known === undefined ? [...responses, encodeResponse(seq, { digest, result })] : responses,
    };
    this.#index.use(id, toUse(used));
    const all = new Map<KeyText, RecordText | undefined>();
    for (const [key, record] of writes) all.set(key, record);
    this.#put(id, used, all);
    return { result, writes: all, deletedRanges };
  }

  /** Returns undefined if the request was not executed, or its response is acknowledged. */
  findResult(id: number, seq: number, database: DatabaseNumber): AtomicResult | undefined {
    const { responses = [] } = this.#findSession(id, database) ?? {};
    const stored = responses.findLast((response) => responseSeq(response) === seq);
    return stored === undefined ? undefined : decodeResponse(stored).result;
  }

  /** Evicts the database's largest sessions if their responses exceed `bytesMax`. */
  evictBeyond(database: DatabaseNumber, bytesMax: number): Writes {
    if (this.#index.bytesOf(database) <= bytesMax) return noWrites;
    const writes = new Map<KeyText, RecordText | undefined>();
    for (const id of this.#index.largestOf(database).slice(0, sweptMax)) {
      // With a quarter free, the next writes need not sort again.
      if (this.#index.bytesOf(database) <= (3 / 4) * bytesMax) break;
      this.#remove(id, writes);
    }
    return writes;
  }

  #put(id: number, session: Session, writes: Map<KeyText, RecordText | undefined>): void {
    const before = this.#decoded.get(id);
    const key = before?.key ?? sessionKey(id);
    const text = encodeSession(session);
    writes.set(key, text);
    // Responses are slices of the decoded record, so caching them would keep an oversized record alive.
    if (before !== undefined) this.#keep(id, { key, text, session });
  }

  #keep(id: number, decoded: DecodedSession): void {
    if (this.#decoded.size >= decodedMax) this.#decoded.clear();
    if (decoded.text.length <= decodedCharactersMax) this.#decoded.set(id, decoded);
    else this.#decoded.delete(id);
  }

  /** Treats a session of another database as absent, so that nothing leaks across databases. */
  #findSession(id: number, database: DatabaseNumber): Session | undefined {
    const decoded = this.#decoded.get(id);
    const key = decoded?.key ?? sessionKey(id);
    const text = this.#find(key);
    if (text === undefined) return undefined;
    const session = text === decoded?.text ? decoded.session : decodeSession(text);
    if (session !== decoded?.session) this.#keep(id, { key, text, session });
    return session.database === database ? session : undefined;
  }

  #remove(id: number, writes: Map<KeyText, RecordText | undefined>): void {
    writes.set(sessionKey(id), undefined);
    this.#index.remove(id);
  }
}

function refused(reason: SessionRefusal): Effects {
  return { result: { kind: 'sessionRefused', reason }, writes: noWrites };
}

function unacknowledged(
  responses: readonly ResponseText[],
  ackedUpTo: number,
): readonly ResponseText[] {
  return responses.filter((response) => responseSeq(response) > ackedUpTo);
}

function toUse({ ttlMs, lastUse, lastUseIndex, database, responses }: Session): Use {
  let bytes = 0;
  for (const response of responses) bytes += response.length;
  return { lastUseIndex, expiresAt: lastUse + ttlMs, database, bytes };
}

export async function readSessionIndex(engine: Engine): Promise<SessionIndex> {
  const found: { readonly id: number; readonly use: Use }[] = [];
  await forEachRecord(engine, sessionsPrefix, (key, text) => {
    found.push({ id: idOfSessionKey(key), use: toUse(decodeSession(text)) });
  });
  const index = new SessionIndex();
  for (const { id, use } of found.toSorted((a, b) => a.use.lastUseIndex - b.use.lastUseIndex))
    index.use(id, use);
  return index;
}
