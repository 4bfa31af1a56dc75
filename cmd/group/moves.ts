/** The action of `db move`, and the wait for moves. */
import type { GroupsOverview } from '../../api/index.ts';
import { KvorumCallError, type DatabaseEntry, type GroupWait } from '../../client/core/index.ts';
import { requireConfirmation } from '../common/confirm.ts';
import type { Context } from '../common/context.ts';
import { requireDatabase } from '../common/database-names.ts';
import { CommandError, describeFailure, InterruptedError } from '../common/errors.ts';
import { ProgressLine } from '../common/progress-line.ts';
import { exitCodes, type ExitCode } from '../exit-codes.ts';
import { previewForcedMove } from './forced-move.ts';
import { describeMove } from './group-list.ts';
import { requireGroup } from './group-option.ts';

export type MoveOptions = {
  readonly wait: boolean;
  readonly force?: boolean;
  readonly takeCopy?: boolean;
  readonly empty?: boolean;
  readonly dryRun?: boolean;
  readonly yes?: boolean;
};

export async function moveDatabase(
  context: Context,
  name: string,
  to: string,
  {
    wait,
    force = false,
    takeCopy = false,
    empty = false,
    dryRun = false,
    yes = false,
  }: MoveOptions,
): Promise<ExitCode> {
  const { client, output, io, onSending } = context;
  const database = requireDatabase(await client.catalog.databasesFrom(name), name);
  const { id, group: from = 'g1' } = database;
  const stays = from === to && !force;
  const usual = stays
    ? `keep ${name} in ${to}, and cancel any move of it`
    : `move ${name} from ${from} to ${to}`;
  const overview = await client.groups.list(name);
  if (force || dryRun) requireGroup(overview.groups, to);
  const isAside = overview.copies.some(
    (copy) => copy.database === name && copy.group === to && copy.keptUntilMs > 0,
  );
  const preview = force
    ? previewForcedMove(overview, { name, from, to, takeCopy, empty })
    : usual + (isAside ? `, and delete the copy that ${to} has set aside` : '');
  const hasCopy = overview.copies.some((copy) => copy.database === name);
  const awaitsRestore = force && !empty && !hasCopy && overview.ownerless.includes(name);
  // Refuses a group into which the database could not be restored afterwards.
  if (awaitsRestore)
    await client.catalog.planRestore({ databaseId: id, replaces: true, group: to });
  if (!stays) warnOfTarget(context, overview, to);
  if (dryRun) {
    await output.printResult(`would ${preview}`, { dryRun: true, preview });
    return exitCodes.done;
  }
  // A script need not confirm a plain move.
  if (!yes && (force || (isAside && io.stdinIsTerminal)))
    await requireConfirmation(io, { preview, effect: `gives up the data of ${name}` });
  else if (force || isAside) output.note(`about to ${preview}`);
  onSending('groups');
  await client.groups.move(id, to, { force, takesCopy: takeCopy, startsEmpty: empty });
  if (wait) await followMove(context, database, to);
  const done = stays || force ? `${name} is in ${to}` : `moved ${name} from ${from} to ${to}`;
  await output.printResult(wait ? done : `began to ${preview}; see kvorum group list`, {
    ok: true,
    name,
    id,
    from,
    to,
    done: wait,
    ...(awaitsRestore && { awaitsRestore }),
  });
  if (awaitsRestore)
    io.writeError(
      `warning: ${name} is unavailable until you run: kvorum backup restore SOURCE --replace ${name}\n`,
    );
  return exitCodes.done;
}

/** The operator may know better, so the command goes on. */
export function warnOfTarget({ output }: Context, { groups }: GroupsOverview, to: string): void {
  for (const { kind, text } of groups.find(({ name }) => name === to)?.concerns ?? [])
    if (kind !== 'room') output.note(`warning: ${text}`);
}

/** Waits for a move that has begun. Throws unless the database ends in `to`. */
export async function followMove(
  context: Context,
  database: DatabaseEntry,
  to: string,
): Promise<void> {
  const { name, group: from = to } = database;
  const group = await withProgress(context, {
    subject: `the move of ${name}`,
    cancel: from === to ? undefined : `kvorum db move ${name} --to ${from}`,
    describe: ({ moves }) => {
      const move = moves.find((each) => each.database === name);
      return { text: move ? describeMove(move) : `${name}: waiting`, problem: move?.problem };
    },
    wait: (wait) => context.client.groups.awaitMove(database, to, wait),
  });
  if (group === to) return;
  const reason =
    from === to
      ? 'it was too late to cancel its move'
      : `the move was cancelled, or ${to} no longer takes databases`;
  throw new CommandError(`${name} is in ${group}, not in ${to}: ${reason}`, {
    exitCode: exitCodes.otherError,
    code: 'GROUP_CONFLICT',
  });
}

export type MoveReport = { readonly text: string; readonly problem: string | undefined };

type Followed<Result> = {
  readonly subject: string;
  /** The command that stops it. */
  readonly cancel: string | undefined;
  readonly describe: (overview: GroupsOverview) => MoveReport;
  readonly wait: (wait: GroupWait) => Promise<Result>;
};

/** Shows the progress of something that the cluster does by itself, and each new problem once. */
export async function withProgress<Result>(
  context: Context,
  { subject, cancel, describe, wait }: Followed<Result>,
): Promise<Result> {
  const { io, output, onSending } = context;
  const line = new ProgressLine(context);
  const interrupt = new AbortController();
  onSending('moves');
  const endInterrupts = io.onInterrupt(() => {
    interrupt.abort(new InterruptedError());
    line.clear();
    if (cancel !== undefined) output.note(`to cancel ${subject}: ${cancel}`);
  });
  let noted: string | undefined;
  const note = (problem: string | undefined): void => {
    if (!problem || problem === noted) return;
    noted = problem;
    line.clear();
    output.note(`waiting: ${problem}`);
  };
  try {
    return await wait({
      signal: interrupt.signal,
      onFailure: ({ message }) => note(message),
      onProgress: (overview) => {
        const { text, problem } = describe(overview);
        note(problem || overview.groups[0]?.problem);
        line.show(text);
      },
    });
  } catch (error) {
    if (!(error instanceof KvorumCallError) || error.code === 'DATABASE_NOT_FOUND') throw error;
    // The poll changed nothing, but the command did.
    const { message, code } = describeFailure(error, { writes: false });
    throw new CommandError(`${subject} has begun, but cannot be followed: ${message}`, {
      exitCode: exitCodes.outcomeUnknown,
      code,
    });
  } finally {
    endInterrupts();
    line.clear();
  }
}
