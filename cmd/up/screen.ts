/** The texts that `up` prints. Pure. */
import { typedWord } from '../../base/typed-word.ts';
import { assertNever } from '../../base/invariant.ts';
import { describeNodesUp } from '../../base/pinned-messages.ts';
import { exitCodes } from '../exit-codes.ts';
import { defaultEndpoints } from '../common/global-options.ts';
import { describeRegionKeys, regionsOf } from './region-screen.ts';
import { recentMs } from './load-stats.ts';
import type { LoadSummary, WorstWaits } from './load-stats.ts';
import type { NodePlan, ProcessExit } from '../../tools/launcher/index.ts';
import type { SupervisorEvent } from './supervisor.ts';
import { describeBypass, endpointsOf, envPathIn, nodeToTry } from './variables.ts';
import type { Environment } from './variables.ts';

const keys = {
  faults: '[k]ill leader  [p]ause leader',
  others: '[l]oad  [s]tatus  [h]eal  [q]uit',
} as const;

export const noMajority = 'no majority is left, so nothing can be written';

/** The suggestions mean the same in cmd.exe, PowerShell, fish and POSIX shells. */
const tryCommands = [
  `npx kvorum kv set users/ada "{'name':'Ada'}"`,
  'npx kvorum kv get users/ada',
  'npx kvorum status',
];

function tryRegionCommands(envFlag: string): readonly string[] {
  return [
    `deno eval --unstable-kv ${envFlag} "const kv = await Deno.openKv(); for (const call of ['set', 'get', 'get']) { console.time(call); await kv[call](['a']); console.timeEnd(call); }"`,
    'npx kvorum bench',
    'npx kvorum cluster regions',
  ];
}

function tryGroupCommands({ region }: NodePlan): readonly string[] {
  return [
    region === undefined
      ? 'npx kvorum db move default --to g2'
      : `npx kvorum db create shop --region ${region}`,
    'npx kvorum group list',
  ];
}

/** Formats the banner for a cluster that has a leader. */
export function welcome(cluster: {
  /** From `findOwnCommand`. It replaces `npx kvorum`. */
  readonly command?: string;
  readonly plans: readonly NodePlan[];
  /** How many nodes respond. */
  readonly upCount: number;
  readonly leader: string;
  readonly directory: string;
  readonly tookMs: number;
  readonly hasKeys: boolean;
  /** Whether the leader can be partitioned. */
  readonly hasLinks: boolean;
  /** From `describeRegions`. */
  readonly regionLines?: readonly string[] | undefined;
  /** From `describeGroups`. */
  readonly groupLines?: readonly string[] | undefined;
  /** From `describeConsole`. */
  readonly consoleLine?: string | undefined;
  readonly environment?: Environment;
  /** Default: this one. */
  readonly platform?: string;
}): string {
  const { command = 'npx kvorum' } = cluster;
  const { plans, upCount, leader, directory, platform = process.platform } = cluster;
  const second = plans.find(({ group }) => group === 'g2');
  const endpoints = endpointsOf(plans);
  const isDefault = endpoints === defaultEndpoints;
  // The shells of Windows share no way to set a variable, so its commands get flags.
  const hasExport = platform !== 'win32';
  const endpointFlag = isDefault ? '' : ` --endpoint ${typedWord(endpoints, platform)}`;
  const flag = hasExport ? '' : endpointFlag;
  const suggest = (line: string): string =>
    `    ${line.replace(/^npx kvorum(.*)/, (_, rest: string) => command + rest + flag)}`;
  const envPath = hasExport ? envPathIn(directory) : envPathIn(directory).replaceAll('\\', '/');
  const envFlag = typedWord(`--env-file=${envPath}`, platform);
  const nodesUp = describeNodesUp(plans.length);
  const headline = upCount === plans.length ? `✔ ${nodesUp}` : `only ${upCount} of ${nodesUp}`;
  const regions = regionsOf(plans);
  const tried = nodeToTry(plans);
  const seconds = (cluster.tookMs / 1000).toFixed(1);
  return [
    `${headline} in ${seconds} s   leader ${leader}   data in ${directory}`,
    ...(cluster.regionLines ?? [`  gRPC  ${endpoints}`]),
    ...(cluster.groupLines ?? []),
    `  logs  ${second === undefined ? plans.map(({ logPath }) => logPath).join(' ') : `${directory}/n*/log`}`,
    `  app   ${command} connect DIRECTORY --db NAME${endpointFlag}`,
    `  env   give deno or node ${envFlag}`,
    ...describeBypass(cluster.environment ?? {}),
    `  try this in another terminal${tried?.region === undefined ? '' : `, as a program in ${tried.region}`}:`,
    // Deno's variables are not exported: in a shell, they would win over the .env that `connect` writes.
    ...(hasExport && !isDefault ? [`    export KVORUM_ENDPOINT=${endpoints}`] : []),
    ...(regions.length === 0 ? tryCommands : tryRegionCommands(envFlag)).map(suggest),
    ...(second === undefined ? [] : tryGroupCommands(second)).map(suggest),
    ...(cluster.consoleLine === undefined ? [] : [cluster.consoleLine]),
    cluster.hasKeys
      ? `  keys: ${keys.faults}  ${cluster.hasLinks ? '[c]ut leader off  ' : ''}${keys.others}`
      : `  stop it with ${platform === 'win32' ? '' : 'SIGTERM or '}Ctrl-C`,
    ...(cluster.hasKeys && second !== undefined
      ? ['        k, p, c and s act on g1; choose the next [g]roup']
      : []),
    ...(cluster.hasKeys ? describeRegionKeys(regions) : []),
  ].join('\n');
}

