/**
 * An engine wrapper that checksums each record on write and verifies it on read (record-checksum.ts). Callers see the
 * same values in every format, so replicas can migrate independently.
 */
import { invariant } from '../../base/invariant.ts';
import { cutBytesOf, isVerifiedHead } from '../engine/engine.ts';
import type { Engine, EngineFile, EngineSnapshot, EngineWrite } from '../engine/engine.ts';
import { DamagedRecordError } from '../errors.ts';
import type { KeyText } from './model/keyspace.ts';
import { migrationMarkerKey } from './model/keyspace.ts';
import { hasLargeValue } from './model/record.ts';
import { areIntact, envelopeLength, hasEnvelope, withEnvelope } from './record-checksum.ts';

/**
 * - `plain`: format 4. No record has a checksum.
 * - `migrating`: format 5, with some format 4 records left.
 * - `checked`: format 5. A record without a checksum is corrupt.
 */
export type StateFormat = 'plain' | 'migrating' | 'checked';

type Pair = readonly [key: string, value: string];

export type Repairing = {
  /** The proven copy with its checksum, if the first round finds one. Neither promise rejects. */
  readonly copy: Promise<string | undefined>;
  /** Whether the damage is gone in the end. */
  readonly outcome: Promise<boolean>;
};

export type RecordRepairs = {
  /** Starts or joins the repair of a damaged record, if one is possible. */
  begin?: (key: KeyText, stored: string) => Repairing | undefined;
};

type OnDamage = {
  /** A scan waits for the copy. A lookup cannot wait, and throws while the repair goes on. */
  readonly repairs?: RecordRepairs | undefined;
  /** See `Salvage.skip`. Scans across key spaces still fail, so that no incomplete snapshot is sent. */
  readonly skip?: ((key: KeyText) => string | undefined) | undefined;
};

export class CheckedEngine implements Engine {
  readonly #engine: Engine;
  readonly #onDamage: OnDamage;
  #format: StateFormat;

  /** Detects the format from `probeKey`, a key written by every batch that sets the format. */
  constructor(engine: Engine, probeKey: KeyText, onDamage: OnDamage = {}) {
    this.#onDamage = onDamage;
    this.#engine = engine;
    if (!hasEnvelope(engine.get(probeKey) ?? '')) this.#format = 'plain';
    else this.#format = engine.get(migrationMarkerKey) === undefined ? 'checked' : 'migrating';
  }

  get format(): StateFormat {
    return this.#format;
  }

  /**
   * Affects later writes and reads. The caller must update the migration marker, which determines the format on
   * restart.
   */
  advanceTo(format: 'migrating' | 'checked'): void {
    invariant(
      this.#format !== 'checked' || format === 'checked',
      'the format cannot be downgraded',
    );
    this.#format = format;
  }

