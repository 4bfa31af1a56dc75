/** Runs a task on one member at a time, the leader last. A member that fails does not stop the others. */
import type { MemberStatus } from '../../api/index.ts';
import { KvorumCallError } from '../../client/core/index.ts';
import type { Context } from '../common/context.ts';
import { describeFailure } from '../common/errors.ts';
import { formatTable } from '../common/output.ts';
import { exitCodes, type ExitCode } from '../exit-codes.ts';

export type Outcome<Key extends string> = {
  readonly figures?: Readonly<Record<Key, number>>;
  readonly problem?: string;
  readonly exitCode?: ExitCode;
};

type Task<Key extends string> = {
  /** Such as "scrubbing". */
  readonly activity: string;
  readonly columns: readonly (readonly [Key, heading: string, format: (n: number) => string])[];
  readonly perform: (address: string, context: Context) => Promise<Outcome<Key>>;
};

/** Prints the outcomes, and returns the exit code of the first problem. */
export async function onEachMember<Key extends string>(
  context: Context,
  { activity, columns, perform }: Task<Key>,
): Promise<ExitCode> {
  const { client, output, options } = context;
  const { members, leaderId } = await client.admin.members();
  const rank = ({ id }: MemberStatus): number => Number(id === leaderId);
  const rows: string[][] = [];
  const json: object[] = [];
  let firstExitCode: ExitCode | undefined;
  for (const { name, grpcAddress } of members.toSorted((a, b) => rank(a) - rank(b))) {
    output.note(`${activity} ${name}`);
    const { figures, problem, exitCode } = await perform(grpcAddress, context).catch(failed<Key>);
    const cells = columns.map(([key, , format]) => (figures ? format(figures[key]) : '–'));
    const fields = Object.fromEntries(columns.map(([key]) => [key, figures?.[key] ?? null]));
    rows.push([name, ...cells, problem ?? '']);
    json.push({ name, ...fields, problem: problem ?? null });
    firstExitCode ??= exitCode;
  }
  const headings = ['NODE', ...columns.map(([, heading]) => heading), 'NOTE'];
  await output.printResult(formatTable(headings, rows, options), { members: json });
  return firstExitCode ?? exitCodes.done;
}

function failed<Key extends string>(error: unknown): Outcome<Key> {
  if (!(error instanceof KvorumCallError)) throw error;
  const { exitCode } = describeFailure(error, { writes: false, change: 'cluster' });
  return { problem: error.message, exitCode };
}
