/** Writes a run's output, most important first, so that a write error loses the least. */
import { createWriteStream, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { pathToFileURL } from 'node:url';
import type { Calls } from './record.ts';
import { renderReport } from './report/report.ts';
import type { ChaosResult } from './run.ts';
import { describeVerdict } from './verdict.ts';

const callsPerBatch = 1000;

/** Prints the verdict and the report's URL through `say`. Rejects at the first file that cannot be written. */
export async function writeArtifacts(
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

/** Yields one line per call, in batches, because all lines may exceed the maximum string length. */
function* linesOf(calls: Calls): Generator<string, void, undefined> {
  let batch: string[] = [];
  for (const call of calls) {
    batch.push(`${JSON.stringify(call)}\n`);
    if (batch.length < callsPerBatch) continue;
    yield batch.join('');
    batch = [];
  }
  yield batch.join('');
}
