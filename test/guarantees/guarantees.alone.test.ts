/** The guarantees of docs/guide/guarantees.md, for each client, route and event. CI runs one round. */
import { afterAll, beforeAll, expect, onTestFailed, test } from 'vitest';
import { share, shareOf } from '../support/share.ts';
import { MatrixCluster } from './cluster.ts';
import { rounds } from './matrix.ts';
import { runRound, type Finding } from './round.ts';

let cluster: MatrixCluster;
beforeAll(async () => {
  cluster = await MatrixCluster.start();
});
afterAll(() => cluster.close());

/** One line for each kind of exception that occurred, with its cells. */
function summarize(findings: readonly Finding[]): string {
  const cells = new Map<string, Set<string>>();
  for (const { guarantee, kind, cell } of findings) {
    const what = `a ${guarantee} ${kind}`;
    cells.set(what, (cells.get(what) ?? new Set<string>()).add(cell));
  }
  return [...cells].map(([what, names]) => `  ${what}: ${[...names].join(' ')}\n`).join('');
}

test.each(share === undefined ? rounds : shareOf(rounds, 1))(
  'every guarantee holds in the round $name',
  async (round) => {
    onTestFailed(() => void process.stderr.write(`${cluster.logs()}\n`));
    const findings = await runRound(cluster, round);
    const excused = findings.filter(({ isExcused }) => isExcused);
    process.stdout.write(`Exceptions in the round "${round.name}":\n${summarize(excused)}`);
    const breaches = findings
      .filter(({ isExcused }) => !isExcused)
      .map(({ cell, guarantee, kind, detail }) => `${cell}: a ${guarantee} ${kind} (${detail})`);
    expect([...new Set(breaches)]).toEqual([]);
  },
  600_000,
);
