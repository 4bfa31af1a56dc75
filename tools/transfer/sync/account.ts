/** What the last pass has left in the database, and how it read its source. Import records store that, outside the user's keys. */
import { kvMethods } from '../../../api/methods.ts';
import type { Database } from '../database.ts';
import type { SeenStamps } from './renewals.ts';
import type { Tally } from './tally.ts';

/** The options that say how a source is read, by name and as the user typed them. */
export type Settings = Readonly<Record<string, string | boolean | readonly string[]>>;

/** Release 0.6.0 stored no `settings` or `seen`. */
export type Account = Tally & {
  readonly source: string;
  /** Identifies the rewrites that every entry has had. Empty while a pass applies other rewrites. */
  readonly flags: string;
  readonly settings?: Settings;
  /** Why the next pass is refused without --discard-changes. Stored accounts have this field name. */
  readonly doubt?: string | undefined;
  /** No entry that a pass has seen or written is newer than this. */
  readonly index: number;
  /** See `TargetMessages.digest`. Absent with a prefix, and while a pass cancels messages. */
  readonly messages?: string | undefined;
  readonly seen?: SeenStamps | undefined;
};

/** As JSON. Every commit of a pass carries the settings. */
export const settingsBytesMax = 8192;

/** The cluster's limit. An account goes on in the next record if a record is full. */
const recordBytes = 1024;
const recordsMax = 64;

/** Returns the form in which an account names a source. */
export function sourceOf(name: string): string {
  return name.slice(-200);
}

export async function readAccount(kv: Database['kv'], id: string): Promise<Account | undefined> {
  const records: Uint8Array[] = [];
  while ((records.at(-1)?.length ?? recordBytes) === recordBytes && records.length < recordsMax) {
    const { record } = await kv.call(kvMethods.GetImportRecord, { id: idOf(id, records.length) });
    records.push(record);
  }
  const text = Buffer.concat(records).toString();
  if (text === '') return undefined;
  try {
    const parse: (text: string) => Omit<Account, 'sum'> & { readonly sum: string } = JSON.parse;
    const stored = parse(text);
    return { ...stored, sum: BigInt(stored.sum) };
  } catch {
    // An error here would leave no way to start over.
    const refusalReason = 'the record of the last pass is damaged';
    return { source: '', flags: '', count: 0, sum: 0n, index: Infinity, doubt: refusalReason };
  }
}

/** Not atomic, so the marker must have the account until this resolves. */
export async function writeAccount(
  kv: Database['kv'],
  id: string,
  account: Account,
): Promise<void> {
  const bytes = Buffer.from(JSON.stringify({ ...account, sum: String(account.sum) }));
  const parts = Array.from({ length: Math.floor(bytes.length / recordBytes) + 1 }, (_, at) => ({
    id: idOf(id, at),
    record: bytes.subarray(at * recordBytes, (at + 1) * recordBytes),
  }));
  await Promise.all(parts.map(async (part) => await kv.call(kvMethods.SetImportRecord, part)));
}

function idOf(id: string, number: number): string {
  return number === 0 ? id : `${id}.${number}`;
}
