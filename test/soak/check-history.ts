/** Checks a history that a test, the crash loop or a chaos run has saved. Fails if it is not linearizable, or undecided. */
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { Command } from 'commander';
import { checkHistory } from '../../verify/sim/linearizability/checker.ts';
import { decodeHistory } from '../../verify/sim/linearizability/history-codec.ts';
import { reportVerdict } from '../../verify/sim/linearizability/report.ts';
import { fail, print } from '../../scripts/lib/report.ts';

export const command = new Command()
  .argument('<file>', 'the history, gzipped if its name ends in .gz')
  .action((path: string) => {
    const bytes = readFileSync(path);
    const history = decodeHistory((path.endsWith('.gz') ? gunzipSync(bytes) : bytes).toString());
    const verdict = checkHistory(history);
    const text = `${history.length} operations: ${reportVerdict(verdict, history).trimEnd()}`;
    if (verdict.kind === 'linearizable') print(text);
    else fail(text);
  });
