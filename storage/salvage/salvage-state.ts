/**
 * Builds a new state from what is readable in a data directory, without changing the original files (S-20):
 *
 * 1. Link LevelDB's files if all are intact. Otherwise copy their readable records.
 * 2. Replace the lost records that intact data depends on.
 * 3. Apply the rest of the Raft log.
 */
import type { Clock } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import type { Random } from '../../base/random.ts';
import type { Disk } from '../disk/disk.ts';
import { measureSpace } from '../disk/measure-space.ts';
import { replaceFile } from '../disk/replace-file.ts';
import type { Engine } from '../engine/engine.ts';
import { Generations } from '../engine/generations.ts';
import { linkAll, linkLevelFiles } from '../engine/level-directory.ts';
import { LevelEngine } from '../engine/level-engine.ts';
import { checkLevelFiles } from '../engine/level-files.ts';
import { requireLevelClosed } from '../engine/level-lock.ts';
import { isValueFile } from '../engine/value-log/value-files.ts';
import { hostOf } from '../engine/value-log/value-log-engine.ts';
import { CorruptionError, IoError, UnrepairableError } from '../errors.ts';
import { stateDirectory } from '../identity/identity.ts';
import { prefixOf } from '../kv/records/kinds.ts';
import { patchState } from '../kv/salvage-patches.ts';
import { KvStateMachine, stateMachineDefaults } from '../kv/state-machine.ts';
import { listDamagedStates } from '../repair/repair.ts';
import { LevelCopy } from './level-copy.ts';
import { surveyLevel, type LevelSurvey } from './level-survey.ts';
import { Losses } from './losses.ts';
import { replayLog } from './replay.ts';
import { describeTime, SalvagedLog } from './salvaged-log.ts';

/** Free space for a copy, as a multiple of LevelDB's files. The excess is for compactions. */
const spaceFactor = 1.5;
/** For each buffer and cache, so that a salvage fits the smallest memory budget. */
const bufferBytes = 2 * 1024 * 1024;
const progressMs = 10_000;

type Deps = {
  readonly disk: Disk;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly signal?: AbortSignal | undefined;
  /** The engine must be opened with `toleratesDamage`. */
  readonly openEngine: (path: string) => Promise<Engine>;
};

type Source = { readonly path: string; readonly survey: LevelSurvey; readonly isIntact: boolean };
type Job = {
  readonly target: string;
  readonly source: Source | undefined;
  readonly log: SalvagedLog;
  readonly losses: Losses;
};

/**
 * Leaves a closed state in `target`, and returns the last known log index. Returns 0 if the node has never had data, or
 * if its state is already salvaged and has no new damage. The caller must hold the directory lock.
 */
export async function salvageState(
  { directory, target }: { readonly directory: string; readonly target: string },
  deps: Deps,
): Promise<number> {
  const earlier = await Losses.read(stateDirectory(directory), deps.disk);
  const source = await findSource(directory, deps);
  if (earlier !== undefined && source?.isIntact === true) return 0;
  const log = await SalvagedLog.open(directory, deps);
  try {
    const job = { target, source, log, losses: earlier ?? new Losses() };
    const index = await build(job, deps);
    if (job.losses.isEmpty) return index;
    if (index <= log.lastIndex && log.hasAllAfter({ index: 0, term: 0 }))
      return await build({ ...job, source: undefined, losses: new Losses() }, deps);
    if (index > 0) return Math.max(index, log.lastIndex);
    throw new UnrepairableError(
      'no record of a state is readable, and the log does not begin at the first entry',
    );
  } finally {
    await log.close();
  }
}

/** Returns the state in place, or else the oldest state that a repair has set aside. Needs no `state/CURRENT`. */
async function findSource(directory: string, deps: Deps): Promise<Source | undefined> {
  const { disk } = deps;
  for (const state of [stateDirectory(directory), ...(await listDamagedStates(directory, disk))]) {
    // The last digits count the installs, and a generation gets its name only when it is complete.
    const generations = (await disk.list(state))
      .filter((name) => /^[0-9a-f]{16}$/.test(name))
      .toSorted((a, b) => Number.parseInt(b.slice(-4), 16) - Number.parseInt(a.slice(-4), 16));
    for (const path of generations.map((name) => `${state}/${name}`)) {
      await requireLevelClosed(path);
      const survey = await surveyLevel(path, disk);
      if (survey.sizeBytes > 0)
        return { path, survey, isIntact: await isIntact(path, survey, deps) };
    }
  }
  return undefined;
}

