/** The `doctor` command: prints what is wrong with a cluster, the most urgent first. */
import { Command } from 'commander';
import { KvorumError } from '../../base/errors.ts';
import { diagnose, examine, viewGroups } from '../../tools/doctor/index.ts';
import type { Diagnosis, Finding } from '../../tools/doctor/index.ts';
import { encodeKey } from '../../api/model/index.ts';
import type { Context, Run } from '../common/context.ts';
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

Examples:
  kvorum doctor
  kvorum doctor --endpoint node1.example:4513,node2.example:4513 --json`;

export function doctorCommand(run: Run): Command {
  return new Command('doctor')
    .description('examine the cluster, and say what is wrong and how to fix it')
    .addHelpText('after', help)
    .action((_: unknown, command: Command) => run(command, runDoctor));
}

async function runDoctor(context: Context): Promise<ExitCode> {
  const { client, output, options } = context;
  const { view, groups } = await viewGroups(
    { status: async (endpoint) => await client.status(endpoint, { details: true }) },
    options.endpoints,
  );
  const lacksRight = view.members.length === 0 && view.refusal?.code === 'PERMISSION_DENIED';
  if (!lacksRight) requireResponse(view, options);
  const servesReads = lacksRight ? await tryStrongRead(client) : undefined;
  const { diagnosis: ofNodes } = lacksRight
    ? { diagnosis: diagnose(view, servesReads) }
    : await examine({ view, groups }, async (group) => await client.listGroupsAt(group));
  // Without a leader, each read would wait for its timeout.
  const hasLeaders = [view, ...groups.map((group) => group.view)].every(({ leader }) => leader);
  const idle = hasLeaders ? await findIdleSchedules(context) : { findings: [], unexamined: [] };
  const diagnosis = {
    findings: [...ofNodes.findings, ...idle.findings],
    unexamined: [...ofNodes.unexamined, ...idle.unexamined],
  };
  const summary = servesReads === true ? 'a strong read succeeds' : summarize(diagnosis);
  await output.printResult(formatDiagnosis(diagnosis, summary, options), diagnosis);
  const worst = diagnosis.findings[0]?.severity;
  if (worst === 'critical') return exitCodes.criticalFinding;
  if (lacksRight) return exitCodes.notAllowed;
  return worst === 'warning' ? exitCodes.warningFinding : exitCodes.done;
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
