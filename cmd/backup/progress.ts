import { ProgressMeter } from '../../base/progress-meter.ts';
import { formatBytes } from '../../base/format.ts';
import { ProgressLine } from '../common/progress-line.ts';
import type { BackupContext } from './context.ts';
import { describeShare } from './describe.ts';

/** Counts bytes, and shows the count. Once the whole work is known, also shows the part that is done and the time left. */
export class ByteProgress extends ProgressLine {
  bytes = 0;
  readonly #verb: string;
  readonly #context: Pick<BackupContext, 'io' | 'clock'>;
  #meter: ProgressMeter;
  #total = 0;
  /** Undefined if the work is counted in `bytes`. */
  #done: number | undefined;

  constructor(verb: string, context: Pick<BackupContext, 'io' | 'clock' | 'options'>) {
    super(context);
    this.#verb = verb;
    this.#context = context;
    this.#meter = new ProgressMeter(context.clock);
  }

  /** With `done`, the work has another unit than `bytes`. */
  readonly expect = (total: number, done?: number): void => {
    this.#total = total;
    this.#done = done;
  };

  /** Sets the count, without taking the difference for speed. */
  readonly jumpTo = (bytes: number): void => {
    this.bytes = bytes;
    this.#meter = new ProgressMeter(this.#context.clock);
  };

  readonly add = (bytes: number): void => {
    this.bytes += bytes;
    const [done, total] = [this.#done ?? this.bytes, this.#total];
    this.#meter.record(done);
    const share =
      total > 0 ? `, ${describeShare(done, total, this.#meter.remainingMs(total))}` : '';
    this.show(`${this.#verb}: ${formatBytes(this.bytes)}${share}`);
  };

  /** Unlike a note, this is printed in every format. */
  readonly warn = (text: string): void => {
    this.clear();
    this.#context.io.writeError(`warning: ${text}\n`);
  };
}
