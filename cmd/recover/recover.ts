/** `kvorum cluster recover`: checks the survivors, shows what a recovery keeps, asks, and recovers. */
import { stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import {
  chooseSource,
  inspectSurvivor,
  isMajority,
  lockSurvivor,
  OpenResources,
  reseedFrom,
} from '../../node/index.ts';
import type { Source, Survivor } from '../../node/index.ts';
import type { Member, Membership } from '../../raft/index.ts';
import {
  finishSwap,
  isSwapping,
  keptDirectory,
  LockedError,
  markSuperseded,
  NodeDisk,
  readIdentity,
  readRecoveryRecord,
} from '../../storage/index.ts';
import type { Disk, RecoveryRecord } from '../../storage/index.ts';
import { requireConfirmation } from '../common/confirm.ts';
import { CommandError, UsageError } from '../common/errors.ts';
import { exitCodes } from '../exit-codes.ts';
import { parseAddress } from '../input/address.ts';
import type { OfflineContext } from './context.ts';
import { describeNextSteps, describePlan, describeSurvivors, planToJson } from './report.ts';

export type RecoverOptions = {
  readonly directories: readonly string[];
  readonly dryRun: boolean;
  readonly yes: boolean;
  readonly force: boolean;
  readonly rehearsal: boolean;
};

type Context = OfflineContext & { readonly disk: Disk; readonly opened: OpenResources };
type Recovered = { readonly directory: string; readonly record: RecoveryRecord };

export async function runRecover(
  given: RecoverOptions,
  context: OfflineContext,
  disk: Disk = new NodeDisk(),
): Promise<void> {
  const opened = new OpenResources();
  try {
    await recover(given, { ...context, disk, opened });
  } catch (error) {
    if (error instanceof LockedError) throw new UsageError(`${error.message}; stop its node first`);
    throw error;
  } finally {
    await opened.close();
  }
}

async function recover(given: RecoverOptions, context: Context): Promise<void> {
  const { io, output, options, disk } = context;
  const directories = await findDirectories(given.directories, disk);
  for (const directory of directories) await lockSurvivor(directory, context);
  const { survivors, earlier } = await inspect(directories, given, context);
  if (earlier !== undefined) {
    if (given.rehearsal && earlier.record.formerClusterIds.length > 0)
      throw new UsageError(
        `${earlier.directory} was recovered without --rehearsal, so its node would stop the old members; rehearse on a new copy`,
      );
    output.note(`${earlier.directory} is already recovered`);
    await finish(earlier, { survivors, dryRun: given.dryRun }, context);
    return;
  }
  const source = chooseSource(survivors);
  const isText = options.format === 'table' || options.format === 'raw';
  if (isText) await io.writeOut(`${describeSurvivors(survivors, source, options)}\n\n`);
  if (source === undefined) {
    throw new CommandError(
      'no survivor has a usable state, or a log from the first entry; restore a backup, or see "Salvage the last copy" in docs/operations/runbook.md',
      { exitCode: exitCodes.corruption, code: 'CORRUPTION' },
    );
  }
  const running = await findRunning(source, survivors, context);
  const plan = {
    source,
    survivors,
    running: [...running.values()],
    objection: findObjection(source, survivors, running),
  };
  if (isText) await io.writeOut(`${describePlan(plan)}\n\n`);
  const { name, directory } = source.chosen;
  const preview = `make ${name} (${directory}) the only member of a new cluster, and ${given.rehearsal ? 'leave the old cluster running' : 'stop the old members for good'}`;
  const refusal = given.force || given.rehearsal ? undefined : plan.objection;
  if (given.dryRun) {
    const text =
      refusal === undefined ? `would ${preview}` : `would refuse without --force: ${refusal}`;
    await output.printResult(text, { dryRun: true, preview, ...planToJson(plan) });
    return;
  }
  if (refusal !== undefined)
    throw new UsageError(
      `${refusal}. To practice on a copy, pass --rehearsal. To recover anyway, and stop the old members for good, pass --force`,
    );
  if (!given.yes)
    await requireConfirmation(io, {
      preview,
      effect: 'gives up the writes that only the lost members have',
    });
  const { group, ...record } = await reseedFrom(source, survivors, given.rehearsal, context);
  const others = survivors.filter((survivor) => survivor !== source.chosen);
  await finish(
    { directory, record, group },
    { survivors: others, dryRun: false, json: planToJson(plan) },
    context,
  );
}

/** Returns the absolute paths, each directory once. Runs before any lock, which would create files. */
async function findDirectories(given: readonly string[], disk: Disk): Promise<readonly string[]> {
  const found = new Map<string, string>();
  for (const directory of given.map((path) => resolve(path))) {
    const stats = await stat(directory, { bigint: true }).catch(() => undefined);
    if (stats?.isDirectory() !== true)
      throw new UsageError(`${directory} is not a directory that this user can open`);
    const names = await disk.list(directory);
    const own = ['identity', 'recovery', 'recovered'].find((name) => names.includes(name));
    if (own === undefined)
      throw new UsageError(
        `${directory} is not the data directory of a node: it has no file "identity"`,
      );
    const { uid } = await stat(`${directory}/${own}`);
    if (uid !== (process.getuid?.() ?? uid)) {
      throw new UsageError(
        `the files in ${directory} belong to user ${uid}; run this command as that user (sudo -u '#${uid}'), so that the node can open the new ones`,
      );
    }
    found.set(`${stats.dev}/${stats.ino}`, directory);
  }
  return [...found.values()];
}

/** `earlier` is a directory that an earlier run has recovered from the survivors' cluster. Its swap is then finished. */
async function inspect(
  directories: readonly string[],
  { dryRun }: RecoverOptions,
  context: Context,
): Promise<{ readonly survivors: readonly Survivor[]; readonly earlier: Recovered | undefined }> {
  const { disk, output } = context;
  const survivors: Survivor[] = [];
  const recovered: Recovered[] = [];
  for (const directory of directories) {
    if (await isSwapping(directory, disk)) {
      if (dryRun)
        throw new UsageError(
          `a recovery of ${directory} was interrupted; run it without --dry-run to finish it`,
        );
      await finishSwap(directory, disk);
    }
    const identity = await readIdentity(directory, disk);
    const record = await readRecoveryRecord(directory, disk);
    if (identity?.clusterId !== undefined) {
      output.note(`checking ${directory}`);
      survivors.push(
        await inspectSurvivor(directory, { ...identity, clusterId: identity.clusterId }, context),
      );
    } else if (record !== undefined) recovered.push({ directory, record });
    else throw new UsageError(`the node of ${directory} never joined a cluster, so it has no data`);
  }
  const [earlier, second] = recovered;
  const clusterId = earlier?.record.formerClusterIds[0] ?? survivors[0]?.clusterId;
  if (second !== undefined || survivors.some((survivor) => survivor.clusterId !== clusterId)) {
    const owners = [
      ...recovered.map(
        ({ directory }) => `${directory} is already recovered, as a cluster of its own`,
      ),
      ...survivors.map(
        (survivor) => `${survivor.directory} belongs to cluster ${survivor.clusterId}`,
      ),
    ];
    throw new UsageError(`the directories are not of one cluster:\n  ${owners.join('\n  ')}`);
  }
  return { survivors, earlier };
}

/** Returns the other members whose peer port accepts a connection. That needs no credential, but may be another program. */
async function findRunning(
  { chosen }: Source<Survivor>,
  survivors: readonly Survivor[],
  { io }: Context,
): Promise<ReadonlyMap<Survivor['nodeId'], Member>> {
  const others = [...(membershipOf(chosen, survivors)?.members ?? [])].filter(([id]) =>
    survivors.every(({ nodeId }) => nodeId !== id),
  );
  const accepts = await Promise.all(
    others.map(async ([, { peerAddress }]) => {
      const address = parseAddress(peerAddress);
      return 'value' in address && (await io.canConnect(address.value));
    }),
  );
  return new Map(others.filter((_, at) => accepts[at]));
}

function membershipOf(chosen: Survivor, survivors: readonly Survivor[]): Membership | undefined {
  return [chosen, ...survivors].find(({ log }) => log?.membership !== undefined)?.log?.membership;
}

/** Returns why a recovery is probably a mistake. */
function findObjection(
  { chosen }: Source<Survivor>,
  survivors: readonly Survivor[],
  running: Awaited<ReturnType<typeof findRunning>>,
): string | undefined {
  const superseded = survivors.find(({ isSuperseded }) => isSuperseded);
  if (superseded !== undefined) {
    return `the cluster of ${superseded.directory} was already recovered from another node: join that one, or there will be two clusters`;
  }
  const membership = membershipOf(chosen, survivors);
  if (membership === undefined) {
    return 'no log is intact, so the members are unknown; if a majority of them runs, replace this node instead, because a recovery would stop them';
  }
  const stopped = survivors.filter(({ log }) => log !== undefined).map(({ nodeId }) => nodeId);
  if (isMajority(membership, stopped)) {
    return 'these directories are a majority of the voters: start their nodes, which loses nothing, and replace the dead members';
  }
  if (!isMajority(membership, [...stopped, ...running.keys()])) return undefined;
  const names = Array.from(running.values(), ({ name }) => name).join(', ');
  return `a majority of the voters survives, counting ${names}: start the stopped nodes, which loses nothing, and replace the dead members`;
}

/** Bars the other survivors from starting, and prints the next steps. */
async function finish(
  { directory, record, group }: Recovered & { readonly group?: string | undefined },
  {
    survivors,
    dryRun,
    json,
  }: { readonly survivors: readonly Survivor[]; readonly dryRun: boolean; readonly json?: object },
  { disk, output }: Context,
): Promise<void> {
  const isRehearsal = record.formerClusterIds.length === 0;
  if (!dryRun && !isRehearsal)
    for (const survivor of survivors) await markSuperseded(survivor.directory, disk);
  const keptIn = keptDirectory(directory, record);
  const old = await readIdentity(keptIn, disk);
  const next = describeNextSteps({
    directory,
    keptIn,
    name: old?.name,
    peerAddress: record.formerPeers[0],
    others: survivors,
    isRehearsal,
    group,
  });
  await output.printResult(next, {
    ...(dryRun ? { dryRun } : { ok: true }),
    ...json,
    ...(group !== undefined && { group }),
    directory,
    keptIn,
  });
}