  get(key: string): string | undefined {
    const stored = this.#engine.get(key);
    if (stored === undefined || this.#format === 'plain') return stored;
    const pair: Pair = [key, stored];
    if (areValid([pair], this.#format)) return unwrap(pair)[1];
    const { repairs, skip } = this.#onDamage;
    if (skip !== undefined) return skip(key);
    throw new DamagedRecordError(key, repairs?.begin?.(key, stored)?.outcome);
  }

  /** Like `get`, but of a large value it may return only the head. */
  getHead(key: string): string | undefined {
    if (this.#format === 'plain' || this.#engine.findHead === undefined) return this.get(key);
    const pair = this.#engine.findHead(key);
    if (pair === undefined) return undefined;
    const record = unwrap(pair)[1];
    // The value log also has smaller values, which base64 made long. Index upkeep decodes those.
    const isEnough = !isVerifiedHead(pair) || hasLargeValue(record);
    return isEnough && areIntact([pair]) ? record : this.get(key);
  }

  /** Like `getHead`, but tells how much of the record is missing. */
  getCut(key: string): { readonly record: string; readonly cutBytes: number } | undefined {
    if (this.#format !== 'plain' && this.#engine.findHead !== undefined) {
      const pair = this.#engine.findHead(key);
      if (pair === undefined) return undefined;
      if (areIntact([pair])) return { record: unwrap(pair)[1], cutBytes: cutBytesOf(pair) };
    }
    const record = this.get(key);
    return record === undefined ? undefined : { record, cutBytes: 0 };
  }

  /** After damage or a change of the format, a direct lookup decides. Its data is cached by then. */
  async fetch(key: string): Promise<string | undefined> {
    const stored = await this.#engine.fetch(key);
    if (stored === undefined || this.#format === 'plain') return stored;
    const pair: Pair = [key, stored];
    return areValid([pair], this.#format) ? unwrap(pair)[1] : this.get(key);
  }

  /** Like `getCut`, off the main thread. */
  async fetchCut(key: string): Promise<ReturnType<CheckedEngine['getCut']>> {
    if (this.#format !== 'plain' && this.#engine.fetchHead !== undefined) {
      const pair = await this.#engine.fetchHead(key);
      if (pair === undefined) return undefined;
      if (areIntact([pair])) return { record: unwrap(pair)[1], cutBytes: cutBytesOf(pair) };
    }
    const record = await this.fetch(key);
    return record === undefined ? undefined : { record, cutBytes: 0 };
  }

  /** Like `getHead`, off the main thread. */
  async fetchRecordHead(key: string): Promise<string | undefined> {
    const cut = await this.fetchCut(key);
    const isEnough = cut === undefined || cut.cutBytes === 0 || hasLargeValue(cut.record);
    return isEnough ? cut?.record : await this.fetch(key);
  }

  mayBlock(): boolean {
    return this.#engine.mayBlock();
  }

  /** Returns false if the key no longer holds `damaged`. Both records include their checksums. Must not overlap a write. */
  async replace(key: KeyText, damaged: string, copy: string): Promise<boolean> {
    if (this.#engine.get(key) !== damaged) return false;
    await this.write([{ kind: 'put', key, value: copy.slice(envelopeLength) }]);
    return true;
  }

  snapshot(): EngineSnapshot {
    const snapshot = this.#engine.snapshot();
    // Capture the format, because the snapshot may outlive the migration.
    const format = this.#format;
    if (format === 'plain') return snapshot;
    return {
      iterate: (range) => {
        const iterator = snapshot.iterate(range);
        const { repairs } = this.#onDamage;
        const isOneSpace = range.end <= String.fromCharCode(range.start.charCodeAt(0) + 1);
        const onDamage = isOneSpace ? this.#onDamage : { repairs };
        return {
          next: async (countMax) => {
            // An empty page would end the scan.
            for (;;) {
              const pairs = await iterator.next(countMax);
              if (areValid(pairs, format)) return pairs.map(unwrap);
              const kept = await unwrapDamaged(pairs, format, onDamage);
              if (kept.length > 0) return kept;
            }
          },
          close: async () => await iterator.close(),
        };
      },
      close: () => snapshot.close(),
    };
  }

  async write(writes: Iterable<EngineWrite>): Promise<void> {
    await this.#engine.write(
      this.#format === 'plain' ? writes : { [Symbol.iterator]: () => wrap(writes) },
    );
  }

  async endTable(): Promise<void> {
    await this.#engine.endTable?.();
  }

  tables(): readonly EngineFile[] {
    return this.#engine.tables?.() ?? [];
  }

  async close(): Promise<void> {
    await this.#engine.close();
  }
}

function* wrap(writes: Iterable<EngineWrite>): Generator<EngineWrite> {
  for (const write of writes) yield write.kind === 'put' ? withEnvelope(write) : write;
}

async function unwrapDamaged(
  pairs: readonly Pair[],
  format: StateFormat,
  { repairs, skip }: OnDamage,
): Promise<readonly Pair[]> {
  const kept: Pair[] = [];
  for (const pair of pairs) {
    const [key, stored] = pair;
    if (areValid([pair], format)) kept.push(unwrap(pair));
    else if (skip === undefined) {
      const repairing = repairs?.begin?.(key, stored);
      const copy = await repairing?.copy;
      if (copy === undefined) throw new DamagedRecordError(key, repairing?.outcome);
      kept.push(unwrap([key, copy]));
    } else {
      const standIn = skip(key);
      if (standIn !== undefined) kept.push([key, standIn]);
    }
  }
  return kept;
}

function areValid(pairs: readonly Pair[], format: StateFormat): boolean {
  return areIntact(
    format === 'checked' ? pairs : pairs.filter(([, stored]) => hasEnvelope(stored)),
  );
}

function unwrap(pair: Pair): Pair {
  if (!hasEnvelope(pair[1])) return pair;
  const unwrapped = [pair[0], pair[1].slice(envelopeLength)] as const;
  const cutBytes = cutBytesOf(pair);
  return cutBytes === 0 ? unwrapped : Object.assign(unwrapped, { cutBytes });
}
