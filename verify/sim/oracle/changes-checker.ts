/**
 * Checks one change feed reader against the log. It must receive exactly the commits in its range since its last
 * position, whole, in order and once, or else a resync.
 */
import type { Findings } from '../world/findings.ts';
import type { ChangeModel, ModelCommit } from './model/change-model.ts';
import type { ModelRange } from './model/model-key.ts';

export type CheckedReader = {
  /** The reader's name in violation messages. */
  readonly name: string;
  readonly range: ModelRange;
  /** If false, the reader gets a resync in place of a range deletion. */
  readonly rangeDeletes: boolean;
};

export class ChangesChecker {
  readonly #reader: CheckedReader;
  readonly #deps: { readonly changes: ChangeModel; readonly findings: Findings };
  /** The index up to which all commits were delivered. Undefined if the node chooses the start. */
  #position: number | undefined;
  #sinceMs: number | undefined;
  /** Commits received. */
  count = 0;

  constructor(
    reader: CheckedReader,
    deps: { readonly changes: ChangeModel; readonly findings: Findings },
  ) {
    this.#reader = reader;
    this.#deps = deps;
  }

  get position(): number | undefined {
    return this.#position;
  }

  /** The reader subscribes again from `since`, or from a time that the log has reached. */
  begin(since: number | undefined, sinceMs?: number): void {
    this.#position = since;
    this.#sinceMs = sinceMs;
  }

  /** A node claims that its history, which begins after `index`, has every commit from `timeMs` on. */
  onOldest(index: number, timeMs: number): void {
    const { findings, changes } = this.#deps;
    const lost = changes.between({ after: 0, upTo: index }, this.#reader.range).at(-1);
    findings.require(
      lost === undefined || changes.timeOf(lost.index) < timeMs,
      'changes',
      () =>
        `${this.#reader.name} is told that no commit since ${timeMs} is missing, but ${lost?.index} is`,
    );
  }

  /** A feed until now has ended. Entry `floor` was committed before the call. */
  onEnd(floor: number): void {
    this.#deps.findings.require(
      (this.#position ?? -1) >= floor,
      'changes',
      () => `${this.#reader.name} ends at index ${this.#position}, before ${floor}`,
    );
  }

  /** Only a commit without a time may be delivered although it is too early. */
  #checkStart(position: number, sinceMs: number): void {
    const { findings, changes } = this.#deps;
    const wrong = changes
      .between({ after: 0, upTo: Infinity }, this.#reader.range)
      .find(({ index, timeMs = Infinity }) =>
        index <= position ? changes.timeOf(index) >= sinceMs : timeMs < sinceMs,
      );
    findings.require(
      wrong === undefined,
      'changes',
      () =>
        `${this.#reader.name} starts the time ${sinceMs} at index ${position}, on the wrong side of ${wrong?.index}`,
    );
  }

  /** The reader receives `commits` as everything up to index `upTo`. */
  onCommits(commits: readonly ModelCommit[], upTo: number): void {
    if (this.#position === undefined && this.#sinceMs !== undefined)
      this.#checkStart(upTo, this.#sinceMs);
    const after = this.#position ?? upTo;
    this.#position = upTo;
    this.count += commits.length;
    const { name, range, rangeDeletes } = this.#reader;
    const { findings, changes } = this.#deps;
    findings.require(
      upTo >= after,
      'changes',
      () => `${name} moves backwards from index ${after} to ${upTo}`,
    );
    findings.require(
      rangeDeletes || commits.every(({ ranges }) => ranges.length === 0),
      'changes',
      () => `${name} receives a range deletion that it has not requested`,
    );
    const expected = changes.between({ after, upTo }, range).map(describe).join('; ');
    const received = commits.map(describe).join('; ');
    findings.require(
      received === expected,
      'changes',
      () => `${name} receives ${received} for indexes ${after} to ${upTo}; expected ${expected}`,
    );
  }

  /** The reader is notified that it may have missed commits, and continues after `upTo`. */
  onResync(reason: string, upTo: number): void {
    const { name, range, rangeDeletes } = this.#reader;
    const { findings, changes } = this.#deps;
    findings.require(
      reason !== 'neverReached',
      'changes',
      () => `${name} is notified that the log never reached index ${this.#position}`,
    );
    if (reason === 'rangeDeleted') {
      const [next] = changes.between({ after: this.#position ?? upTo, upTo }, range);
      findings.require(
        !rangeDeletes && next !== undefined && next.ranges.length > 0,
        'changes',
        () => `${name} gets a needless resync for a range deletion after index ${this.#position}`,
      );
    }
    this.#position = upTo;
  }

  /** True if the reader has received every commit so far. */
  get isCurrent(): boolean {
    const { changes } = this.#deps;
    const after = this.#position;
    return (
      after !== undefined &&
      changes.between({ after, upTo: Infinity }, this.#reader.range).length === 0
    );
  }
}

/** Formats a commit, keeping the key order so that it is compared too. */
function describe({ index, timeMs, ranges, changes }: ModelCommit): string {
  const texts = [
    ...ranges.map(({ start, end }) => `${encodeURI(start)} to ${encodeURI(end)} deleted`),
    ...[...changes].map(([key, { kind, value = '', expiresAt }]) => {
      const expiry = expiresAt === undefined ? '' : ` until ${expiresAt}`;
      return `${encodeURI(key)} ${kind} ${encodeURI(String(value))}${expiry}`;
    }),
  ];
  return `${index} at ${timeMs}: ${texts.join(', ')}`;
}
