/** The errors of a transaction. Each says what was written (A-13), and names what conflicted. */
import { hexOf } from '../../base/byte-arrays.ts';
import { isBytes } from '../../base/realms.ts';
import type { AtomicOutcome } from '../core/codec/kv-codec.ts';
import { KvorumCallError, notApplied } from '../core/errors.ts';
import type { KvKey, KvKeyPart } from '../types.ts';

export type Conflict = Omit<Extract<AtomicOutcome, { kind: 'conflict' }>, 'kind'>;

/** What a transaction has read: a key, or the selector of a list or count. */
export type Subject = Readonly<Partial<Record<'key' | 'prefix' | 'start' | 'end', KvKey>>>;

const namedMax = 3;
const textLengthMax = 200;

export function timeoutError(
  timeoutMs: number,
  conflicts: { readonly count: number; readonly last: readonly Subject[] },
): KvorumCallError {
  const { count, last } = conflicts;
  const late = `the transaction did not finish within ${timeoutMs} ms, and wrote nothing`;
  const error =
    count === 0
      ? notApplied('DEADLINE_EXCEEDED', late)
      : notApplied(
          'TRANSACTION_CONFLICT',
          `${late}: ${count} of its attempts conflicted with other writes, the last on ${describe(last)}; read less, or raise timeoutMs`,
        );
  return Object.assign(error, { conflicts: last });
}

export function selfConflictError(subjects: readonly Subject[]): TypeError {
  return new TypeError(
    `The transaction wrote nothing through tx. In each of its last attempts, this Kv changed ${describe(subjects)} while the callback ran. If the callback made these writes, all of them stay. Write through tx, and pass tx to the functions that the callback calls`,
  );
}

export function failedCondition(conflict: Conflict, readCount: number): KvorumCallError {
  const {
    failedChecks,
    missingEntries = [],
    outOfBounds = [],
    failedAcknowledgements = [],
  } = conflict;
  const [reason] = [
    ...failedAcknowledgements.map(() => 'an accepted message was already settled or redelivered'),
    ...failedChecks.map((at) => `its check number ${at - readCount + 1} failed`),
    ...missingEntries.map((at) => `its mutation number ${at + 1} is setExpiry of an absent key`),
    ...outOfBounds.map((at) => `its mutation number ${at + 1} would put a counter out of bounds`),
  ];
  return notApplied('CHECK_FAILED', `the transaction wrote nothing, because ${reason}`);
}

/** A read that timed out reports an unknown outcome, but its transaction has written nothing. */
export function asNotApplied(error: unknown): unknown {
  const isUnknown = error instanceof KvorumCallError && error.outcome === 'unknown';
  return isUnknown ? error.withOutcome('not-applied') : error;
}

function describe(subjects: readonly Subject[]): string {
  const texts = subjects.slice(0, namedMax).map((subject) => {
    if (subject.key) return describeKey(subject.key);
    const bounds = Object.entries<KvKey>(subject).map(
      ([name, key]) => `${name}: ${describeKey(key)}`,
    );
    return `{ ${bounds.join(', ')} }`;
  });
  const more = subjects.length > namedMax ? ` and ${subjects.length - namedMax} more` : '';
  return texts.join(', ') + more;
}

function describeKey(key: KvKey): string {
  const text = key.map(describePart).join(', ');
  return `[${text.length > textLengthMax ? `${text.slice(0, textLengthMax)}…` : text}]`;
}

function describePart(part: KvKeyPart): string {
  if (isBytes(part)) return `0x${hexOf(part)}`;
  if (typeof part === 'bigint') return `${part}n`;
  return typeof part === 'string' ? JSON.stringify(part) : String(part);
}
