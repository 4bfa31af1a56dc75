/**
 * A stored session: space-separated ASCII with decimal numbers. The decoders throw `CorruptionError` on malformed
 * input.
 *
 *     ttlMs["@" database] lastUse lastUseIndex ackedUpTo response response ...
 *
 *     response:   seq ":" digestHigh ":" digestLow ":" result      (the digest halves are signed)
 *     result:     "c" committed | "x" conflict | "r" refusal
 *     refusal:    message in base64url [";" error code]
 *     committed:  versionstamp in hex ["~" comma-separated positions of duplicates]
 *                 [";" comma-separated values, each an encoding digit and base64url]
 *                 and for each counter: "#" such a value "@" its expiry
 *                 and for each distinct refusal of separate commits: "!" comma-separated positions "@" refusal
 *     conflict:   failed checks [";" failed acknowledgements [";" failed mutations]], each comma-separated
 *     failed mutation: the position of a missing entry | "+" the position of an increment that is out of bounds
 *
 * Release 0.3.0 stops reading the hex at "~", and 0.4.0 takes "+" for a sign. So a response can move to a group that
 * still runs such a release.
 *
 * All responses share the session's record, so LevelDB gets one write per checkpoint and no tombstone per request.
 */
import type { DatabaseNumber, LogIndex, WallMs } from '../../../base/brand.ts';
import { asLogIndex, asWallMs, isCount } from '../../../base/brand.ts';
import { assertNever } from '../../../base/invariant.ts';
import { CorruptionError } from '../../errors.ts';
import {
  conflictOf,
  encodingNumber,
  encodingOf,
  formatVersionstamp,
  versionstampBytes,
} from '../../../api/model/index.ts';
import type {
  AtomicResult,
  Conflict,
  Counter,
  Refusal,
  RefusedCommit,
  Value,
} from '../../../api/model/index.ts';
import { decodeRefusal } from '../codec-fields.ts';
import type { DigestLanes } from '../digest.ts';
import type { RecordText } from './record.ts';

/** An encoded response, decoded only if its request is retried. */
export type ResponseText = string;

export type Session = {
  /** The log time allowed between two requests. */
  readonly ttlMs: number;
  /** The only database that it may write to. */
  readonly database: DatabaseNumber;
  /** Log time and index of the last accepted request. */
  readonly lastUse: WallMs;
  readonly lastUseIndex: LogIndex;
  /** The client has the responses to all requests up to this one. */
  readonly ackedUpTo: number;
  /** Responses to requests above `ackedUpTo`, in execution order. */
  readonly responses: readonly ResponseText[];
};

export type StoredResponse = { readonly digest: DigestLanes; readonly result: AtomicResult };

const headerParts = 4;

export function encodeSession(session: Session): RecordText {
  const { ttlMs, database, lastUse, lastUseIndex, ackedUpTo, responses } = session;
  let text = `${ttlMs}${database === 0 ? '' : `@${database}`} ${lastUse} ${lastUseIndex} ${ackedUpTo}`;
  for (const response of responses) text += ` ${response}`;
  return text;
}

/** Does not validate the responses; `decodeResponse` does. */
export function decodeSession(text: RecordText): Session {
  const parts = text.split(' ');
  const [first, lastUse, lastUseIndex, ackedUpTo] = parts;
  const [ttlMs, database = '0', ...rest] = first?.split('@') ?? [];
  if (
    ttlMs === undefined ||
    rest.length > 0 ||
    lastUse === undefined ||
    lastUseIndex === undefined ||
    ackedUpTo === undefined
  ) {
    throw malformed();
  }
  return {
    ttlMs: decodeNumber(ttlMs),
    database: decodeNumber(database),
    lastUse: asWallMs(decodeNumber(lastUse)),
    lastUseIndex: asLogIndex(decodeNumber(lastUseIndex)),
    ackedUpTo: decodeNumber(ackedUpTo),
    responses: parts.slice(headerParts),
  };
}

export function encodeResponse(seq: number, { digest, result }: StoredResponse): ResponseText {
  return `${seq}:${digest.high}:${digest.low}:${encodeResult(result)}`;
}

/** Returns the response's sequence number. */
export function responseSeq(response: ResponseText): number {
  // Parsed by hand, because every request runs this on all of the session's responses.
  let seq = 0;
  for (let at = 0; at < response.length && response[at] !== ':'; at += 1) {
    seq = seq * 10 + (response.charCodeAt(at) - 0x30);
  }
  return seq;
}

export function decodeResponse(response: ResponseText): StoredResponse {
  const [seq, high, low, result, ...rest] = response.split(':');
  if (seq === undefined || high === undefined || low === undefined || result === undefined) {
    throw malformed();
  }
  decodeNumber(seq);
  if (rest.length > 0) throw malformed();
  return {
    digest: { high: decodeHalf(high), low: decodeHalf(low) },
    result: decodeResult(result),
  };
}

function encodeResult(result: AtomicResult): string {
  switch (result.kind) {
    case 'committed':
      return `c${formatVersionstamp(result.versionstamp)}${encodeDuplicates(result.duplicates)}${encodeValues(result.values)}${result.counters?.map(encodeCounter).join('') ?? ''}${encodeRefusals(result.refusals)}`;
    case 'conflict':
      return `x${encodeConflict(result)}`;
    case 'rejected':
      return `r${encodeRefusal(result)}`;
    default:
      return assertNever(result);
  }
}

