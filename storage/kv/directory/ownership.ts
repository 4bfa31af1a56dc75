/**
 * What one group has of a database that has moved, or is moving. Only this decides who serves it (Z-1).
 *
 *     source    owned --> leaving --> sealed --> departed --> stale --> absent
 *                 ^----------+----------+
 *     target    absent --> arriving --> owned
 *                             +-------> stale
 *
 * The record is `state epoch peer batches digest index timeMs`, and from cluster version 4 also `ownedEpoch asideMs`.
 * From version 5, the record of an arriving database may end with `position`.
 */
import { CorruptionError } from '../../errors.ts';
import type { RecordText } from '../model/record.ts';

const states = ['owned', 'leaving', 'sealed', 'departed', 'arriving', 'stale', 'absent'] as const;

export type OwnershipState = (typeof states)[number];

export type Ownership = {
  readonly state: OwnershipState;
  /** The last attempt at a move in which this group took part. */
  readonly epoch: number;
  /** The group to which the database goes, or went. */
  readonly peer: number;
  /** The batches that have arrived, and their digest. */
  readonly batches: number;
  readonly digest: string;
  /** The index in the seal's versionstamp, and its log time. */
  readonly sealedIndex: number;
  readonly sealedMs: number;
  /** See `acquiredIn`. */
  readonly ownedEpoch?: number;
  /** If not 0, the log time at which the departed copy was set aside: it may have writes that the owner lacks (Z-16). */
  readonly asideMs: number;
  /** While the database arrives: the sender's last `ScanPosition`, in base64url (Z-21). */
  readonly position?: string | undefined;
};

export const neverHeld: Ownership = {
  state: 'absent',
  epoch: 0,
  peer: 0,
  batches: 0,
  digest: '0',
  sealedIndex: 0,
  sealedMs: 0,
  asideMs: 0,
};

export const heldFromCreation: Ownership = { ...neverHeld, state: 'owned' };

export function isServed({ state }: Ownership): boolean {
  return state === 'owned' || state === 'leaving';
}

/** Returns true if the group may have records of the database that only the steps of a move may change. */
export function isFrozen(ownership: Ownership): boolean {
  return !isServed(ownership) && ownership.state !== 'absent';
}

/** Returns true if the group has the whole database, but does not serve it. */
export function isCompleteCopy({ state }: Ownership): boolean {
  return state === 'sealed' || state === 'departed';
}

/** Returns the epoch in which the group got its data, at the latest. Of two copies, the newer has the higher epoch. */
export function acquiredIn({ ownedEpoch, state, epoch }: Ownership): number {
  return ownedEpoch ?? (state === 'owned' ? epoch : Math.max(0, epoch - 1));
}

export function encodeOwnership(ownership: Ownership): RecordText {
  const { state, epoch, peer, batches, digest, sealedIndex, sealedMs, ownedEpoch } = ownership;
  const history = ownedEpoch === undefined ? [] : [ownedEpoch, ownership.asideMs];
  const fields = [state, epoch, peer, batches, digest, sealedIndex, sealedMs, ...history];
  if (state === 'arriving' && ownership.position) fields.push(ownership.position);
  return fields.join(' ');
}

const recordPattern = /^\w+(?: \d+){3} [\da-f]+ \d+ \d+(?: \d+ \d+(?: [\w-]+)?)?$/;

/** Throws `CorruptionError` if the record is malformed. */
export function decodeOwnership(record: RecordText): Ownership {
  const fields = record.split(' ');
  const state = states.find((known) => known === fields[0]);
  if (state === undefined || !recordPattern.test(record))
    throw new CorruptionError('the stored state of a move is malformed');
  const [, epoch = 0, peer = 0, batches = 0, , sealedIndex = 0, sealedMs = 0] = fields.map(Number);
  const [ownedEpoch, asideMs = 0] = fields.slice(7).map(Number);
  const history = { asideMs, ...(ownedEpoch !== undefined && { ownedEpoch }) };
  return {
    state,
    epoch,
    peer,
    batches,
    digest: fields[4] ?? '',
    sealedIndex,
    sealedMs,
    ...history,
    ...(fields[9] !== undefined && { position: fields[9] }),
  };
}