/** With `linkPath`, the line names the file that holds the link, and has no secret. */
export function describeConsole(
  { url, loginUrl }: { readonly url: string; readonly loginUrl: string },
  linkPath: string | undefined,
): string {
  const shown = linkPath === undefined ? loginUrl : `${url}   sign in with the link in ${linkPath}`;
  return `  console  ${shown}`;
}

export type LeaderFault = 'kill' | 'pause' | 'cut off';

/** Describes a fault injected into the leader, and its consequence. */
export function describeFault(injected: {
  readonly fault: LeaderFault;
  readonly name: string;
  /** True if enough others run to elect a new leader. */
  readonly hasQuorum: boolean;
}): string {
  const { name } = injected;
  const done = {
    kill: `killed ${name}, the leader`,
    pause: `paused ${name}, the leader`,
    'cut off': `cut ${name}, the leader, off from the other nodes`,
  }[injected.fault];
  const next = injected.hasQuorum
    ? 'the others elect a new one; press h to heal it'
    : `${noMajority}; press h to heal`;
  return `${done}; ${next}`;
}

/** Explains why the nodes reject `up`'s status requests, and what to do. */
export function describeRefusal({ hasToken }: { readonly hasToken: boolean }): string {
  return hasToken
    ? 'the nodes refuse the token of --token-file, or KVORUM_TOKEN_FILE: start kvorum up again with an admin token of theirs, or without one if they have none'
    : 'the nodes ask for an admin token: start kvorum up again with --token-file FILE, or KVORUM_TOKEN_FILE';
}

/** Formats the load's statistics. The most important come first, because a narrow terminal clips the line. */
export function describeLoad(summary: LoadSummary, leader: string | undefined): string {
  const { perSecond, errors, recent, sinceFault } = summary;
  const head = `load ${perSecond}/s  errors ${errors}  leader ${leader ?? '–'}`;
  const now = `${describeWaits(recent)} (last ${recentMs / 1000} s)`;
  if (sinceFault === undefined) return `${head}  worst wait: ${now}`;
  const { fault, worst } = sinceFault;
  return `${head}  worst wait: ${describeWaits(worst)} (${fault}); ${now}`;
}

function describeWaits({ write, read }: WorstWaits): string {
  return `write ${formatWait(write)}, read ${formatWait(read)}`;
}

function formatWait(waitedMs: number): string {
  return waitedMs < 999.5 ? `${Math.round(waitedMs)} ms` : `${(waitedMs / 1000).toFixed(1)} s`;
}

/** Describes a supervisor event; undefined if it needs no line. */
export function describeEvent(event: SupervisorEvent, lastLogLines: string): string | undefined {
  const { name, logPath } = event.node;
  switch (event.kind) {
    case 'started':
      return undefined;
    case 'died':
      return (
        `${name} ended (${describeExit(event.exit)}); it is started again in ${event.restartInMs / 1000} s. ` +
        // The log explains neither a signal nor a failed spawn.
        (event.exit.code !== null
          ? `Its last lines in ${logPath}:${lastLogLines}`
          : `Its log is ${logPath}`)
      );
    case 'gaveUp':
      return (
        `${name} can't run (${describeExit(event.exit)}) and is not started again. ${advise(event)} ` +
        `Its last lines in ${logPath}:${lastLogLines}`
      );
    case 'stopIsLate':
      return `warning: ${name} did not stop in time and is killed; no acknowledged write is lost by that`;
    default:
      return assertNever(event);
  }
}

function advise({ node, exit }: { readonly node: NodePlan; readonly exit: ProcessExit }): string {
  if (exit.code === exitCodes.corruption) {
    return (
      `Its data in ${node.directory} are damaged. The others go on without it as long as they are a majority: ` +
      'keep the directory as it is, look at its disk, and replace the node, or restore it from a copy made after its last stop.'
    );
  }
  return 'Correct what its log names, then heal it or start again.';
}

function describeExit({ code, signal, reason }: ProcessExit): string {
  if (signal !== null) return `signal ${signal}`;
  if (code !== null) return `exit code ${code}`;
  return `it could not be started${reason === undefined ? '' : `: ${reason}`}`;
}