function decodeResult(text: string): AtomicResult {
  const content = text.slice(1);
  switch (text[0]) {
    case 'c': {
      const [applied = '', ...refusals] = content.split('!');
      const [head = '', ...counters] = applied.split('#');
      const [commit = '', values, ...rest] = head.split(';');
      const [stamp = '', duplicates] = commit.split('~');
      const versionstamp = Buffer.from(stamp, 'hex');
      if (versionstamp.length !== versionstampBytes || rest.length > 0) throw malformed();
      return {
        kind: 'committed',
        versionstamp,
        ...(duplicates !== undefined && { duplicates: duplicates.split(',').map(decodeNumber) }),
        ...(values !== undefined && { values: values.split(',').map(decodeValue) }),
        ...(counters.length > 0 && { counters: counters.map(decodeCounter) }),
        ...(refusals.length > 0 && { refusals: decodeRefusals(refusals) }),
      };
    }
    case 'x':
      return decodeConflict(content);
    case 'r':
      return { kind: 'rejected', ...refusalOf(content) };
    case undefined:
    default:
      throw malformed();
  }
}

function encodeRefusal({ message, code }: Refusal): string {
  return Buffer.from(message).toString('base64url') + (code === undefined ? '' : `;${code}`);
}

function refusalOf(text: string): Refusal {
  const [message = '', code = ''] = text.split(';');
  return decodeRefusal({ message: Buffer.from(message, 'base64url').toString(), code });
}

/** Stores each message once, because every request of the session rewrites the record. */
function encodeRefusals(refusals: readonly RefusedCommit[] | undefined): string {
  if (refusals === undefined) return '';
  const groups = new Map<string, string>();
  for (const refusal of refusals) {
    const text = encodeRefusal(refusal);
    const earlier = groups.get(text);
    groups.set(text, `${earlier === undefined ? '!' : `${earlier},`}${refusal.position}`);
  }
  return Array.from(groups, ([text, positions]) => `${positions}@${text}`).join('');
}

function decodeRefusals(groups: readonly string[]): readonly RefusedCommit[] {
  const refusals: RefusedCommit[] = [];
  for (const group of groups) {
    const [positions = '', text] = group.split('@');
    if (text === undefined) throw malformed();
    const refusal = refusalOf(text);
    for (const each of positions.split(','))
      refusals.push({ position: decodeNumber(each), ...refusal });
  }
  return refusals.toSorted((a, b) => a.position - b.position);
}

function encodeDuplicates(positions: readonly number[] | undefined): string {
  return positions === undefined ? '' : `~${positions.join(',')}`;
}

function encodeValues(values: readonly (Value | undefined)[] = []): string {
  return values.length === 0 ? '' : `;${values.map(encodeValue).join(',')}`;
}

function encodeValue(value: Value | undefined): string {
  if (value === undefined) return '';
  return `${encodingNumber(value.encoding)}${Buffer.from(value.bytes).toString('base64url')}`;
}

function encodeCounter({ value, expireAtMs }: Counter): string {
  return `#${encodeValue(value)}@${expireAtMs}`;
}

function decodeCounter(text: string): Counter {
  const [valueText = '', expiry = '', ...rest] = text.split('@');
  const value = decodeValue(valueText);
  if (value === undefined || rest.length > 0) throw malformed();
  return { value, expireAtMs: decodeNumber(expiry) };
}

function decodeValue(text: string): Value | undefined {
  if (text === '') return undefined;
  const encoding = encodingOf(Number(text[0]));
  if (encoding === undefined) throw malformed();
  return { bytes: Buffer.from(text.slice(1), 'base64url'), encoding };
}

function encodeConflict({
  failedChecks,
  failedAcknowledgements = [],
  missingEntries = [],
  outOfBounds = [],
}: Conflict): string {
  const failedMutations = [...missingEntries, ...outOfBounds.map((at) => `+${at}`)];
  const lists = [failedChecks, failedAcknowledgements, failedMutations];
  return lists
    .slice(0, lists.findLastIndex((list) => list.length > 0) + 1)
    .map((list) => list.join(','))
    .join(';');
}

function decodeConflict(text: string): Conflict {
  const lists = text.split(';');
  if (lists.length > 3 || lists.at(-1) === '') throw malformed();
  const [checks = [], acknowledgements = [], mutations = []] = lists.map((list) =>
    list === '' ? [] : list.split(','),
  );
  return conflictOf({
    failedChecks: checks.map(decodeNumber),
    failedAcknowledgements: acknowledgements.map(decodeNumber),
    missingEntries: mutations.filter((at) => !at.startsWith('+')).map(decodeNumber),
    outOfBounds: mutations.filter((at) => at.startsWith('+')).map(decodeNumber),
  });
}

function decodeHalf(text: string): number {
  const half = Number(text);
  if (text === '' || half !== (half | 0)) throw malformed();
  return half;
}

function decodeNumber(text: string): number {
  const number = Number(text);
  if (text === '' || !isCount(number)) throw malformed();
  return number;
}

function malformed(): CorruptionError {
  return new CorruptionError('a stored session is malformed');
}
