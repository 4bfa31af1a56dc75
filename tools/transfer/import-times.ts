/**
 * When the imports with `--expire` ran. An entry has no time of its write, so without this record, `--verify` could take
 * an expiry in an hour for the rest of a lifetime of seven days.
 */
import { kvMethods } from '../../api/methods.ts';
import { hexOf } from '../../base/byte-arrays.ts';
import type { Clock } from '../../base/clock.ts';
import { KvorumCallError } from '../../client/core/index.ts';
import type { Database } from './database.ts';

const id = 'times';
/** An import record has at most 1,024 bytes. The first import always stays. */
const importsMax = 12;

/** The database's versionstamps, in hex, and the Unix times, before and after an import. */
export type ImportTime = readonly [after: string, until: string, fromMs: number, untilMs: number];

type Import = {
  readonly expiries?: readonly object[];
  readonly isDryRun: boolean;
  readonly clock: Clock;
};

/** Runs `action`, and records its time if it succeeds. */
export async function recordImportTime<Result>(
  database: Database,
  { expiries = [], isDryRun, clock }: Import,
  action: () => Promise<Result>,
): Promise<Result> {
  if (isDryRun || expiries.length === 0) return await action();
  const { kv } = database;
  const readStamp = async (): Promise<string> =>
    hexOf((await kv.read([])).readAt.versionstamp ?? new Uint8Array());
  const [fromMs, after] = [clock.wall(), await readStamp()];
  const result = await action();
  const store = async (): Promise<void> => {
    const all = [...(await read(database)), [after, await readStamp(), fromMs, clock.wall()]];
    const record = Buffer.from(JSON.stringify(all.toSpliced(1, all.length - importsMax)));
    await kv.call(kvMethods.SetImportRecord, { id, record });
  };
  await store().catch(withoutRecord);
  return result;
}

/** The oldest comes first. */
export async function readImportTimes(database: Database): Promise<readonly ImportTime[]> {
  return await read(database).catch(withoutRecord);
}

async function read({ kv }: Database): Promise<readonly ImportTime[]> {
  const { record } = await kv.call(kvMethods.GetImportRecord, { id });
  const parse: (text: string) => readonly ImportTime[] = JSON.parse;
  return record.length === 0 ? [] : parse(Buffer.from(record).toString());
}

/** A narrow token may not use the import records. A verification then says what it lacks. */
function withoutRecord(error: unknown): readonly never[] {
  if (error instanceof KvorumCallError) return [];
  throw error;
}
