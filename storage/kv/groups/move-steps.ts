/**
 * Applies the steps of a move (Z-4 to Z-7); ownership.ts shows the states. Each step names its attempt, and has one of
 * these outcomes:
 *
 *     done       it took effect, now or before
 *     exists     for an abort: the database was activated first; for a copy: done, but a blob is stored under an alias
 *     limit      it is too early, and may succeed later
 *     notFound   the attempt is over
 */
import { firstSlotOf } from '../catalog/slots.ts';
import { asSlot, type DatabaseNumber, type Slot } from '../../../base/brand.ts';
import { invariant } from '../../../base/invariant.ts';
import * as wire from '../../../protos/gen/groups.ts';
import { unknown } from '../codec-fields.ts';
import { joinWrites, noWrites, type Effects, type Writes } from '../effects.ts';
import type { Executor } from '../executor.ts';
import type { CatalogOutcome } from '../model/catalog-command.ts';
import type { KeyText } from '../model/keyspace.ts';
import type { ApplyPosition } from '../session/sessions.ts';
import { adopt } from './adopt.ts';
import { catchUpGroup, floorAt, hasJumps } from '../apply-jumps.ts';
import { leadMsAt, lostEntriesMax } from '../jumps.ts';
import { digestWrites, encodeMessage, fromStoredRecords } from '../directory/group-records.ts';
import { hasHistories } from '../directory/history.ts';
import {
  acquiredIn,
  isCompleteCopy,
  isServed,
  neverHeld,
  type Ownership,
  type OwnershipState,
} from '../directory/ownership.ts';
import { isFrozenSlot } from './owned-commands.ts';
import { placeBlobs } from './place-blobs.ts';
import { inheritResults } from '../results/inherited.ts';
import { resultsPrefix } from '../results/result-record.ts';
import { recordsInSpace } from '../results/space-change.ts';
import type { ResultSpace } from '../catalog/result-spaces.ts';
import { oldVersions } from '../model/old-versions.ts';

/** No client can reach a frozen database, so watches and change feeds are not told of these writes. */
export function ended(outcome: CatalogOutcome, unreported = noWrites): Effects {
  return { result: { kind: 'catalog', outcome, id: '' }, writes: noWrites, unreported };
}

const over = ended('notFound');

export function executeMoveStep(step: wire.MoveStep, at: ApplyPosition, state: Executor): Effects {
  const move = new Move(step, at, state);
  const isRemoval = step.action === 'discard' || step.action === 'clear';
  if (!state.catalog.isLive(step.database) && !isRemoval) return over;
  switch (step.action) {
    case 'leave':
      return move.leave(step.leave);
    case 'seal':
      return move.seal();
    case 'stay':
      return move.stay();
    case 'depart':
      return move.depart();
    case 'arrive':
      return move.arrive(asSlot(step.arrive));
    case 'copy':
      return move.copy(step.copy);
    case 'activate':
      return afterCatchUp(at, state, () => move.activate(step.activate));
    case 'abort':
      return move.abort();
    case 'claim':
      return afterCatchUp(at, state, () => move.claim());
    case 'surrender':
      return move.surrender(step.surrender);
    case 'setAside':
      return move.setAside();
    case 'discard':
      return move.discard();
    case 'clear':
      return move.clear(step.clear);
    case undefined:
      throw unknown('an unknown step of a move');
  }
}

function afterCatchUp(at: ApplyPosition, state: Executor, acquire: () => Effects): Effects {
  const caughtUp = catchUpGroup(at, state);
  const effects = acquire();
  return { ...effects, unreported: joinWrites(caughtUp, effects.unreported) };
}

class Move {
  readonly #database: DatabaseNumber;
  readonly #epoch: number;
  readonly #held: Ownership;
  readonly #at: ApplyPosition;
  readonly #state: Executor;

  constructor({ database, epoch }: wire.MoveStep, at: ApplyPosition, state: Executor) {
    this.#database = database;
    this.#epoch = epoch;
    this.#held = state.catalog.directory.ownershipOf(database);
    this.#at = at;
    this.#state = state;
  }

