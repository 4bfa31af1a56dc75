/** Collects what a verification finds, in bounded memory. */

const namedMax = 5;

/** In the order of the report. */
const headings = {
  missing: 'the database lacks',
  expired: 'the database lacks, perhaps because of --expire,',
  value: 'the value differs for',
  blob: 'the content of the blob differs for',
  expiry: 'the expiry differs for',
  unexplained: 'neither the source nor --expire gives an expiry to',
  renewed: 'the expiry is outdated, because the source has since written',
  extra: 'the source lacks',
  missingMessages: 'the database lacks queued messages:',
  extraMessages: 'the source lacks queued messages:',
  movedMessages: 'the database has queued messages with other retries or at another time:',
  sequence: 'the messages, their times or their order differ for',
  definition: 'the definition differs for',
  unready: 'the database has not built',
} as const;

export type Difference = keyof typeof headings;

export class Findings {
  /** What could not be compared, and why. */
  readonly notCompared = new Set<string>();
  readonly #found = new Map<string, { count: number; readonly named: string[] }>();

  /** `name` is called only for the first few differences of a kind. */
  add(kind: Difference, name: () => string): void {
    const found = this.#found.get(kind) ?? { count: 0, named: [] };
    this.#found.set(kind, found);
    if ((found.count += 1) <= namedMax) found.named.push(name());
  }

  has(kind: Difference): boolean {
    return this.#found.has(kind);
  }

  /** Returns a sentence for each kind of difference that was found. */
  describe(): string[] {
    return Object.entries(headings).flatMap(([kind, heading]) => {
      const found = this.#found.get(kind);
      if (found === undefined) return [];
      const rest = found.count - found.named.length;
      return `${heading} ${found.named.join(', ')}${rest > 0 ? ` and ${rest} more` : ''}`;
    });
  }
}
