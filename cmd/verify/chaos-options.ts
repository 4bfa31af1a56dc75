/** The options of `chaos`, in their own file so that other commands do not load the chaos harness. */
import type { Command } from 'commander';

export type RawChaosOptions = {
  readonly minutes?: string;
  readonly nodes?: string;
  readonly regions?: boolean;
  readonly groups?: string | true;
  readonly databases?: string;
  readonly seed?: string;
  readonly faults: string;
  readonly clients: string;
  readonly bulkMib?: string;
  readonly backup?: boolean;
  readonly dir?: string;
  readonly basePort: string;
};

export function declareChaos(command: Command): Command {
  return command
    .description('start a temporary cluster, inject faults under load, and check the results')
    .option(
      '--minutes <n>',
      'how long to run, such as 0.5 or 60 (default: 3, plus up to 6 until every kind of fault was injected)',
    )
    .option('--nodes <n>', 'number of voters, 3 to 7 (default: 3, or 5 with --regions)')
    .option(
      '--regions',
      'spread the nodes over three distant regions with read leases, and add a read replica',
    )
    .option(
      '--groups [n]',
      'run 2 to 5 groups of --nodes voters, and move databases between them (without a number: 2)',
    )
    .option(
      '--databases <n>',
      'with --groups: number of databases that move, each with its own clients (default: 2)',
    )
    .option('--seed <n>', 'seed for the order of faults (default: random)')
    .option(
      '--faults <kinds>',
      'faults to inject: all, network, moves, none, a list (kill,partition) or exclusions (-kill,-partition)',
      'all',
    )
    .option(
      '--clients <n>',
      'number of clients that read and write a small set of keys; other workloads have their own',
      '8',
    )
    .option(
      '--bulk-mib <n>',
      'size of the bulk data that is overwritten and listed, in MiB (default: 4, or 1 with --groups)',
    )
    .option('--backup', 'run continuous backup too, and check restores at 100 random versionstamps')
    .option(
      '--dir <directory>',
      'new directory for the report and logs (default: ./kvorum-chaos-<seed>)',
    )
    .option('--base-port <port>', 'first port to use', '21000');
}
