/**
 * What one group has of a database that has moved, or is moving. Only this decides who serves it (Z-1).
 *
 *     source    owned --> leaving --> sealed --> departed --> stale --> absent
 *                 ^----------+----------+
 *     target    absent --> arriving --> owned
 *                             +-------> stale
 *
 * The record is `state epoch peer batches digest index timeMs`.
 */
import { CorruptionError } from '../../errors.ts';
import type { RecordText } from '../model/record.ts';

const states = ['owned', 'leaving', 'sealed', 'departed', 'arriving', 'stale', 'absent'] as const;

export type HoldingState = (typeof states)[number];

export type Holding = {
  readonly state: HoldingState;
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
};

export const neverHeld: Holding = {
  state: 'absent',
  epoch: 0,
  peer: 0,
  batches: 0,
  digest: '0',
  sealedIndex: 0,
  sealedMs: 0,
};

export const heldFromCreation: Holding = { ...neverHeld, state: 'owned' };

export function isServed({ state }: Holding): boolean {
  return state === 'owned' || state === 'leaving';
}

/** Returns true if the group may have records of the database that only the steps of a move may change. */
export function isFrozen(holding: Holding): boolean {
  return !isServed(holding) && holding.state !== 'absent';
}

export function encodeHolding(holding: Holding): RecordText {
  const { state, epoch, peer, batches, digest, sealedIndex, sealedMs } = holding;
  return [state, epoch, peer, batches, digest, sealedIndex, sealedMs].join(' ');
}

/** Throws `CorruptionError` if the record is malformed. */
export function decodeHolding(record: RecordText): Holding {
  const fields = record.split(' ');
  const state = states.find((known) => known === fields[0]);
  if (state === undefined || !/^\w+(?: \d+){3} [\da-f]+(?: \d+){2}$/.test(record))
    throw new CorruptionError('the stored state of a move is malformed');
  const [, epoch = 0, peer = 0, batches = 0, , sealedIndex = 0, sealedMs = 0] = fields.map(Number);
  return { state, epoch, peer, batches, digest: fields[4] ?? '', sealedIndex, sealedMs };
}
