/** The options of `sim`, in their own file so that other commands do not load the simulator. */
import { Option, type Command } from 'commander';

export type RawSimOptions = {
  readonly seed: string;
  readonly seconds: string;
  readonly faults: string;
  readonly skip?: string;
  readonly regions?: boolean;
  readonly groups?: boolean;
  readonly transfers?: boolean;
  readonly trace?: boolean;
  readonly shrink?: boolean;
};

export function declareSim(command: Command): Command {
  return command
    .description('run a deterministic cluster simulation with faults, and check its invariants')
    .option('--seed <n>', 'seed that determines the whole run', '1')
    .option('--seconds <n>', 'simulated seconds during which faults are injected', '15')
    .option(
      '--faults <kinds>',
      'faults to inject: all, none, a list (crash,drop) or exclusions (-crash,-drop)',
      'all',
    )
    .option('--skip <numbers>', 'numbers of the faults to skip, such as 3,7-12')
    .option('--regions', 'spread the cluster over regions, with read leases and read replicas')
    .addOption(
      new Option('--groups', 'move databases between several Raft groups').conflicts('regions'),
    )
    .addOption(
      new Option('--transfers', 'let a node join for hours, with interruptions').conflicts([
        'regions',
        'groups',
      ]),
    )
    .option('--trace', 'print every event')
    .option('--shrink', 'search for a smaller run that fails in the same way');
}
