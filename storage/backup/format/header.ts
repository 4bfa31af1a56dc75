/** The first and the last frame of an archive, both JSON. */
import { asLogIndex, asTerm, asWallMs, isClusterId, isCount } from '../../../base/brand.ts';
import type { ClusterId, LogIndex, Term, WallMs } from '../../../base/brand.ts';
import { formatDigest, type CheckpointMark } from '../../index.ts';
import { latestClusterVersion } from '../../../api/model/index.ts';
import { BackupError, damaged } from '../errors.ts';
import { isGroupHeader, type GroupHeader } from './group-header.ts';

/** A full backup of this format can be written and read from the middle. It needs cluster version 5. */
export const resumableFormat = 2;

export function isResumable(header: Uint8Array, name: string): boolean {
  return new Fields(header, name).count('version') === resumableFormat;
}

type CommonHeader = {
  readonly clusterId: ClusterId;
  /** As of the last included entry. */
  readonly clusterVersion: number;
  /** The node's wall clock when it began the archive. */
  readonly savedAt: WallMs;
  /** The history that continuous backup wrote it to. Absent for the first, and in a saved backup. */
  readonly history?: number | undefined;
};

/** A full backup: the replicated records at `mark`. */
export type FullHeader = CommonHeader & {
  readonly kind: 'full';
  readonly mark: CheckpointMark;
  /** As in `LogPoint`. */
  readonly stamp?: number | undefined;
  /** Present if the backup holds only this database. Log segments cannot be replayed on it. */
  readonly database?: { readonly name: string; readonly number: number };
  /** The region to which that database is bound. */
  readonly region?: string;
  /** Present if the cluster has had several groups. */
  readonly group?: GroupHeader;
};

/** An entry and its log time. */
export type LogPoint = {
  readonly index: LogIndex;
  readonly time: WallMs;
  /** The index in its versionstamp, if that differs and is known. Names of objects lack it. */
  readonly stamp?: number | undefined;
};

/** A log segment: the committed entries from `first` to `last`. */
export type LogHeader = CommonHeader & {
  readonly kind: 'log';
  readonly first: LogPoint;
  readonly last: LogPoint & { readonly term: Term };
  /** The state hash after `last`, as 16 hex digits. Undefined if the node no longer knew it. */
  readonly hash: string | undefined;
  /** What it continues, as far as the node knew: the checksum of the entry before `first`, and the state hash after it. */
  readonly previousCrc?: number | undefined;
  readonly previousHash?: string | undefined;
};

export type ArchiveHeader = FullHeader | LogHeader;

/** The number of records or log entries, and their size before compression. */
export type Totals = { readonly count: number; readonly bytes: number };

export function encodeHeader(header: ArchiveHeader, version = 1): Uint8Array {
  const { kind, clusterId, clusterVersion, savedAt, history } = header;
  const common = { version, kind, clusterId, clusterVersion, savedAt, history };
  if (header.kind === 'log') {
    const { first, last, hash, previousCrc, previousHash } = header;
    const start = { firstIndex: first.index, firstTime: first.time };
    return toJson({
      ...common,
      ...start,
      index: last.index,
      term: last.term,
      time: last.time,
      hash,
      previousCrc,
      previousHash,
      firstStamp: first.stamp,
      stamp: last.stamp,
    });
  }
  const { mark, database, region, group } = header;
  return toJson({
    ...common,
    index: mark.index,
    term: mark.term,
    time: mark.now,
    hash: formatDigest(mark.hash.chain),
    comparedHash: formatDigest(mark.hash.compared),
    database: database?.name,
    databaseNumber: database?.number,
    region,
    group,
    stamp: header.stamp,
  });
}

