/**
 * The progress of an import: an entry in the target, which every commit checks and replaces. So the marker is exact
 * after any crash, a commit can be resent, and a later run makes an earlier run's commits fail.
 */
import { createHash } from 'node:crypto';
import { limits } from '../../../api/index.ts';
import { toObject } from '../../../base/realms.ts';
import { deserialize, serialize } from '../../../api/values/index.ts';
import { KvorumCallError } from '../../../client/core/index.ts';
import type { AtomicWrite, KvorumClient } from '../../../client/core/index.ts';
import { encodeKey, importMarkerPart, logIndexOfVersionstamp } from '../../../api/model/index.ts';
import { TransferError } from '../errors.ts';
import { asBuffer, isUnder, rangeOf } from '../item.ts';

export const markerPrefix = encodeKey([importMarkerPart]);
/** Each has the client's whole timeout. */
const attemptsMax = 3;

export type ImportCounts = {
  /** A blob counts as one. */
  readonly entries: number;
  readonly messages: number;
  /** Entries that were left out because their key exists, or because they have expired. */
  readonly skipped: number;
  readonly expired: number;
};

/** How many units of the source are done, and their checksum. With `anchor`, the checksum covers the units after that. */
export type Position = {
  readonly units: number;
  readonly checksum: number;
  /** The key after which the source can go on, and the number of units up to that key. */
  readonly anchor?: { readonly key: Uint8Array; readonly units: number } | undefined;
};
export type ImportProgress = ImportCounts &
  Position & {
    /** Messages that were left out because the database knows them. */
    readonly known: number;
    /** The ids of the last commit's messages. No commit can store their records, so a later run does that if need be. */
    readonly unrecorded: readonly string[];
    /** Checksums of some keys that were imported, by which `OldMarkers` recognizes a corrected source. */
    readonly sample: readonly number[];
  };

export const noProgress: ImportProgress = {
  units: 0,
  checksum: 0,
  entries: 0,
  messages: 0,
  skipped: 0,
  expired: 0,
  known: 0,
  unrecorded: [],
  sample: [],
};

type Client = Pick<KvorumClient, 'read' | 'atomic'>;

export function isMarkerKey(key: Uint8Array): boolean {
  return isUnder(markerPrefix, key);
}

export class Marker<Stored extends { readonly units: number }> {
  readonly id: string;
  /** What the marker stores, or will store with its next commit. */
  progress: Stored;
  readonly #initial: Stored;
  readonly #client: Client;
  readonly #key: Uint8Array;
  #versionstamp: Uint8Array | undefined;

  constructor(
    client: Client,
    { name, prefix }: { readonly name: string; readonly prefix: Uint8Array },
    initial: Stored,
  ) {
    this.progress = this.#initial = initial;
    this.id = createHash('sha256')
      .update(name)
      .update('\0')
      .update(prefix)
      .digest('hex')
      .slice(0, 16);
    this.#client = client;
    this.#key = Buffer.concat([markerPrefix, encodeKey([this.id])]);
  }

  get key(): Uint8Array {
    return this.#key;
  }

  get exists(): boolean {
    return this.#versionstamp !== undefined;
  }

  /** The index in the versionstamp of its last commit. */
  get index(): number {
    return (this.#versionstamp && logIndexOfVersionstamp(this.#versionstamp)) ?? 0;
  }

  async load(): Promise<void> {
    const [entry] = (await this.#client.read([this.#key])).entries;
    const stored = toObject(entry?.value && deserialize(entry.value.bytes)?.value);
    this.#versionstamp = entry?.versionstamp;
    this.progress = Object.assign({ ...this.#initial }, stored);
  }

  /** Rewrites the marker, so that a commit that an earlier run still has in flight cannot succeed. */
  async claim(jump: Pick<AtomicWrite, 'importedIndex'> = {}): Promise<void> {
    for (let attempt = 1; ; attempt += 1) {
      const { units } = this.progress;
      const existed = this.exists;
      if ((await this.#send({ checks: [], mutations: [], ...jump }, this.progress)) !== undefined)
        return;
      await this.load();
      if (attempt === attemptsMax || (!existed && this.progress.units !== units))
        throw superseded();
    }
  }

  /** Commits `write` together with `progress`. Returns the positions of the checks that failed. */
  async commit(write: AtomicWrite, progress: Stored): Promise<readonly number[]> {
    const { length } = write.checks;
    const [start, end] = rangeOf(this.#key);
    // A commit may check as many keys as it writes only if it also checks a range. No key is ever in this range.
    const range = { start, end, reverse: false, lastKey: undefined, entries: [] };
    const empty = { key: new Uint8Array(), versionstamp: undefined, range };
    const checks = length < limits.checksMax ? write.checks : [...write.checks, empty];
    for (let attempt = 1; attempt <= attemptsMax; attempt += 1) {
      const failed = await this.#send({ ...write, checks }, progress);
      if (failed === undefined) throw superseded();
      // A move of the database can fail the check of a range that has not changed.
      if (failed[0] !== length) return failed.filter((at) => at < length);
    }
    throw new TransferError('TARGET_CHANGED', 'the database is being moved, or was changed');
  }

  async remove(): Promise<void> {
    if (!this.exists) return;
    const key = this.#key;
    await this.#atomic({
      checks: [{ key, versionstamp: this.#versionstamp }],
      mutations: [{ kind: 'delete', key }],
    });
  }

  /** Returns undefined if another run has changed the marker. */
  async #send(write: AtomicWrite, progress: Stored): Promise<readonly number[] | undefined> {
    const key = this.#key;
    const bytes = serialize(progress);
    const { outcome, wasResent } = await this.#atomic({
      ...write,
      checks: [...write.checks, { key, versionstamp: this.#versionstamp }],
      mutations: [...write.mutations, { kind: 'set', key, value: { encoding: 'v8', bytes } }],
    });
    if (outcome.kind === 'committed') {
      this.#versionstamp = outcome.versionstamp;
    } else {
      if (!outcome.failedChecks.includes(write.checks.length)) return outcome.failedChecks;
      if (!wasResent) return undefined;
      const [entry] = (await this.#client.read([key])).entries;
      if (entry?.value === undefined || !asBuffer(bytes).equals(entry.value.bytes))
        return undefined;
      this.#versionstamp = entry.versionstamp;
    }
    this.progress = progress;
    return [];
  }

  async #atomic(
    write: AtomicWrite,
  ): Promise<{ outcome: Awaited<ReturnType<Client['atomic']>>; wasResent: boolean }> {
    let wasResent = false;
    for (let attempt = 1; ; attempt += 1) {
      try {
        return { outcome: await this.#client.atomic(write), wasResent };
      } catch (error) {
        if (!(error instanceof KvorumCallError)) throw error;
        const mayRetry = attempt < attemptsMax && (error.retryable || error.outcome === 'unknown');
        if (!mayRetry) throw wasResent ? error.withOutcome('unknown') : error;
        wasResent ||= error.outcome === 'unknown';
      }
    }
  }
}

function superseded(): TransferError {
  return new TransferError(
    'SUPERSEDED',
    'another run of this import has taken over, or its progress marker was deleted',
  );
}
