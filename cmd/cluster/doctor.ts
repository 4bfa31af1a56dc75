/** The `doctor` command: prints what is wrong with a cluster, the most urgent first. */
import { Command } from 'commander';
import { KvorumError } from '../../base/errors.ts';
import { bySeverity, diagnose, examine, viewGroups } from '../../tools/doctor/index.ts';
import type { Diagnosis, Finding } from '../../tools/doctor/index.ts';
import { encodeKey } from '../../api/model/index.ts';
import type { NodeStatus } from '../../api/index.ts';
import { raiseAlarms, readAlarms, type AlarmOptions, type Observation } from '../alarms/alarms.ts';
import { examineRestoreCheck, expectCheck } from '../alarms/restore-record.ts';
import type { Context, Run } from '../common/context.ts';
import { describeFailure, type Failure } from '../common/errors.ts';
import { exitCodes } from '../exit-codes.ts';
import type { ExitCode } from '../exit-codes.ts';
import { findIdleSchedules } from './idle-schedules.ts';
import { requireResponse } from './require-response.ts';
import { paint, wrap } from '../common/terminal-text.ts';
import type { Terminal } from '../common/terminal-text.ts';

const colors = { critical: 'red', warning: 'yellow', note: 'cyan' } as const;

const help = `
Checks the quorum, regions, lag, disks, clocks, versions, ports, backups, certificates, schedules and dead letters.
It changes nothing, and needs no leader.
A token that is no admin token can only check that a strong read succeeds.

Exits with 0 if there are only notes or nothing, 11 for a warning, and 12 for a critical finding;
with 5 if the token is no admin token, and 6 if no node responds or all are still starting.

With --alert, run it every minute, as kvorum-doctor.timer does. It posts when a warning or a critical finding
has lasted two minutes, once a day from then on, and when the finding has ended. See kvorum help monitoring#alarms.

Examples:
  kvorum doctor
  kvorum doctor --endpoint node1.example:4513,node2.example:4513 --json`;

export function doctorCommand(run: Run): Command {
  return new Command('doctor')
    .description('examine the cluster, and say what is wrong and how to fix it')
    .option('--alert <url>', 'webhook of Slack, Discord or ntfy (env: KVORUM_ALERT_URL)')
    .option('--ping <url>', 'URL to call if the cluster is healthy (env: KVORUM_PING_URL)')
    .option('--on-each-host', "every node's host runs this check, so only one of them alerts")
    .addHelpText('after', help)
    .action((raw: AlarmOptions, command: Command) =>
      run(command, async (context) => await runDoctor(context, raw)),
    );
}

async function runDoctor(context: Context, raw: AlarmOptions): Promise<ExitCode> {
  const { io, output, options } = context;
  const alarms = readAlarms(raw, io);
  const examined = await examineCluster(context).catch(async (error: unknown) => {
    await raiseAlarms(alarms, unobserved(describeFailure(error, { writes: false })), context);
    throw error;
  });
  const { diagnosis, servesReads, observation } = examined;
  const lacksRight = servesReads !== undefined;
  const summary = servesReads === true ? 'a strong read succeeds' : summarize(diagnosis);
  await output.printResult(formatDiagnosis(diagnosis, summary, options), diagnosis);
  // A full disk must not stop the alarm about it.
  if (alarms.onEachHost && observation.own !== undefined)
    await expectCheck(observation.own, context).catch(() => undefined);
  await raiseAlarms(alarms, observation, context);
  const worst = diagnosis.findings[0]?.severity;
  if (worst === 'critical') return exitCodes.criticalFinding;
  if (lacksRight) return exitCodes.notAllowed;
  return worst === 'warning' ? exitCodes.warningFinding : exitCodes.done;
}

type Examined = {
  readonly diagnosis: Diagnosis;
  readonly observation: Observation;
  /** Present if the token is no admin token. */
  readonly servesReads?: boolean;
};

