/** Declares `kvorum init` and `kvorum cert`. Their actions and the X.509 library load only when one of them runs. */
import { Command, Option } from 'commander';
import type { Clock } from '../../base/clock.ts';
import type { RandomBytes } from '../access-token.ts';
import type { CommandIo } from '../common/command-io.ts';
import { requireTextOutput } from '../common/global-options.ts';
import type { RawGlobalOptions } from '../common/global-options.ts';
import { parseInteger } from '../input/number.ts';
import { valueOf, valuesOf } from '../input/parsed.ts';
import { expandHome } from '../input/path.ts';
import { serverCommand } from '../server/command.ts';
import type * as Setup from './setup.ts';

type Deps = { readonly io: CommandIo; readonly clock: Clock; readonly randomBytes: RandomBytes };

type RawOptions = RawGlobalOptions & {
  readonly dir: string;
  readonly san?: readonly string[];
  readonly days?: string;
  readonly groups?: string;
  readonly group?: string;
};

/** Within the longest validity that Apple systems accept from a private CA, including the day of backdating. */
const defaultDays = 820;
const daysMax = 3650;

const initHelp = `
Writes a cluster secret, admin and metrics tokens, a CA, and a directory per host with its configuration and certificate.
It does not contact the hosts or overwrite secrets. Nodes are named n1, n2, ... unless given as NAME=HOST.
The script install.sh logs in as root, or as USER, who needs sudo without a password.

Examples:
  kvorum init node1.example node2.example node3.example --san kv.example
  kvorum init a=10.0.0.1 b=10.0.0.2 c=10.0.0.3 --dir production
  kvorum init ubuntu@node1.example ubuntu@node2.example ubuntu@node3.example
  kvorum init --refresh
  kvorum init --add node4.example
  kvorum init --add --group g2 node5.example node6.example node7.example`;

const certHelp = `
These commands update the directory that kvorum init wrote; its install.sh --certificates copies the results to the nodes.
To rotate the CA without downtime: run new-ca, distribute ca.pem to clients, run renew, copy the certificates,
run drop-old-ca, and distribute ca.pem again.

Examples:
  kvorum cert renew
  kvorum cert renew --san kv.example,10.0.0.100 --days 90`;

export function setupCommands(deps: Deps): readonly Command[] {
  const init = withCertificateOptions(
    directoryCommand(
      'init',
      'generate the secrets, certificates and configuration for a production cluster',
    ),
  )
    .argument(
      '[hosts...]',
      'names or IP addresses at which peers and clients reach the nodes: [NAME=][USER@]HOST',
    )
    .option('--add', 'add the hosts to the existing cluster in --dir')
    .addOption(
      new Option(
        '--refresh',
        "rewrite install.sh, env.sh and an unedited unit in --dir; USER@HOST changes a host's user",
      ).conflicts(['add', 'days']),
    )
    .option(
      '--groups <count>',
      'split the hosts, in order, into this many Raft groups (default: 1)',
    )
    .option('--group <name>', 'with --add: the group that the hosts join, or form if it is new')
    .addHelpText('after', initHelp)
    .action(
      async (
        _: unknown,
        options: { readonly add?: true; readonly refresh?: true },
        command: Command,
      ) => {
        const change = options.add === true ? 'addHosts' : 'initCluster';
        await run(options.refresh === true ? 'refreshScripts' : change, command, deps);
      },
    );
  const cert = new Command('cert')
    .description('renew the certificates that init generated, or rotate their CA')
    .addHelpText('after', certHelp);
  for (const [command, step] of [
    [
      withCertificateOptions(
        directoryCommand('renew', 'issue a new key and certificate for every node'),
      ),
      'renewCertificates',
    ],
    [
      directoryCommand(
        'new-ca',
        'create a new CA for future certificates; ca.pem keeps the old one too',
      ),
      'addCa',
    ],
    [directoryCommand('drop-old-ca', 'remove the old CA from ca.pem'), 'dropOldCa'],
  ] as const) {
    cert.addCommand(command.action(async () => await run(step, command, deps)));
  }
  return [serverCommand(deps), init, cert];
}

function directoryCommand(name: string, description: string): Command {
  return new Command(name)
    .description(description)
    .option('--dir <dir>', "directory of the cluster's files", 'kvorum-cluster');
}

function withCertificateOptions(command: Command): Command {
  return command
    .option(
      '--san <names>',
      'extra names for every certificate, such as that of a load balancer: name[,…]',
      (value: string, earlier: readonly string[] | undefined) => [...(earlier ?? []), value],
    )
    .option(
      '--days <count>',
      `days for which the certificates are valid (default: ${defaultDays})`,
    );
}

async function run(
  step: keyof typeof Setup,
  command: Command,
  { io, clock, randomBytes }: Deps,
): Promise<void> {
  const raw = command.optsWithGlobals<RawOptions>();
  requireTextOutput(command);
  const { san, group, quiet } = raw;
  const { dir, days } = valuesOf({
    dir: raw.dir.trim() === '' ? { problem: 'must not be empty' } : { value: expandHome(raw.dir) },
    days: parseInteger(raw.days ?? String(defaultDays), { min: 1, max: daysMax }),
  });
  const groups =
    raw.groups === undefined
      ? undefined
      : valueOf('--groups', parseInteger(raw.groups, { min: 1 }));
  const setup = await import('./setup.ts');
  const hosts = command.args;
  const nowMs = clock.wall();
  const request = { dir, hosts, san, groups, group, days, nowMs, input: io, randomBytes };
  const nextSteps = await setup[step](request);
  if (quiet !== true) await io.writeOut(nextSteps);
}
