/** `kvorum chaos --groups` with only the faults that are aimed at a phase of a move. Every phase must be hit. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Command } from 'commander';
import { SystemClock } from '../../base/system.ts';
import { describeUsedPorts } from '../../cmd/up/used-ports.ts';
import { fail, print, progress } from '../../scripts/lib/report.ts';
import { duration, integer, randomSeed } from '../../scripts/lib/runner.ts';
import {
  parseFaultKinds,
  portsOfRun,
  runChaos,
  verdictOf,
  writeArtifacts,
} from '../../verify/chaos/index.ts';

type Options = Readonly<
  Record<'duration' | 'seed' | 'groups' | 'nodes' | 'databases' | 'basePort', number>
>;

export const command = new Command()
  .option('--duration <time>', 'how long to inject faults', duration, 120_000)
  .option('--seed <n>', 'random seed', integer(0), randomSeed())
  .option('--groups <n>', 'Raft groups', integer(2, 5), 3)
  .option('--nodes <n>', 'nodes in each group', integer(1, 5), 3)
  .option('--databases <n>', 'databases, each with its own clients', integer(1, 20), 3)
  .option('--base-port <port>', 'first port of the first node', integer(1024, 65_000), 9512)
  .action(async (options: Options) => {
    const { seed, groups, nodes, databases } = options;
    const used = await describeUsedPorts(portsOfRun(options));
    if (used !== undefined) throw new Error(used);
    const directory = mkdtempSync(join(tmpdir(), 'kvorum-groups-'));
    print(`seed ${seed}; a failure leaves logs, data and histories in ${directory}`);
    const kinds = parseFaultKinds('moves', { hasGroups: true });
    const result = await runChaos(
      {
        ...options,
        kinds,
        durationMs: options.duration,
        awaitsEveryKind: true,
        clients: 2,
        bulkMiB: 1,
        directory: join(directory, 'nodes'),
        version: 'from source',
        command: `npm run soak -- groups --seed ${seed} --groups ${groups} --nodes ${nodes} --databases ${databases}`,
        signal: new AbortController().signal,
      },
      { clock: new SystemClock(), report: progress },
    );
    await writeArtifacts(result, { directory, say: (text) => Promise.resolve(print(text)) });
    const { checks, faults } = result.record;
    const missed = kinds.filter((kind) => !faults.some((fault) => fault.kind === kind));
    const { passed, text } = verdictOf(checks);
    if (!passed) fail(text);
    else if (missed.length > 0) fail(`the run had no time for ${missed.join(', ')}`);
    else rmSync(directory, { recursive: true });
  });