  /** Succeeds once, so only the first sender of an attempt takes the target for empty (Z-21). */
  leave(target: number): Effects {
    if (this.#held.state !== 'owned' || !this.#isNew) return over;
    return this.#become({ state: 'leaving', peer: target });
  }

  seal(): Effects {
    return this.#is('leaving') ? this.#become({ state: 'sealed', ...this.#seal }) : over;
  }

  /** The proposer must know that the target has aborted, if the database is sealed (Z-5). */
  stay(): Effects {
    if (!this.#is('leaving') && !this.#is('sealed')) return over;
    this.#state.expiries.searchAgain();
    return this.#become({ state: 'owned' });
  }

  depart(): Effects {
    return this.#is('sealed') ? this.#become({ state: 'departed' }) : over;
  }

  arrive(slot: Slot): Effects {
    const { catalog } = this.#state;
    if (this.#is('arriving')) return ended('done');
    if (!this.#isNew) return over;
    // After a replacement, the old copy of another database may still be in the slot.
    if (this.#held.state !== 'absent' || isFrozenSlot(catalog, slot)) return ended('limit');
    const other = catalog.slots.ownerOf(slot);
    if (catalog.isLive(other) && catalog.directory.serves(other)) return ended('limit');
    const assigned = catalog.assign(new Map([[this.#database, { slot, since: this.#at.index }]]));
    const isUnreplaced =
      slot === firstSlotOf(this.#database) &&
      catalog.slots.results.of(this.#database).space === this.#database;
    const space = isUnreplaced ? noWrites : this.#takeNewSpace();
    return this.#become({ ...neverHeld, state: 'arriving' }, joinWrites(assigned, space));
  }

  copy({ number, records, position }: wire.CopiedRecords): Effects {
    const { batches, digest } = this.#held;
    if (!this.#is('arriving') || number > batches + 1) return over;
    if (number <= batches) return ended('done');
    const given = fromStoredRecords(records);
    const { catalog, find, version } = this.#state;
    const placed =
      version.current >= oldVersions.checkedIds
        ? placeBlobs(catalog.slots.of(this.#database), given, find)
        : { records: given, hasAliases: false };
    if (placed === undefined) return over;
    const { space } = catalog.slots.results.of(this.#database);
    const local =
      space === this.#database ? placed.records : recordsInSpace(placed.records, { to: space });
    const writes = adopt(this.#database, local, this.#at, this.#state);
    const scanned = position !== undefined &&
      version.current >= oldVersions.resumedMoves && {
        position: encodeMessage(wire.ScanPosition, position),
      };
    const received = { batches: number, digest: digestWrites(digest, given), ...scanned };
    const done = this.#become(received, writes);
    return placed.hasAliases ? ended('exists', done.unreported) : done;
  }

  activate(activation: wire.Activation): Effects {
    const { digest, sealedIndex, sealedMs, account } = activation;
    if (this.#is('owned')) return ended('done');
    if (!this.#is('arriving') || digest !== this.#held.digest) return over;
    if (this.#at.now < sealedMs) return ended('limit');
    this.#state.usage.adopt(this.#database, account, this.#at.index);
    this.#state.usage.markCommitted(this.#database, sealedMs, this.#state.version.current);
    const replacedAt = Math.min(activation.replacedAt, sealedIndex);
    const space = this.#changeSpace({ replacedAt, isComplete: activation.hasAllResults });
    return this.#own(sealedIndex, this.#state.catalog.slots.of(this.#database), space);
  }

  abort(): Effects {
    if (this.#is('owned')) return ended('exists');
    const { state, epoch } = this.#held;
    if (epoch > this.#epoch || isServed(this.#held) || state === 'sealed') return over;
    return this.#become({ state: state === 'arriving' ? 'stale' : state });
  }

  claim(): Effects {
    const { catalog } = this.#state;
    const { state } = this.#held;
    if (!this.#isNew) return over;
    if (state === 'arriving' || state === 'stale') return ended('limit');
    // Like a restore, it passes every versionstamp that the lost group can have given out.
    const { sealedIndex } = this.#seal;
    const { revision, spareSlot } = catalog.directory.locationOf(this.#database);
    const lastIndex = hasJumps(this.#state)
      ? floorAt({ now: this.#at.now + leadMsAt(revision) }, sealedIndex, this.#state)
      : Math.max(sealedIndex + lostEntriesMax, this.#at.now * 1024);
    if (state !== 'absent') return this.#own(lastIndex, catalog.slots.of(this.#database));
    return this.#own(lastIndex, asSlot(spareSlot), this.#takeNewSpace());
  }

  surrender(owner: number): Effects {
    if (!isServed(this.#held) && this.#held.state !== 'sealed') return over;
    if (this.#epoch < this.#held.epoch) return over;
    return this.#become({ state: 'departed', peer: owner, ...this.#seal, asideMs: this.#at.now });
  }

  setAside(): Effects {
    return this.#is('departed') ? this.#become({ asideMs: this.#at.now }) : over;
  }

  discard(): Effects {
    const isDropped = !this.#state.catalog.isLive(this.#database);
    const isUnwanted =
      this.#is('departed') || this.#is('arriving') || (isDropped && this.#is('sealed'));
    if (!isUnwanted) return over;
    this.#state.usage.remove(this.#database);
    return this.#become({ state: 'stale' });
  }

  clear({ records }: wire.CopiedRecords): Effects {
    if (!this.#is('stale')) return over;
    if (records.length > 0) {
      const deletions = fromStoredRecords(records);
      const inherited = this.#passOnResults([...deletions.keys()]);
      return ended(
        'done',
        joinWrites(inherited, adopt(this.#database, deletions, this.#at, this.#state)),
      );
    }
    return this.#become(
      { state: 'absent' },
      joinWrites(
        this.#state.catalog.assign(new Map([[this.#database, undefined]])),
        this.#changeSpace(undefined),
      ),
    );
  }

  get #isNew(): boolean {
    return this.#epoch > this.#held.epoch;
  }

  get #seal(): Pick<Ownership, 'sealedIndex' | 'sealedMs'> {
    const { index, now } = this.#state.stamped(this.#at, this.#database);
    return { sealedIndex: index, sealedMs: now };
  }

  #is(state: OwnershipState): boolean {
    return this.#held.state === state && this.#held.epoch === this.#epoch;
  }

  /** From this entry on, the database's versionstamps are above `lastIndex` (Z-6). */
  #own(lastIndex: number, slot: Slot, writes: Writes = noWrites): Effects {
    const { catalog, expiries } = this.#state;
    const since = this.#at.index;
    const lead = Math.max(0, lastIndex + 1 - since);
    const offset = Math.max(0, lead - catalog.slots.groupOffset);
    expiries.searchAgain();
    return this.#become(
      { state: 'owned', ownedEpoch: this.#epoch, asideMs: 0 },
      joinWrites(writes, catalog.assign(new Map([[this.#database, { slot, since, offset }]]))),
    );
  }

  /** The databases that have replaced this data must go on refusing its requests. */
  #passOnResults(deleted: readonly KeyText[]): Writes {
    const { catalog, findUncached } = this.#state;
    const spaces = catalog.slots.results;
    const { space } = spaces.of(this.#database);
    const prefix = resultsPrefix(space);
    const keys = deleted.filter((key) => key.startsWith(prefix));
    let writes = noWrites;
    for (const successor of keys.length === 0 ? [] : spaces.successorsOf(space)) {
      const ownership = catalog.directory.ownershipOf(successor);
      if (!isServed(ownership) && !isCompleteCopy(ownership)) continue;
      const results = keys.map((key) => [key, findUncached(key)] as const);
      const inherited = inheritResults(results, spaces.of(successor), findUncached);
      writes = joinWrites(writes, adopt(successor, inherited, this.#at, this.#state));
    }
    return writes;
  }

  /** The space of the database's number may have stayed in this group with replaced data. */
  #takeNewSpace(): Writes {
    return this.#changeSpace(this.#state.catalog.slots.results.findNew(this.#at.index));
  }

  #changeSpace(change: Partial<ResultSpace> | undefined): Writes {
    const { catalog, hasResultSpaces } = this.#state;
    return hasResultSpaces ? catalog.changeResultSpace(this.#database, change) : noWrites;
  }

  #become(change: Partial<Ownership>, writes: Writes = noWrites): Effects {
    const { ownedEpoch = acquiredIn(this.#held), ...next } = {
      ...this.#held,
      ...change,
      epoch: this.#epoch,
    };
    invariant(next.epoch >= this.#held.epoch, 'an epoch never falls (Z-13)');
    invariant(
      !isServed(this.#held) || isServed(next) || isCompleteCopy(next),
      'no step deletes a copy that is served (Z-15)',
    );
    invariant(
      ownedEpoch === acquiredIn(this.#held) || next.state === 'owned',
      'a copy becomes newer only when its group acquires the database (Z-16)',
    );
    const ownership = hasHistories(this.#state.version.current) ? { ...next, ownedEpoch } : next;
    return ended(
      'done',
      joinWrites(writes, this.#state.catalog.directory.putOwnership(this.#database, ownership)),
    );
  }
}
