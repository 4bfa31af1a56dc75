/**
 * Reference model of client sessions: which requests are executed, which get a cached result, and
 * which are refused. Time is log time.
 */
import type { Entry } from '../../../../raft/index.ts';
import { encodeCommand } from '../../../../storage/index.ts';
import type { AtomicCommand, Command, SessionRefusal } from '../../../../storage/index.ts';

/** The most results that a session caches. */
const outstandingMax = 64;

type CachedResult = { readonly request: string; readonly result: string };

type Session = {
  readonly ttlMs: number;
  lastUse: number;
  ackedUpTo: number;
  readonly results: Map<number, CachedResult>;
};

/** The expected handling of an entry. */
export type SessionVerdict =
  /** The command is executed. Pass its result to `cacheResult`. */
  | { readonly kind: 'executed' }
  /** The session layer itself produces the result. */
  | { readonly kind: 'handled'; readonly result: string; readonly isRepeat: boolean }
  /** The entry does not involve sessions. */
  | { readonly kind: 'nothing' };

const refusedPrefix = 'refused by the session: ';

export class SessionModel {
  readonly #sessions = new Map<number, Session>();
  #now = 0;
  /** Retries that got their cached result. */
  repeatCount = 0;
  /** Requests whose session had ended. */
  expiredCount = 0;

  /** Applies the next entry, with its command if it has one. */
  apply(
    { index, term, stampedAt }: Entry,
    command: Command | undefined,
    newId: number = index,
  ): SessionVerdict {
    this.#now = Math.max(this.#now, stampedAt);
    switch (command?.kind) {
      case undefined:
        return { kind: 'nothing' };
      case 'openSession': {
        const { ttlMs } = command;
        this.#sessions.set(newId, { ttlMs, lastUse: this.#now, ackedUpTo: 0, results: new Map() });
        return handled(`session ${newId} opened`);
      }
      case 'closeSession':
        this.#sessions.delete(command.session);
        return handled('sessionClosed');
      case 'sweepSessions':
        return handled(`${term === command.term ? this.#sweep() : 0} sessions swept`);
      case 'raiseClusterVersion':
      case 'setBackup':
      case 'recordBackup':
      case 'expireEntries':
      case 'settleMessages':
      case 'changeDeadLetters':
      case 'rejectMessages':
      case 'leaseMessages':
      case 'endQueueTimers':
      case 'createDatabase':
      case 'loadDatabase':
      case 'dropDatabase':
      case 'replaceDatabase':
      case 'clearDatabase':
      case 'createToken':
      case 'revokeToken':
      case 'addSigningKey':
      case 'removeSigningKey':
      case 'changeIssuer':
      case 'reclaimRanges':
      case 'beginBlob':
      case 'writeBlob':
      case 'abortBlob':
      case 'removeBlobs':
      case 'setSchedule':
      case 'deleteSchedule':
      case 'runSchedule':
      case 'releaseQueues':
      case 'setImportRecord':
      case 'enqueueTicks':
      case 'createIndex':
      case 'dropIndex':
      case 'advanceIndex':
      case 'setQuota':
      case 'addReads':
      case 'recordSize':
      case 'changeGroups':
        return { kind: 'nothing' };
      case 'atomic':
        return command.session === undefined ? { kind: 'executed' } : this.#request(command);
    }
  }

  /** Caches the result of an executed command in its session, if it has one. */
  cacheResult(command: AtomicCommand, result: string): void {
    const { session } = command;
    if (session === undefined) return;
    const request = identityOf(command);
    this.#sessions.get(session.id)?.results.set(session.seq, { request, result });
  }

  resultOf(id: number, seq: number): string | undefined {
    return this.#sessions.get(id)?.results.get(seq)?.result;
  }

  #request(command: AtomicCommand): SessionVerdict {
    const { id = 0, seq = 0, ackedUpTo: newAckedUpTo = 0 } = command.session ?? {};
    const session = this.#sessions.get(id);
    if (session === undefined) {
      this.expiredCount += 1;
      return refused('expired');
    }
    const ackedUpTo = Math.max(session.ackedUpTo, newAckedUpTo);
    if (seq <= ackedUpTo) return refused('stale');
    if (seq > ackedUpTo + outstandingMax) return refused('ahead');
    const known = session.results.get(seq);
    if (known !== undefined && known.request !== identityOf(command)) return refused('reused');
    session.lastUse = this.#now;
    session.ackedUpTo = ackedUpTo;
    for (const each of session.results.keys()) if (each <= ackedUpTo) session.results.delete(each);
    if (known === undefined) return { kind: 'executed' };
    this.repeatCount += 1;
    return { kind: 'handled', result: known.result, isRepeat: true };
  }

  #sweep(): number {
    const due = [...this.#sessions].filter(
      ([, { lastUse, ttlMs }]) => lastUse + ttlMs <= this.#now,
    );
    for (const [id] of due) this.#sessions.delete(id);
    return due.length;
  }
}

export function handled(result: string): SessionVerdict {
  return { kind: 'handled', result, isRepeat: false };
}

function refused(reason: SessionRefusal): SessionVerdict {
  return handled(`${refusedPrefix}${reason}`);
}

/** Returns a fingerprint that is equal for all attempts of one request. */
export function identityOf({ kind, database, checks: decided, mutations }: AtomicCommand): string {
  // Each retry gets a verdict of its own.
  const checks = decided.map((check) =>
    check.range ? { ...check, range: { ...check.range, passesUntil: 0 } } : check,
  );
  return Buffer.from(encodeCommand({ kind, database, checks, mutations })).toString('latin1');
}
