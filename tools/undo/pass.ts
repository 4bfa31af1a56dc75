/**
 * Takes back the selected commits from the latest to the earliest, each with a commit of its own. A commit stays if a later
 * write to one of its keys stays. So the data is consistent after every step, and an interruption harms nothing.
 */
import { limits } from '../../api/index.ts';
import { textOfBytes } from '../../storage/index.ts';
import type { LiveDatabase, Outcome } from './live.ts';
import type { Reason, Step, UndoRecords, Write } from './records.ts';

/** The steps that are sent at once. They have no key in common. */
const waveStepsMax = 64;
const waveBytesMax = 4 * 1024 * 1024;
/** The bounds of the check count towards a commit's size. */
const stepBytesMax = limits.atomicBytesMax - 2 * limits.boundaryBytesMax;
/** A conflict has no visible cause only while the leader lacks the latest history. */
const conflictsMax = 20;

export type PassCounts = {
  /** Commits of which an earlier undo has taken back something, and of which something stays. */
  readonly alreadyUndone: number;
  readonly commitsLeft: number;
};

type PassDeps = {
  /** Without it, the pass only predicts. */
  readonly live?: Pick<LiveDatabase, 'catchUp' | 'write' | 'giveUp'>;
  /** Gets the number of writes that are left to examine. Throws to end the pass. */
  readonly onProgress: (left: number) => void;
};

/** Leaves the result for each key in `records`. */
export async function undoAll(records: UndoRecords, deps: PassDeps): Promise<PassCounts> {
  return await new Pass(records, deps).run();
}

class Pass {
  readonly #records: UndoRecords;
  readonly #deps: PassDeps;
  #wave: Step[] = [];
  readonly #waveKeys = new Set<string>();
  #waveBytes = 0;
  readonly #undoneEarlier = new StampCount();
  readonly #left = new StampCount();
  /** The earliest commit whose tied writes stay. The ranges that the commit deleted stay too. */
  #tiedLeft: string | undefined;

  constructor(records: UndoRecords, deps: PassDeps) {
    this.#records = records;
    this.#deps = deps;
  }

