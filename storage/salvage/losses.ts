/** What a salvaged state lacks. The file `state/SALVAGE` keeps the list, and marks the state as salvaged for good. */
import type { Disk } from '../disk/disk.ts';
import { replaceFile } from '../disk/replace-file.ts';
import { readUnlessUnreadable } from '../disk/unreadable.ts';
import { UnrepairableError } from '../errors.ts';
import { decodeSealedText, encodeSealedText } from '../sealed-text.ts';

export const lossesName = 'SALVAGE';
const TITLE = 'kvorum salvage 1';
const FIELDS = ['ranges', 'notes', 'tokens'] as const;

/** Beyond this number, the closest ranges are joined. So all ranges fit in one response. */
const lostRangesMax = 400;

/** Storage keys, both inclusive. A record in the range may be missing, outdated, or back after its deletion. */
export type LostRange = readonly [first: string, last: string];

export class Losses {
  /** Sentences about the losses that no range describes. */
  readonly notes = new Set<string>();
  /** The state has no admin token, but may have had an admin token. */
  lacksAdminToken = false;
  #ranges: LostRange[] = [];

  /** Returns undefined unless the state in `directory` is salvaged. */
  static async read(directory: string, disk: Disk): Promise<Losses | undefined> {
    const path = `${directory}/${lossesName}`;
    const bytes = await readUnlessUnreadable(disk, path);
    if (bytes === undefined) return undefined;
    const text = decodeSealedText(bytes, TITLE, FIELDS);
    if (text.kind !== 'valid') {
      throw new UnrepairableError(
        `${path} is damaged, or was written by a later version of Kvorum, so an export could not name what is lost. ` +
          'Salvage a copy of the first directory in before-salvage.',
      );
    }
    const [ranges = [], notes = [], tokens = []] = text.values.map((list) =>
      list === '' ? [] : list.split('\t'),
    );
    const losses = new Losses();
    for (const range of ranges) {
      const [first = '', last = ''] = range
        .split('-')
        .map((hex) => Buffer.from(hex, 'hex').toString('latin1'));
      losses.add([first, last]);
    }
    for (const note of notes) losses.notes.add(note);
    losses.lacksAdminToken = tokens.includes('lost');
    return losses;
  }

  async store(directory: string, disk: Disk): Promise<void> {
    const ranges = this.ranges.map((range) =>
      range.map((key) => Buffer.from(key, 'latin1').toString('hex')).join('-'),
    );
    const bytes = encodeSealedText(TITLE, [
      [FIELDS[0], ranges.join('\t')],
      [FIELDS[1], [...this.notes].join('\t')],
      [FIELDS[2], this.lacksAdminToken ? 'lost' : 'kept'],
    ]);
    await replaceFile(disk, { directory, name: lossesName }, bytes);
  }

  /** Ascending and disjoint. */
  get ranges(): readonly LostRange[] {
    return joinRanges(this.#ranges);
  }

  get isEmpty(): boolean {
    return this.#ranges.length === 0 && this.notes.size === 0;
  }

  add([first, last]: LostRange): void {
    // The marker of a manual compaction is the only key outside latin1. No record has such a key.
    this.#ranges.push([first.replace(/\u0100$/, '\xff'), last.replace(/\u0100$/, '\xff\xff')]);
    if (this.#ranges.length > 2 * lostRangesMax) this.#ranges = joinRanges(this.#ranges);
  }

  overlaps([from, to]: LostRange): boolean {
    return this.#ranges.some(([first, last]) => first <= to && from <= last);
  }

  overlapsPrefix(prefix: string): boolean {
    return this.overlaps([prefix, `${prefix}\u0100`]);
  }
}

function joinRanges(ranges: readonly LostRange[]): LostRange[] {
  const sorted = ranges.toSorted(([a], [b]) => Number(a > b) - Number(a < b));
  const disjoint = joinWhere(sorted, ([, last], [first]) => first <= last);
  const closest = new Set(
    disjoint
      .slice(1)
      .map((range, before) => ({ range, shared: sharedLength(disjoint[before]?.[1], range[0]) }))
      .toSorted((a, b) => a.shared - b.shared)
      .slice(lostRangesMax - 1)
      .map(({ range }) => range),
  );
  return joinWhere(disjoint, (_, range) => closest.has(range));
}

function joinWhere(
  ranges: readonly LostRange[],
  joins: (before: LostRange, range: LostRange) => boolean,
): LostRange[] {
  const joined: LostRange[] = [];
  for (const range of ranges) {
    const before = joined.at(-1);
    if (before === undefined || !joins(before, range)) joined.push(range);
    else if (range[1] > before[1]) joined[joined.length - 1] = [before[0], range[1]];
  }
  return joined;
}

function sharedLength(a: string | undefined, b: string): number {
  let length = 0;
  while (length < b.length && a?.[length] === b[length]) length += 1;
  return length;
}
