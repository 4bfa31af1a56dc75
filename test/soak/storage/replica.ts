/** A state machine on LevelDB in a directory of its own. Checkpoints and migration steps begin only on request, so that the seed decides them. */
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Clock, Timer } from '../../../base/clock.ts';
import { silentLogger } from '../../../base/logger.ts';
import type { Random } from '../../../base/random.ts';
import {
  Generations,
  KvStateMachine,
  openDiskEngine,
  stateMachineDefaults,
} from '../../../storage/index.ts';
import type { Engine } from '../../../storage/index.ts';
import { LevelEngine } from '../../../storage/engine/level-engine.ts';
import { ValueLogEngine } from '../../../storage/engine/value-log/value-log-engine.ts';
import { IoError } from '../../../storage/errors.ts';
import { immediateClock } from '../../support/immediate-clock.ts';
import { Violation } from './model.ts';
import { PowerDisk } from './power-disk.ts';

const mib = 1024 * 1024;
const tickMs = 100;
/** LevelDB accepts no smaller tables. */
const smallTables = { writeBufferBytes: mib / 2, tableBytesMax: mib };
const options = {
  ...stateMachineDefaults,
  checkpointIntervalMs: Infinity,
  // A large cache would serve the look-ups that are meant for LevelDB.
  cacheBytesMax: mib / 4,
  changeLogBytesMax: 16 * mib,
  // The soak bounds its views itself, and expects to read each to its end.
  pinnedBytesMax: Infinity,
};

type Place = { readonly directory: string; readonly hasSmallTables: boolean };

/** Short timers fire at the next `tick`; long ones never. */
class TickedClock implements Clock {
  readonly monotonic = immediateClock.monotonic.bind(immediateClock);
  readonly wall = immediateClock.wall.bind(immediateClock);
  readonly soon = immediateClock.soon.bind(immediateClock);
  readonly #due = new Set<() => void>();

  after(delayMs: number, callback: () => void): Timer {
    if (delayMs <= tickMs) this.#due.add(callback);
    return { cancel: () => void this.#due.delete(callback) };
  }

  tick(): void {
    const due = [...this.#due];
    this.#due.clear();
    for (const callback of due) callback();
  }
}

export class Replica {
  readonly clock: TickedClock;
  readonly disk: PowerDisk;
  readonly machine: KvStateMachine;
  readonly #generations: Generations;
  readonly #place: Place;

  private constructor(
    place: Place,
    generations: Generations,
    machine: KvStateMachine,
    { clock, disk }: Pick<Replica, 'clock' | 'disk'>,
  ) {
    this.disk = disk;
    this.clock = clock;
    this.#place = place;
    this.#generations = generations;
    this.machine = machine;
  }

  static async open(place: Place): Promise<Replica> {
    const clock = new TickedClock();
    const disk = new PowerDisk();
    // Small tables are meant to fill many levels, so they get the large values too.
    const openEngine = async (path: string): Promise<Engine> =>
      place.hasSmallTables
        ? await LevelEngine.open({ path, ...smallTables }, { clock })
        : await openDiskEngine({ path, fileBytesMax: 2 * mib }, { disk, clock });
    const generations = await Generations.open(
      { directory: place.directory },
      { disk, openEngine, logger: silentLogger },
    );
    // The next apply or checkpoint throws the failure.
    const deps = {
      directory: generations,
      clock,
      logger: silentLogger,
      onFatal: (): void => undefined,
    };
    return new Replica(place, generations, await KvStateMachine.open(options, deps), {
      clock,
      disk,
    });
  }

  /** The deepest level that a compaction has filled since the engine was opened, from LevelDB's own log. */
  get deepestLevel(): number {
    const log = readFileSync(join(dirname(this.#generations.files.directory), 'LOG'), 'latin1');
    const counts = log.match(/(?<=files\[ )[\d ]+(?= \])/g)?.at(-1) ?? '';
    return Math.max(
      0,
      counts.split(' ').findLastIndex((count) => Number(count) > 0),
    );
  }

  /** Collects the oldest value file, beside any checkpoint. Returns false if there is none. */
  async collectValues(): Promise<boolean> {
    const { engine } = this.#generations;
    if (!(engine instanceof ValueLogEngine)) return false;
    const [oldest] = engine.fileLengths.keys();
    if (oldest === undefined) return false;
    return await engine.collect(oldest);
  }

  /** Rethrows any error that the cut does not explain. */
  readonly ignoreCut = (error: unknown): void => {
    if (!(this.disk.isCut && error instanceof IoError)) throw error;
  };

  /** Cuts the power, unless that has happened, and starts again. */
  async losePower(random: Random): Promise<Replica> {
    this.disk.cutAfter(-1);
    await this.machine.checkpoint().catch(this.ignoreCut);
    await this.machine.close();
    this.disk.loseUnsynced(random);
    const next = await Replica.open(this.#place);
    if (next.machine.lastApplied < this.machine.durableIndex)
      throw new Violation(`a power cut undid the checkpoint of entry ${this.machine.durableIndex}`);
    if (readdirSync(this.#place.directory).some((name) => name.startsWith('outgoing')))
      throw new Violation('the links of a snapshot outlived a restart');
    return next;
  }

  /** A crash loses what was applied since the last one. */
  async restart(how: 'clean' | 'crash'): Promise<Replica> {
    if (how === 'crash') {
      await this.machine.whenDrained();
      // The last checkpoint writes its change log and then fails at the engine.
      await this.#generations.engine.close();
      await this.machine.checkpoint().catch(() => undefined);
    }
    await this.machine.close();
    return await Replica.open(this.#place);
  }
}
