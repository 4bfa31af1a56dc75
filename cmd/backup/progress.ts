import { formatBytes } from '../../base/format.ts';
import { ProgressLine } from '../common/progress-line.ts';
import type { BackupContext } from './context.ts';

/** Counts bytes, and shows the count. */
export class Progress extends ProgressLine {
  bytes = 0;
  readonly #verb: string;

  constructor(verb: string, context: Pick<BackupContext, 'io' | 'clock' | 'options'>) {
    super(context);
    this.#verb = verb;
  }

  readonly add = (bytes: number): void => {
    this.bytes += bytes;
    this.show(`${this.#verb}: ${formatBytes(this.bytes)}`);
  };
}
