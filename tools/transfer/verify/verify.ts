/**
 * Compares a source with the database, and writes nothing. This folder uses nothing of sync/, so that a fault of a pass
 * cannot hide itself. What would grow with the data is in a temporary SQLite file.
 */
import type { DatabaseSync } from 'node:sqlite';
import type { Clock } from '../../../base/clock.ts';
import { briefReasonOf } from '../../../base/errors.ts';
import { listEntries, type Database } from '../database.ts';
import { TransferError } from '../errors.ts';
import { StampedKeys } from '../import/stamped-keys.ts';
import { isDefinition } from '../item.ts';
import type { Entry, Notes, Pages, Source, SourcePages } from '../item.ts';
import { Blobs } from './blobs.ts';
import { Definitions } from './definitions.ts';
import { compareEntries, findCuts } from './entries.ts';
import { Expiries, type ExpiryOptions, type RuleCount } from './expiries.ts';
import { Findings } from './findings.ts';
import { readImportTimes } from '../import-times.ts';
import { Messages } from './messages.ts';
import { sortEntries } from './sorted.ts';

export type VerifyOptions = ExpiryOptions & {
  readonly prefix: Uint8Array;
  readonly mappedPrefixes: readonly Uint8Array[];
  readonly notes: Notes;
  readonly clock: Clock;
  readonly onProgress: (phase: 'sorting' | 'comparing', counts: Counts) => void;
};

/** Of the source. A blob counts as one entry. */
type Counts = { readonly entries: number; readonly messages: number };

export type Verdict = Counts & {
  /** Empty if all that was compared is equal. */
  readonly differences: readonly string[];
  readonly notCompared: readonly string[];
  /** For each rule of expiry. */
  readonly rules: readonly RuleCount[];
};

/** Rejects with `TransferError`, or with an error of the cluster. */
export async function verifyItems(
  source: Source,
  database: Database,
  options: VerifyOptions,
): Promise<Verdict> {
  const sqlite = await import('node:sqlite');
  // SQLite deletes a file without a name even if the command is killed.
  using scratch = new sqlite.DatabaseSync('');
  try {
    scratch.exec('pragma journal_mode = off; pragma cache_size = -16384; begin');
    return await compare(source, database, scratch, options);
  } catch (error) {
    if (!(error instanceof Error && 'code' in error && error.code === 'ERR_SQLITE_ERROR'))
      throw error;
    throw new TransferError(
      'INVALID_TARGET',
      `it can't be compared in a temporary file: ${briefReasonOf(error)}; set TMPDIR to another directory`,
    );
  }
}

async function compare(
  source: Source,
  database: Database,
  scratch: DatabaseSync,
  options: VerifyOptions,
): Promise<Verdict> {
  const { prefix, mappedPrefixes, notes, clock, onProgress } = options;
  const findings = new Findings();
  const { notCompared } = findings;
  const [blobs, messages] = [new Blobs(scratch), new Messages(scratch)];
  const definitions = await Definitions.open(database, prefix, findings);
  const imports = options.expiries.length > 0 ? await readImportTimes(database) : [];
  const expiries = new Expiries(options, imports, findings);

  // A mapped key may move past other strings, such as "007".
  const isSorted = source.readSorted !== undefined && mappedPrefixes.length === 0;
  const keys = new StampedKeys({ mappedPrefixes, keepsVersionstamps: true });
  const isRemote = source.cost !== undefined;
  const cuts = isRemote ? await findCuts(listEntries(database, prefix)) : [];
  const given =
    source.readSorted?.(
      cuts.map(({ lastKey, count }) => ({ lastKey: keys.unmap(lastKey), count })),
    ) ?? source.read();
  const readEntries = async function* (): Pages<Entry> {
    const items = takeDefinitions(given, definitions);
    let count = 0;
    for await (const page of mappedPrefixes.length > 0 ? keys.map(items, notes) : items) {
      const entries: Entry[] = [];
      for (const item of page) {
        if (item.kind === 'message') messages.add(item);
        else if (definitions.admits(item)) entries.push(item);
      }
      count += entries.length;
      if (!isSorted) onProgress('sorting', { entries: count, messages: messages.count });
      yield entries;
    }
  };
  const onRepeat = (): void =>
    void notCompared.add('the earlier values of the keys that the source has more than once');
  const wanted = blobs.take(readEntries());
  const entries = await compareEntries(
    isSorted ? wanted : sortEntries(wanted, scratch, onRepeat),
    blobs.take(listEntries(database, prefix), database),
    {
      expiries,
      findings,
      now: () => clock.wall(),
      onProgress: (count) => onProgress('comparing', { entries: count, messages: messages.count }),
    },
  );
  blobs.compare(clock.wall(), findings);
  await definitions.compare();
  // Whatever the source says about its queues, a message that only one side has is a difference.
  if (prefix.length === 0) await messages.compare(database, clock.wall(), findings);
  else notCompared.add('the keys outside --prefix, queued messages and schedules');

  if (source.hasNoExpiries === true)
    notCompared.add("the source's own expiries, because the source cannot list them");
  if (source.hasNoQueues === true && messages.count === 0 && prefix.length === 0) {
    if (findings.has('extraMessages'))
      notes.add('this source cannot have queued messages; --prefix compares only entries');
    else notCompared.add("the source's queued messages, because the source cannot list any");
  }
  if (notes.isPartial === true) notCompared.add('the entries that this partial source leaves out');
  return {
    entries,
    messages: messages.count,
    differences: findings.describe(),
    notCompared: [...notCompared],
    rules: expiries.counts,
  };
}

async function* takeDefinitions(pages: SourcePages, definitions: Definitions): Pages {
  for await (const page of pages) {
    for (const item of page) if (isDefinition(item)) definitions.add(item);
    yield page.filter((item) => item.kind === 'entry' || item.kind === 'message');
  }
}