async function examineCluster(context: Context): Promise<Examined> {
  const { client, options } = context;
  let own: NodeStatus | undefined;
  const status = async (endpoint: string): Promise<NodeStatus> => {
    const found = await client.status(endpoint, { details: true });
    if (endpoint === options.endpoints[0]) own = found;
    return found;
  };
  const { view, groups } = await viewGroups({ status }, options.endpoints);
  if (view.members.length === 0 && view.refusal?.code === 'PERMISSION_DENIED') {
    const servesReads = await tryStrongRead(client);
    const observation = unobserved(describeFailure(view.refusal, { writes: false }));
    return { diagnosis: diagnose(view, servesReads), servesReads, observation };
  }
  requireResponse(view, options);
  const { diagnosis: ofNodes, overview } = await examine(
    { view, groups },
    async (group) => await client.listGroupsAt(group),
  );
  const views = groups.length === 0 ? [view] : groups.map((group) => group.view);
  // Without a leader, each read would wait for its timeout.
  const hasLeaders = [view, ...views].every(({ leader }) => leader);
  const idle = hasLeaders ? await findIdleSchedules(context) : { findings: [], unexamined: [] };
  const parts = [ofNodes, await examineRestoreCheck(view, context), idle];
  const findings = parts.flatMap((part) => part.findings).toSorted(bySeverity);
  const skipped = idle.unexamined.map(({ what }) => what);
  if (groups.length > 0 && overview === undefined) skipped.push('moves');
  return {
    diagnosis: { findings, unexamined: parts.flatMap((part) => part.unexamined) },
    observation: { findings, views, skipped, own },
  };
}

/** For the alarms, a check that fails is itself a critical finding. */
function unobserved({ message, exitCode }: Failure): Observation {
  const isSilent = exitCode === exitCodes.unavailable;
  const finding: Finding = {
    code: isSilent ? 'NO_RESPONSE' : 'CHECK_FAILED',
    severity: 'critical',
    nodes: [],
    problem: isSilent ? message : `the cluster cannot be examined: ${message}`,
    remedy: isSilent
      ? "On the node's host, see why it does not serve:"
      : "On a node's host, repeat the check, which needs an admin token:",
    command: isSilent ? 'systemctl status kvorum' : 'sudo kvorum doctor',
    runbook: isSilent ? 'a-node-is-down' : 'find-the-problem',
  };
  return { findings: [finding], views: [], skipped: [], own: undefined };
}

async function tryStrongRead(client: Context['client']): Promise<boolean> {
  try {
    await client.read([encodeKey(['kvorum doctor'])], { consistency: 'strong' });
    return true;
  } catch (error) {
    const codes = ['NO_LEADER', 'DEADLINE_EXCEEDED', 'UNAVAILABLE'];
    if (error instanceof KvorumError && codes.includes(error.code)) return false;
    throw error;
  }
}

function formatDiagnosis(
  { findings, unexamined }: Diagnosis,
  summary: string,
  terminal: Terminal,
): string {
  const skipped = unexamined.map(({ what, reason }) => plain(`not examined: ${what} (${reason})`));
  return [
    ...findings.map((finding) => formatFinding(finding, terminal)),
    [summary, ...skipped].flatMap((line) => wrap(line, terminal.columns)).join('\n'),
  ].join('\n\n');
}

function formatFinding(finding: Finding, terminal: Terminal): string {
  const { severity, problem, remedy, command, runbook } = finding;
  const label = severity.toUpperCase().padEnd(10);
  const width = (terminal.columns ?? Infinity) - label.length;
  const lines = [
    ...[problem, remedy].flatMap((text) => wrap(plain(text), width)),
    // A command stays on one line, so that it can be copied.
    ...(command === null ? [] : [plain(`$ ${command}`)]),
    `see kvorum help ${runbook}`,
  ];
  return paint(label, colors[severity], terminal) + lines.join(`\n${' '.repeat(label.length)}`);
}

function summarize({ findings }: Diagnosis): string {
  const counts = Object.keys(colors).flatMap((severity) => {
    const count = findings.filter((finding) => finding.severity === severity).length;
    const isPlural = count > 1 && severity !== 'critical';
    return count === 0 ? [] : [`${count} ${severity}${isPlural ? 's' : ''}`];
  });
  return counts.length === 0 ? 'no problems found' : counts.join(', ');
}

/** A finding may quote a backup store's error, which must not control the terminal. */
function plain(text: string): string {
  return text.replaceAll(/\p{Cc}+/gu, ' ');
}