async function isIntact(path: string, survey: LevelSurvey, deps: Deps): Promise<boolean> {
  const onRead = followProgress('verifying', survey, deps);
  try {
    return (
      (await checkLevelFiles({ path, tableBytesMax: Infinity }, { ...deps, onRead })) === undefined
    );
  } catch (error) {
    if (!(error instanceof CorruptionError)) throw error;
    deps.logger.warn({ err: error }, 'salvaging: a file of the state is damaged');
    return false;
  }
}

/** Returns the applied index. */
async function build(job: Job, deps: Deps): Promise<number> {
  const { target, source, log, losses } = job;
  const { disk, clock, logger } = deps;
  await disk.removeDirectory(target);
  const openEngine = async (path: string): Promise<Engine> => {
    if (source !== undefined) await linkFiles(source, path, deps);
    return await deps.openEngine(path);
  };
  const directory = await Generations.open({ directory: target }, { ...deps, openEngine });
  let machine: KvStateMachine | undefined;
  try {
    const copy =
      source?.isIntact === false
        ? await copyRecords(source, hostOf(directory.engine), job, deps)
        : undefined;
    const { isMarkLost } = await patchState(directory.engine, { copy, losses });
    const sizes = { checkpointBytesMax: bufferBytes, cacheBytesMax: bufferBytes };
    machine = await KvStateMachine.open(
      { ...stateMachineDefaults, ...sizes, changeLogBytesMax: 0, toleratesDamage: true },
      // `apply` and `checkpoint` throw the same error.
      {
        directory,
        clock,
        logger,
        onFatal: () => undefined,
        onSkip: (key) => losses.add([key, key]),
      },
    );
    if (machine.mismatch !== undefined)
      losses.notes.add("unknown entries, because the state had diverged from the quorum's");
    if (isMarkLost)
      losses.notes.add(
        "the applied log index, and so the last second's writes if the node crashed",
      );
    else {
      await replayLog(machine, log, { ...deps, losses });
      if (!log.endsBy(machine.lastApplied))
        losses.notes.add(`any writes after ${describeTime(machine.now)}`);
    }
    await machine.checkpoint();
    losses.lacksAdminToken ||=
      !machine.catalog.hasAdminToken &&
      (copy?.hasHole === true || losses.overlapsPrefix(prefixOf('token')));
    await losses.store(target, disk);
    return machine.lastApplied;
  } finally {
    await machine?.close();
    await directory.close();
  }
}

/** Neither LevelDB nor a salvaged value log writes to a file that exists when the engine opens. */
async function linkFiles(source: Source, target: string, { disk, clock }: Deps): Promise<void> {
  const { path } = source;
  if (source.isIntact) {
    const manifest = (await linkLevelFiles({ path, target }, clock)).at(-1);
    const current = Buffer.from(`${manifest?.name}\n`);
    await replaceFile(disk, { directory: target, name: 'CURRENT' }, current);
  }
  await linkAll({ path, target }, (await disk.list(path)).filter(isValueFile));
}

async function copyRecords(
  { path, survey }: Source,
  engine: Engine,
  { target, log, losses }: Job,
  deps: Deps,
): Promise<LevelCopy> {
  const { disk } = deps;
  const neededBytes = Math.ceil(survey.sizeBytes * spaceFactor);
  const { freeBytes = Infinity } = (await measureSpace(disk, target)) ?? {};
  if (freeBytes < neededBytes) {
    const message = `a copy of the readable blocks needs ${neededBytes} bytes, and ${freeBytes} are free`;
    throw new IoError(message, { path: target, lacksSpace: true });
  }
  const scratch = `${target}/sequences`;
  let sequences: Engine | undefined;
  if (survey.manifest === undefined) {
    losses.notes.add(
      "the list of the state's files; all files were read, but a missing file cannot be noticed, and an obsolete file may bring back deleted entries",
    );
    const sizes = { cacheBytes: bufferBytes, writeBufferBytes: bufferBytes };
    sequences = await LevelEngine.open({ path: scratch, ...sizes }, deps);
  }
  try {
    const copy = new LevelCopy(path, survey, { ...deps, losses, target: engine, sequences });
    await copy.copyTables(followProgress('copying', survey, deps));
    await copy.copyLogs(log);
    return copy;
  } finally {
    await sequences?.close();
    await disk.removeDirectory(scratch);
  }
}

/** Returns a function that counts bytes, logs the progress, and throws if the node is told to stop. */
function followProgress(
  step: 'verifying' | 'copying',
  { sizeBytes }: LevelSurvey,
  { clock, logger, signal }: Deps,
): (bytes: number) => void {
  let [doneBytes, reportAt] = [0, 0];
  return (bytes) => {
    signal?.throwIfAborted();
    doneBytes += bytes;
    if (clock.monotonic() < reportAt) return;
    logger.info({ step, doneBytes, sizeBytes }, 'salvaging: reading the tables');
    reportAt = clock.monotonic() + progressMs;
  };
}