  async run(): Promise<PassCounts> {
    for (const group of inGroups(this.#records.beginPass())) {
      const isFull = this.#wave.length >= waveStepsMax || this.#waveBytes >= waveBytesMax;
      // What becomes of a write depends on what became of the key's later writes, and of its commit's tied writes.
      const last = this.#wave.at(-1)?.[0];
      const followsTied = last?.isTied === 1 && last.stamp === group[0].stamp;
      if (isFull || followsTied || group.some(({ key }) => this.#waveKeys.has(textOfBytes(key))))
        await this.#sendWave();
      this.#deps.onProgress(group[0].id);
      const step = this.#admit(group.filter((write) => this.#isPending(write)));
      if (step === undefined) continue;
      this.#wave.push(step);
      this.#waveBytes += bytesOf(step);
      for (const { key } of step) this.#waveKeys.add(textOfBytes(key));
    }
    await this.#sendWave();
    return { alreadyUndone: this.#undoneEarlier.count, commitsLeft: this.#left.count };
  }

  /** Returns true for a selected write that no earlier undo has taken back. Notes what any other write means for its key. */
  #isPending(write: Write): boolean {
    const { key, stamp, isSelected, backTo } = write;
    const { undoneFrom } = this.#records.stateOf(key);
    if (undoneFrom !== null && stamp >= undoneFrom) {
      if (isSelected) this.#undoneEarlier.add(stamp);
      return false;
    }
    if (backTo !== null) this.#records.onUndoneEarlier(key, backTo);
    else if (!isSelected) this.#records.onStaying(write, 'writtenSince');
    return isSelected === 1;
  }

  /** Returns the writes that can be taken back, and leaves the others. */
  #admit(writes: readonly Write[]): Step | undefined {
    const free: Write[] = [];
    for (const write of writes) {
      const { isTouched, stays } = this.#records.stateOf(write.key);
      if (isTouched || stays !== null) this.#leave([write], 'writtenSince');
      else free.push(write);
    }
    if (!isStep(free)) return undefined;
    const isHeld = free[0].isTied ? free.length < writes.length : free[0].stamp === this.#tiedLeft;
    if (isHeld) return this.#leave(free, 'tied');
    return bytesOf(free) > stepBytesMax ? this.#leave(free, 'tooLarge') : free;
  }

  #leave(writes: readonly Write[], reason: Reason, message?: string): undefined {
    for (const write of writes) {
      this.#records.onStaying(write, reason, message);
      this.#left.add(write.stamp);
      if (write.isTied && (this.#tiedLeft === undefined || write.stamp < this.#tiedLeft))
        this.#tiedLeft = write.stamp;
    }
  }

  async #sendWave(): Promise<void> {
    const { live } = this.#deps;
    const wave = this.#wave;
    [this.#wave, this.#waveBytes] = [[], 0];
    this.#waveKeys.clear();
    if (live === undefined) {
      for (const step of wave) this.#onUndone(step);
      return;
    }
    // After a failure, the other requests must end before their records are closed.
    const outcomes = await Promise.allSettled(wave.map(async (step) => await live.write(step)));
    const failed = wave.filter((step, at) => {
      const outcome = outcomes[at];
      if (outcome?.status !== 'fulfilled') throw outcome?.reason;
      if (outcome.value.kind === 'committed') this.#onUndone(step);
      return outcome.value.kind !== 'committed';
    });
    if (wave.length > 0) await live.catchUp();
    // In order, because a unique index may refuse a step until a later commit is undone.
    for (const step of failed) await this.#sendAlone(step, live);
  }

  async #sendAlone(writes: readonly Write[], live: NonNullable<PassDeps['live']>): Promise<void> {
    let step = this.#admit(writes);
    for (let conflicts = 0; step !== undefined; conflicts += 1) {
      this.#deps.onProgress(step[0].id);
      if (conflicts === conflictsMax) live.giveUp();
      const outcome: Outcome = await live.write(step);
      if (outcome.kind === 'refused') return await this.#onRefused(step, outcome.message, live);
      await live.catchUp();
      if (outcome.kind === 'committed') return this.#onUndone(step);
      step = this.#admit(step);
    }
  }

  /** Finds the refused writes of an untied step by halving. */
  async #onRefused(
    step: Step,
    message: string,
    live: NonNullable<PassDeps['live']>,
  ): Promise<void> {
    if (step[0].isTied || step.length === 1) return this.#leave(step, 'refused', message);
    const middle = Math.ceil(step.length / 2);
    await this.#sendAlone(step.slice(0, middle), live);
    await this.#sendAlone(step.slice(middle), live);
  }

  #onUndone(step: Step): void {
    for (const write of step) this.#records.onUndone(write);
  }
}

/** Counts versionstamps that come in about descending order. */
class StampCount {
  count = 0;
  readonly #recent = new Set<string>();

  add(stamp: string): void {
    if (this.#recent.has(stamp)) return;
    this.count += 1;
    this.#recent.add(stamp);
    if (this.#recent.size > 2 * waveStepsMax)
      this.#recent.delete(this.#recent.keys().next().value ?? '');
  }
}

/** Yields a commit's tied writes together, and its other writes in groups that fit into one commit. */
function* inGroups(writes: Iterable<Write>): Generator<Step> {
  let group: Write[] = [];
  let bytes = 0;
  for (const write of writes) {
    const [first] = group;
    const isSameKind = first?.stamp === write.stamp && first.isTied === write.isTied;
    bytes += bytesOf([write]);
    // An upload keeps its commit waiting, so it delays no other key.
    const fits =
      group.length < limits.mutationsMax &&
      bytes <= stepBytesMax &&
      !first?.isBlob &&
      !write.isBlob;
    if (isStep(group) && !(isSameKind && (write.isTied || fits))) {
      yield group;
      [group, bytes] = [[], bytesOf([write])];
    }
    group.push(write);
  }
  if (isStep(group)) yield group;
}

function isStep(writes: readonly Write[]): writes is Step {
  return writes.length > 0;
}

function bytesOf(writes: readonly Write[]): number {
  return writes.reduce((sum, { key, bytes }) => sum + key.length + bytes, 0);
}
