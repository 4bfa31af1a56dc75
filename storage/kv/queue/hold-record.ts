/**
 * The hold of a restored copy, which keeps the copy from running the original's jobs (N-11). A hold is a queue record,
 * so it is copied, moved and dropped with the messages. It needs cluster version 7. After `queuesPrefix`, its key has:
 *
 *     18   stamp [name ...] [,origin,stamp [name ...]]
 *
 * No message up to the stamp is delivered, and the schedules with these names skip their ticks. A name is base64url.
 * The origin is the name of the database that was copied. After it comes the hold that the origin had in the backup.
 */
import type { Slot } from '../../../base/brand.ts';
import type { FindRecord } from '../effects.ts';
import { queuesPrefix, queuesPrefixBytes, type KeyText } from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import type { ReadView } from '../read/reader.ts';
import { firstPageOf } from '../scan/range-scan.ts';
import { commitIndexOf } from './queue-keys.ts';
import { decodeNumber } from './queued-message.ts';

type HeldJobs = {
  /** The highest stamp of a restored message. The copy's own messages get higher stamps (Z-6). */
  readonly stamp: number;
  readonly schedules: readonly string[];
};

export type Hold = HeldJobs & {
  /** Its jobs are those that were not the origin's own either. */
  readonly origin?: HeldJobs & { readonly name: string };
};

/** Holds nothing back, but marks the database as a copy, so that newer data of the original arrives held. */
export const emptyHold: Hold = { stamp: 0, schedules: [] };

const holdType = '\u0012';

export function holdKey(slot: Slot): KeyText {
  return queuesPrefix(slot) + holdType;
}

/** `key` must be in the queue key space. */
export function isHoldKey(key: KeyText): boolean {
  return key.slice(queuesPrefixBytes) === holdType;
}

export function encodeHold({ origin, ...jobs }: Hold): RecordText {
  return [encodeJobs(jobs), ...(origin ? [encodeName(origin.name), encodeJobs(origin)] : [])].join(
    ',',
  );
}

function encodeJobs({ stamp, schedules }: HeldJobs): string {
  return [stamp, ...schedules.map((name) => encodeName(name))].join(' ');
}

function encodeName(name: string): string {
  return Buffer.from(name).toString('base64url');
}

/** Throws `CorruptionError` if the record is malformed. */
export function decodeHold(record: RecordText): Hold {
  const [jobs = '', name, older = ''] = record.split(',');
  if (name === undefined) return decodeJobs(jobs);
  return { ...decodeJobs(jobs), origin: { name: decodeName(name), ...decodeJobs(older) } };
}

function decodeJobs(text: string): HeldJobs {
  const [stamp = '', ...names] = text.split(' ');
  return { stamp: decodeNumber(stamp), schedules: names.map((name) => decodeName(name)) };
}

function decodeName(text: string): string {
  return Buffer.from(text, 'base64url').toString();
}

export function findHold(slot: Slot, find: FindRecord): Hold | undefined {
  const record = find(holdKey(slot));
  return record === undefined ? undefined : decodeHold(record);
}

export async function readHold(
  view: Pick<ReadView, 'scanStored'>,
  slot: Slot,
): Promise<Hold | undefined> {
  const start = holdKey(slot);
  const scan = view.scanStored({ start, end: `${start}\0` });
  const [found] = await firstPageOf(scan, { countMax: 1, bytesMax: Infinity });
  return found && decodeHold(found.record);
}

/** Takes the key of a message. */
export function isHeldBack(key: KeyText, hold: Hold | undefined): boolean {
  return hold !== undefined && commitIndexOf(key) <= hold.stamp;
}
