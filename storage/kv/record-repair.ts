/**
 * Replaces a damaged record with a peer's copy while the node serves (S-14). The peer may be ahead or behind, so a copy
 * counts only with a proof that it is the version that this node wrote:
 *
 * - it has the damaged record's checksum, or differs from that record only in one digit of the checksum; or
 * - it is from a checkpoint within a span of the log in which this node's record did not change.
 */
import type { Clock } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import { Wakeup } from '../../base/waits.ts';
import type { Engine } from '../engine/engine.ts';
import { DamagedRecordError } from '../errors.ts';
import type { RecordRepairs, Repairing } from './checked-engine.ts';
import { decodeCheckpointMark } from './memtable/checkpoint-mark.ts';
import type { KeyText } from './model/keyspace.ts';
import {
  bytesOfText,
  mismatchMarkerKey,
  isReplicatedKey,
  metaAppliedKey,
} from './model/keyspace.ts';
import {
  areIntact,
  envelopeLength,
  isLargeWithoutEnvelope,
  matchesChecksum,
} from './record-checksum.ts';

/** What a peer responds when asked for a record. */
export type RecordCopy = {
  /** With its checksum. Undefined if the peer has no intact record under the key. */
  readonly stored: string | undefined;
  /** The checkpoint that `stored` is from; 0 if unknown. */
  readonly index: number;
  /** The peer is a voter with a state in which it knows of no damage. */
  readonly isHealthy: boolean;
};

type Deps = {
  /** Returns the current engine, whose records include their checksums. */
  readonly engine: () => Pick<Engine, 'get'>;
  /** See `KvStateMachine.replaceRecord`. */
  readonly replace: (key: KeyText, damaged: string, copy: string) => Promise<boolean>;
  /** Asks each other voter. A promise resolves to undefined if its voter does not respond. */
  readonly fetch: (key: KeyText) => readonly Promise<RecordCopy | undefined>[];
  readonly clock: Clock;
  readonly logger: Logger;
  /** Called after the first round, with the proven copy if there is one. */
  readonly onFound: (key: KeyText, copy: string | undefined) => void;
  readonly onRepaired: () => void;
  /** Gets a `CorruptionError` if the whole state should be rebuilt. */
  readonly onFatal: (error: unknown) => void;
};

type Damage = { readonly key: KeyText; readonly stored: string };

const retryMs = 1000;
/** Rounds in which a healthy peer has no provable copy, before a rebuild. Both sides checkpoint meanwhile. */
const roundsMax = 4;
/** Damaged records that may wait at once. More is no small damage. */
const pendingMax = 64;

export class RecordRepair implements RecordRepairs {
  readonly #deps: Deps;
  readonly #pending = new Map<KeyText, Repairing & Damage>();
  readonly #pauses: Wakeup;
  /** Each ends a scan's wait for a copy. */
  readonly #waits = new Set<() => void>();
  #state: 'open' | 'closed' = 'open';

  constructor(deps: Deps) {
    this.#deps = deps;
    this.#pauses = new Wakeup(deps.clock);
  }

  get pendingCount(): number {
    return this.#pending.size;
  }

