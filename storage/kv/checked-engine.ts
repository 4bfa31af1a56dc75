/**
 * An engine wrapper that checksums each record on write and verifies it on read (record-checksum.ts). Callers see the
 * same values in every format, so replicas can migrate independently.
 */
import { invariant } from '../../base/invariant.ts';
import type { Engine, EngineFile, EngineSnapshot, EngineWrite } from '../engine/engine.ts';
import { CorruptionError } from '../errors.ts';
import type { KeyText } from './model/keyspace.ts';
import { isUserDataKey, migrationMarkerKey } from './model/keyspace.ts';
import { areIntact, envelopeLength, hasEnvelope, withEnvelope } from './record-checksum.ts';

/**
 * - `plain`: format 4. No record has a checksum.
 * - `migrating`: format 5, with some format 4 records left.
 * - `checked`: format 5. A record without a checksum is corrupt.
 */
export type StateFormat = 'plain' | 'migrating' | 'checked';

type Pair = readonly [key: string, value: string];

type OnSkipped = (key: KeyText) => void;

export class CheckedEngine implements Engine {
  readonly #engine: Engine;
  readonly #onSkipped: OnSkipped | undefined;
  #format: StateFormat;

  /**
   * Detects the format from `probeKey`, a key written by every batch that sets the format. With `onSkipped` (salvage
   * mode), scans within user data skip damaged records. Wider scans still fail, so that no incomplete snapshot is sent.
   */
  constructor(engine: Engine, probeKey: KeyText, onSkipped?: OnSkipped) {
    this.#onSkipped = onSkipped;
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
    return unwrap([[key, stored]], this.#format)[0]?.[1];
  }

  snapshot(): EngineSnapshot {
    const snapshot = this.#engine.snapshot();
    // Capture the format, because the snapshot may outlive the migration.
    const format = this.#format;
    if (format === 'plain') return snapshot;
    return {
      iterate: (range) => {
        const iterator = snapshot.iterate(range);
        const isUserData = isUserDataKey(range.start) && isUserDataKey(range.end);
        const onSkipped = isUserData ? this.#onSkipped : undefined;
        return {
          next: async (countMax) => {
            // An empty page would end the scan.
            for (;;) {
              const pairs = await iterator.next(countMax);
              const kept = onSkipped === undefined ? pairs : skipDamaged(pairs, format, onSkipped);
              if (kept.length > 0 || pairs.length === 0) return unwrap(kept, format);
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

function skipDamaged(
  pairs: readonly Pair[],
  format: StateFormat,
  onSkipped: OnSkipped,
): readonly Pair[] {
  return pairs.filter((pair) => {
    if ((format !== 'checked' && !hasEnvelope(pair[1])) || areIntact([pair])) return true;
    onSkipped(pair[0]);
    return false;
  });
}

function unwrap(pairs: readonly Pair[], format: 'migrating' | 'checked'): readonly Pair[] {
  const wrapped = format === 'checked' ? pairs : pairs.filter(([, stored]) => hasEnvelope(stored));
  if (!areIntact(wrapped)) {
    // Omit the key: it is user data, and the message reaches logs and clients of other databases.
    const space = wrapped.find((pair) => !areIntact([pair]))?.[0].charAt(0);
    throw new CorruptionError(
      `the state is damaged: a record in key space ${JSON.stringify(space)} does not match its checksum`,
    );
  }
  return pairs.map((pair) =>
    hasEnvelope(pair[1]) ? [pair[0], pair[1].slice(envelopeLength)] : pair,
  );
}
