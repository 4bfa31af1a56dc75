/**
 * What an import remembers about the data that it wrote. Only the importing program reads the bytes.
 *
 *     "c" slot id  ->  the record in base64url
 */
import type { Slot } from '../../base/brand.ts';
import { databaseNotFound, refused } from './atomic.ts';
import type { Effects } from './effects.ts';
import type { Executor } from './executor.ts';
import type { SetImportRecordCommand } from './model/command.ts';
import { textOfWord, userDataPrefixBytes, type KeyText } from './model/keyspace.ts';
import type { RecordText } from './model/record.ts';
import type { ReadView } from './read/reader.ts';
import { prefixOf } from './records/kinds.ts';
import { readPage } from './scan/pager.ts';
import type { ApplyPosition } from './session/sessions.ts';

const idCharactersMax = 64;
const recordBytesMax = 1024;

/** Returns what is wrong with the id or the record, if anything. */
export function findImportRecordProblem(id: string, record?: Uint8Array): string | undefined {
  if (id.length > idCharactersMax || !/^\p{ASCII}+$/u.test(id))
    return `The id of an import record must have 1 to ${idCharactersMax} ASCII characters.`;
  return record !== undefined && record.length > recordBytesMax
    ? `The import record has ${record.length} bytes, but at most ${recordBytesMax} are allowed.`
    : undefined;
}

/** Returns true if `setImportRecord` could have stored it. */
export function isImportRecord(key: KeyText, stored: RecordText): boolean {
  const record = Buffer.from(stored, 'base64url');
  return (
    findImportRecordProblem(key.slice(userDataPrefixBytes), record) === undefined &&
    encode(record) === stored
  );
}

export function setImportRecord(
  { database, id, record }: SetImportRecordCommand,
  _: ApplyPosition,
  state: Executor,
): Effects {
  if (!state.catalog.isLive(database)) return databaseNotFound;
  const key = keyOf(state.catalog.slots.of(database), id);
  const stored = encode(record);
  // An import that has filled the database must still be able to update its record.
  const grows = (stored?.length ?? 0) > (state.find(key)?.length ?? 0);
  const full = grows ? state.findSizeRefusal(database) : undefined;
  if (full !== undefined) return refused(full);
  return { result: { kind: 'importRecordSet' }, writes: new Map([[key, stored]]) };
}

/** Returns no bytes if there is no record. */
export async function readImportRecord(
  view: ReadView,
  slot: Slot,
  id: string,
): Promise<Uint8Array> {
  const key = keyOf(slot, id);
  const request = { after: '', upTo: key, countMax: 1, bytesMax: Infinity };
  const { records } = await readPage(view, [key], request);
  return Buffer.from(records.get(key) ?? '', 'base64url');
}

function keyOf(slot: Slot, id: string): KeyText {
  return prefixOf('importRecord') + textOfWord(slot) + id;
}

function encode(record: Uint8Array): RecordText | undefined {
  return record.length === 0 ? undefined : Buffer.from(record).toString('base64url');
}