export function decodeHeader(payload: Uint8Array, name: string): ArchiveHeader {
  const fields = new Fields(payload, name);
  requireKnown(name, 'backup format', fields.count('version'), resumableFormat);
  const clusterVersion = fields.count('clusterVersion');
  requireKnown(name, 'cluster version', clusterVersion, latestClusterVersion);
  const clusterId = fields.text('clusterId');
  if (!isClusterId(clusterId)) throw fields.invalid('clusterId');
  const common = {
    clusterId,
    clusterVersion,
    savedAt: asWallMs(fields.count('savedAt')),
    ...(fields.has('history') && { history: fields.count('history') }),
  };
  const index = asLogIndex(fields.count('index'));
  const term = asTerm(fields.count('term'));
  const time = asWallMs(fields.count('time'));
  const stamp = fields.has('stamp') && { stamp: fields.count('stamp') };

  if (fields.text('kind', /^(?:full|log)$/) === 'log') {
    const first = {
      index: asLogIndex(fields.count('firstIndex')),
      time: asWallMs(fields.count('firstTime')),
      ...(fields.has('firstStamp') && { stamp: fields.count('firstStamp') }),
    };
    const hash = fields.has('hash') ? fields.text('hash', hashPattern) : undefined;
    return {
      kind: 'log',
      ...common,
      first,
      last: { index, term, time, ...stamp },
      hash,
      ...(fields.has('previousCrc') && { previousCrc: fields.count('previousCrc') }),
      ...(fields.has('previousHash') && { previousHash: fields.text('previousHash', hashPattern) }),
    };
  }
  const chain = lanesOf(fields.text('hash', hashPattern));
  const compared = lanesOf(fields.text('comparedHash', hashPattern));
  const mark = { index, term, now: time, hash: { chain, compared } };
  const full = {
    kind: 'full',
    ...common,
    mark,
    ...stamp,
    ...(fields.has('group') && { group: fields.checked('group', isGroupHeader) }),
  } as const;
  if (!fields.has('database')) return full;
  const database = {
    name: fields.text('database', /^[a-z0-9._-]{1,64}$/),
    number: fields.count('databaseNumber'),
  };
  return { ...full, database, ...(fields.has('region') && { region: fields.text('region') }) };
}

export function encodeTotals({ count, bytes }: Totals): Uint8Array {
  return toJson({ count, bytes });
}

export function decodeTotals(payload: Uint8Array, name: string): Totals {
  const fields = new Fields(payload, name);
  return { count: fields.count('count'), bytes: fields.count('bytes') };
}

const hashPattern = /^[0-9a-f]{16}$/;

function lanesOf(hash: string): CheckpointMark['hash']['chain'] {
  const bytes = Buffer.from(hash, 'hex');
  return { high: bytes.readInt32BE(0), low: bytes.readInt32BE(4) };
}

function requireKnown(name: string, what: string, version: number, latest: number): void {
  if (version <= latest) return;
  throw new BackupError(
    'NEWER_VERSION',
    `${name} has ${what} ${version}, and this Kvorum knows only up to ${latest}; use a newer Kvorum`,
  );
}

function toJson(fields: object): Uint8Array {
  return Buffer.from(JSON.stringify(fields));
}

/** The fields of a JSON object. Its methods throw if a field is missing or invalid. */
export class Fields {
  readonly #values: ReadonlyMap<string, unknown>;
  readonly #name: string;

  constructor(payload: Uint8Array, name: string) {
    this.#name = name;
    try {
      const parsed: unknown = JSON.parse(new TextDecoder().decode(payload));
      this.#values = new Map(Object.entries(parsed ?? {}));
    } catch {
      throw damaged(name, 'its header or its totals are not JSON');
    }
  }

  has(field: string): boolean {
    return this.#values.has(field);
  }

  count(field: string): number {
    const value = this.#values.get(field);
    if (typeof value !== 'number' || !isCount(value)) throw this.invalid(field);
    return value;
  }

  text(field: string, pattern = /^/): string {
    const value = this.#values.get(field);
    if (typeof value !== 'string' || !pattern.test(value)) throw this.invalid(field);
    return value;
  }

  checked<Value>(field: string, isValid: (value: unknown) => value is Value): Value {
    const value = this.#values.get(field);
    if (!isValid(value)) throw this.invalid(field);
    return value;
  }

  invalid(field: string): BackupError {
    return damaged(this.#name, `its field "${field}" is missing or invalid`);
  }
}
