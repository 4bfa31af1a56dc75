/**
 * What a run leaves in its directory, the most important first: the verdict, the histories, the page, then all that happened. So whatever
 * can't be written costs nothing that is worth more.
 */
import { createWriteStream, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { pathToFileURL } from 'node:url';
import type { Calls } from './record.ts';
import { renderReport } from './report/index.ts';
import type { ChaosResult } from './run.ts';
import { describeVerdict } from './verdict.ts';

const callsPerPiece = 1000;

/** `say` is given the verdict, then the address of the page. Rejects if a file cannot be written; what comes before it is there. */
export async function leaveEvidence(
  { record, histories }: ChaosResult,
  { directory, say }: { readonly directory: string; readonly say: (text: string) => Promise<void> },
): Promise<void> {
  await say(describeVerdict(record));
  mkdirSync(join(directory, 'history'));
  for (const { space, history } of histories) {
    writeFileSync(join(directory, 'history', `${space}.jsonl.gz`), history);
  }
  const page = join(directory, 'report.html');
  writeFileSync(page, renderReport(record));
  await say(`  ${pathToFileURL(page).href}`);
  const { calls, ...others } = record;
  writeFileSync(join(directory, 'record.json'), JSON.stringify(others));
  await pipeline(Readable.from(linesOf(calls)), createWriteStream(join(directory, 'calls.jsonl')));
}

/** A call in each line, in pieces: all of them may be more than a text can hold. */
function* linesOf(calls: Calls): Generator<string, void, undefined> {
  let piece: string[] = [];
  for (const call of calls) {
    piece.push(`${JSON.stringify(call)}\n`);
    if (piece.length < callsPerPiece) continue;
    yield piece.join('');
    piece = [];
  }
  yield piece.join('');
}