  begin(key: KeyText, stored: string): Repairing | undefined {
    const known = this.#pending.get(key);
    if (known !== undefined) return known.stored === stored ? known : undefined;
    if (this.#isClosed() || !isReplicatedKey(key) || this.#pending.size >= pendingMax)
      return undefined;
    const { logger, onFound, onFatal } = this.#deps;
    logger.error({ keySpace: key.charAt(0) }, 'a record is damaged');
    const { promise: copy, resolve: onRound } = Promise.withResolvers<string | undefined>();
    const endWait = (): void => onRound(undefined);
    this.#waits.add(endWait);
    const outcome = this.#repair({ key, stored }, onRound)
      .then(
        (isRepaired) => {
          this.#pending.delete(key);
          return isRepaired;
        },
        (error: unknown) => {
          if (!this.#isClosed()) onFatal(error);
          return false;
        },
      )
      .finally(() => {
        this.#waits.delete(endWait);
        endWait();
      });
    this.#pending.set(key, { key, stored, copy, outcome });
    void copy.then((found) => onFound(key, found));
    return { copy, outcome };
  }

  /** Reads a record for a peer. Blocks for four lookups. */
  read(key: KeyText): Omit<RecordCopy, 'isHealthy'> {
    const none = { stored: undefined, index: 0 };
    if (this.#isClosed() || key === '' || !isReplicatedKey(key)) return none;
    const engine = this.#deps.engine();
    const index = this.#checkpointed();
    const stored = engine.get(key);
    if (stored === undefined || !areIntact([[key, stored]])) return none;
    // A checkpoint may land between two lookups.
    const isExact = index === this.#checkpointed() && engine.get(mismatchMarkerKey) === undefined;
    return { stored, index: isExact ? (index ?? 0) : 0 };
  }

  close(): void {
    this.#state = 'closed';
    for (const end of this.#waits) end();
    this.#pauses.wake();
  }

  /** Returns true once the engine no longer holds the damage. Goes on for as long as no peer has a better state. */
  async #repair(damage: Damage, onRound: (copy?: string) => void): Promise<boolean> {
    const { engine, fetch, replace, logger, onRepaired } = this.#deps;
    const { key, stored } = damage;
    const proves = this.#prover(damage);
    let earlier: readonly RecordCopy[] = [];
    for (let rounds = 0; !this.#isClosed(); await this.#pauses.wait(retryMs)) {
      const asked = fetch(key);
      const copies = await collectUntil(asked, (copy) => isSameVersion(damage, copy));
      if (this.#isClosed()) break;
      // This node may have caught up with the checkpoint of an earlier copy.
      const copy = [...copies, ...earlier].find(proves)?.stored;
      earlier = [...copies, ...earlier].slice(0, roundsMax * asked.length);
      // Before the write, which may have to wait for the scan that waits for this copy.
      onRound(copy);
      if (copy !== undefined && (await replace(key, stored, copy))) {
        logger.warn({ keySpace: key.charAt(0) }, 'repaired a record from a peer');
        onRepaired();
      }
      if (this.#isClosed()) break;
      if (engine().get(key) !== stored) return true;
      if (copies.some(({ isHealthy }) => isHealthy)) rounds += 1;
      if (asked.length === 0 || rounds === roundsMax) throw new DamagedRecordError(key);
    }
    return false;
  }

  #isClosed(): boolean {
    return this.#state === 'closed';
  }

  #prover(damage: Damage): (copy: RecordCopy) => boolean {
    const { key, stored } = damage;
    // Any other record that shares nothing with a copy may be under a damaged key, and its own key would stay lost.
    const since = isLargeWithoutEnvelope(stored) ? this.#checkpointed() : undefined;
    return (copy) =>
      isSameVersion(damage, copy) ||
      (since !== undefined &&
        copy.stored?.length === stored.length &&
        areIntact([[key, copy.stored]]) &&
        since <= copy.index &&
        copy.index <= (this.#checkpointed() ?? 0) &&
        this.#deps.engine().get(key) === stored);
  }

  /** From the engine itself, where a checkpoint is visible before its write resolves. */
  #checkpointed(): number | undefined {
    const mark = this.#deps.engine().get(metaAppliedKey) ?? '';
    if (!areIntact([[metaAppliedKey, mark]])) return undefined;
    return decodeCheckpointMark(bytesOfText(mark.slice(envelopeLength))).index;
  }
}

function isSameVersion({ key, stored }: Damage, { stored: copy }: RecordCopy): boolean {
  return copy !== undefined && matchesChecksum(stored, copy) && areIntact([[key, copy]]);
}

/** Returns the responses so far once one is enough, so that a slow peer delays nothing. */
async function collectUntil(
  asked: readonly Promise<RecordCopy | undefined>[],
  isEnough: (copy: RecordCopy) => boolean,
): Promise<readonly RecordCopy[]> {
  const copies: RecordCopy[] = [];
  await new Promise<unknown>((resolve, reject) => {
    const all = asked.map(async (response) => {
      const copy = await response;
      if (copy === undefined) return;
      copies.push(copy);
      if (isEnough(copy)) resolve(undefined);
    });
    Promise.all(all).then(resolve, reject);
  });
  return copies;
}
