/** Finds out what the data directory of a stopped member holds, and which of it can be trusted. Changes none of it. */
import { asLogIndex } from '../../base/brand.ts';
import type { ClusterId } from '../../base/brand.ts';
import { codeOf } from '../../base/errors.ts';
import type { Entry } from '../../raft/index.ts';
import {
  CorruptionError,
  discardRecoveryWork,
  IoError,
  isSalvaging,
  isSuperseded,
  lockDirectory,
  logDirectory,
  openReadOnlyLog,
  readRecoveryRecord,
  recoveryWorkDirectory,
  requireLevelClosed,
  stateDirectory,
  stampOfPoint,
} from '../../storage/index.ts';
import type { Disk, Identity, ReadOnlyLog, RecoveryRecord } from '../../storage/index.ts';
import type { OpenResources } from '../open-resources.ts';
import type { SeedDeps } from '../seed.ts';
import type { Position, Ranked, RankedLog } from './ranking.ts';
import { copyState, listGenerations, withState } from './state-copy.ts';

export type Survivor = Ranked & {
  readonly directory: string;
  readonly name: string;
  readonly clusterId: ClusterId;
  readonly log: (RankedLog & Pick<ReadOnlyLog, 'entriesFrom'>) | undefined;
  /** Why the log or the state cannot be used. */
  readonly problems: readonly Problem[];
  readonly isSuperseded: boolean;
  /** Set if an earlier recovery made this directory. */
  readonly record: RecoveryRecord | undefined;
};

type Problem = {
  readonly kind: 'log damaged' | 'state damaged' | 'state diverged' | 'state salvaged';
  readonly detail: string;
};

type Deps = SeedDeps & { readonly opened: OpenResources };

/** Locks a data directory until `opened` closes. Rejects with `LockedError` if a node of any release runs on it. */
export async function lockSurvivor(directory: string, { disk, opened }: Deps): Promise<void> {
  opened.add(await lockDirectory(directory, disk));
  for (const generation of await listGenerations(directory, disk)) {
    await requireLevelClosed(`${stateDirectory(directory)}/${generation}`);
  }
  await discardRecoveryWork(directory, disk);
  opened.add(async () => await discardRecoveryWork(directory, disk));
}

/** The directory must be locked. Its log stays open until `opened` closes. */
export async function inspectSurvivor(
  directory: string,
  { name, nodeId, clusterId }: Identity & { readonly clusterId: ClusterId },
  deps: Deps,
): Promise<Survivor> {
  const problems: Problem[] = [];
  const unlessDamaged = async <T>(
    kind: Problem['kind'],
    reading: Promise<T>,
  ): Promise<T | undefined> => {
    try {
      return await reading;
    } catch (error) {
      if (!(error instanceof CorruptionError || isUnreadable(error))) throw error;
      // The rest of the message advises the operator of a running cluster.
      const [cause = ''] = error.message.split('. ');
      problems.push({
        kind,
        detail: cause.replaceAll(recoveryWorkDirectory(directory), directory),
      });
      return undefined;
    }
  };
  const log = await unlessDamaged(
    'log damaged',
    openReadOnlyLog(logDirectory(directory), { clusterId, nodeId }, deps),
  );
  if (log !== undefined) deps.opened.add(log.close);
  const found = await unlessDamaged('state damaged', inspectState(directory, deps));
  if (found !== undefined && 'kind' in found) problems.push(found);
  const state = found !== undefined && 'index' in found ? found : undefined;
  return {
    directory,
    name,
    nodeId,
    clusterId,
    log: log && describeLog(log, state),
    state,
    problems,
    ...(await readMarks(directory, deps.disk)),
  };
}

const checkBatchBytes = 4 * 1024 * 1024;

/** A failing disk is damage. Any other failure, such as a full disk, must not make a recovery drop good data. */
function isUnreadable(error: unknown): error is Error {
  const cause = error instanceof IoError ? error.cause : error;
  return codeOf(cause) === 'EIO';
}

async function readMarks(
  directory: string,
  disk: Disk,
): Promise<Pick<Survivor, 'isSuperseded' | 'record'>> {
  return {
    isSuperseded: await isSuperseded(directory, disk),
    record: await readRecoveryRecord(directory, disk),
  };
}

async function inspectState(directory: string, deps: SeedDeps): Promise<Position | Problem> {
  const { disk } = deps;
  if (await isSalvaging(directory, disk)) {
    return { kind: 'state salvaged', detail: 'a salvage may have hidden damage in its state' };
  }
  const path = stateDirectory(recoveryWorkDirectory(directory));
  try {
    await copyState(directory, path, disk);
    return await withState(path, deps, async (state): Promise<Position | Problem> => {
      // The tables' checksums do not cover the value log.
      for await (const _ of state.checkRecords(checkBatchBytes));
      const { mismatch, lastApplied: index, lastAppliedTerm: term, now } = state;
      if (mismatch === undefined)
        return {
          index,
          term,
          at: index === 0 ? undefined : now,
          ...stampOfPoint(state.catalog, index),
        };
      const detail = `its state differed from the quorum's at entry ${mismatch.index}`;
      return { kind: 'state diverged', detail };
    });
  } finally {
    await disk.removeDirectory(path);
  }
}

function describeLog(log: ReadOnlyLog, state: Position | undefined): NonNullable<Survivor['log']> {
  const { base, lastIndex, hardState, memberships, termAt, entriesFrom } = log;
  const last: Entry | undefined = lastIndex > base.index ? entriesFrom(lastIndex, 0)[0] : undefined;
  return {
    base,
    last:
      last === undefined
        ? { ...base, at: state?.index === base.index ? state.at : undefined }
        : { index: last.index, term: last.term, at: last.stampedAt },
    commitIndex: hardState?.commitIndex ?? asLogIndex(0),
    membership: memberships.at(-1)?.membership,
    termAt,
    entriesFrom,
  };
}
