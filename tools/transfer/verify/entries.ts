/** Walks through the source's and the database's entries together, in key order. */
import { countOf } from '../../../base/format.ts';
import { readHeader } from '../blobs.ts';
import { invalidSource } from '../errors.ts';
import { describe, type Cut, type Entry, type Pages } from '../item.ts';
import type { Expiries } from './expiries.ts';
import type { Findings } from './findings.ts';
import { isEqualValue } from './values.ts';

/** A part leaves room in one page of KV Connect for more entries. */
const part = { entriesMax: 950, bytesMax: 2 * 1024 * 1024 };

type Context = {
  readonly expiries: Expiries;
  readonly findings: Findings;
  readonly now: () => number;
  readonly onProgress: (count: number) => void;
};

/** Returns the number of the source's entries that have not expired. */
export async function compareEntries(
  source: Pages<Entry>,
  database: Pages<Entry>,
  context: Context,
): Promise<number> {
  await using wanted = new Cursor(inKeyOrder(source));
  await using target = new Cursor(database);
  let [count, expiredCount, nowMs] = [0, 0, 0];
  for (;;) {
    if (wanted.needsPage || target.needsPage) {
      await wanted.load();
      await target.load();
      // After the read, so that an entry that the read has missed by its expiry counts as expired.
      nowMs = context.now();
      context.onProgress(count);
    }
    const [one, other] = [wanted.entry, target.entry];
    if (one === undefined && other === undefined) break;
    const order = one && other ? Buffer.compare(one.key, other.key) : one ? -1 : 1;
    const [own, copy] = [
      order <= 0 ? wanted.take(nowMs) : undefined,
      order >= 0 ? target.take(nowMs) : undefined,
    ];
    if (own !== undefined) count += 1;
    else if (order <= 0) expiredCount += 1;
    compare(own, copy, nowMs, context);
  }
  // A wrong field for the expiry would otherwise lose every entry without a word.
  if (expiredCount > 0)
    context.findings.notCompared.add(
      `${countOf(expiredCount, 'entry')} of the source, whose time has passed`,
    );
  return count;
}

function compare(
  wanted: Entry | undefined,
  target: Entry | undefined,
  nowMs: number,
  { expiries, findings }: Context,
): void {
  if (wanted === undefined) {
    if (target !== undefined) findings.add('extra', () => describe(target));
    return;
  }
  const name = (): string => describe({ key: wanted.key });
  const problem = expiries.compare(wanted, target, nowMs);
  if (target === undefined) return findings.add(problem ?? 'missing', name);
  if (problem !== undefined) findings.add(problem, name);
  if (isEqualValue(wanted.value, target.value)) return;
  // `Blobs` compares what two headers stand for.
  if (!readHeader(wanted.value) || !readHeader(target.value)) findings.add('value', name);
}

/** Returns keys of the database, at which several parts of a remote source can be read at once. */
export async function findCuts(database: Pages<Entry>): Promise<readonly Cut[]> {
  const cuts: Cut[] = [];
  let [count, bytes] = [0, 0];
  for await (const page of database) {
    for (const { key, value } of page) {
      count += 1;
      bytes += key.length + value.bytes.length;
      if (count < part.entriesMax && bytes < part.bytesMax) continue;
      // A copy, because the key shares the memory of its page.
      cuts.push({ lastKey: Uint8Array.from(key), count });
      [count, bytes] = [0, 0];
    }
  }
  return cuts;
}

async function* inKeyOrder(pages: Pages<Entry>): Pages<Entry> {
  let last: Entry | undefined;
  for await (const page of pages) {
    for (const entry of page) {
      if (last && Buffer.compare(last.key, entry.key) >= 0)
        throw invalidSource(
          `${describe(entry)} comes after ${describe(last)}, which is out of order`,
        );
      last = entry;
    }
    yield page;
  }
}

/** Waits only between pages, because an `await` for each entry would cost more than the comparison. */
class Cursor {
  readonly #pages: AsyncIterator<readonly Entry[], unknown>;
  #page: readonly Entry[] = [];
  #at = 0;
  #isDone = false;

  constructor(pages: Pages<Entry>) {
    this.#pages = pages[Symbol.asyncIterator]();
  }

  get entry(): Entry | undefined {
    return this.#page[this.#at];
  }

  get needsPage(): boolean {
    return this.#at === this.#page.length && !this.#isDone;
  }

  async load(): Promise<void> {
    while (this.needsPage) {
      const next = await this.#pages.next();
      if (next.done === true) this.#isDone = true;
      else [this.#page, this.#at] = [next.value, 0];
    }
  }

  /** Goes past the entry, and returns the entry unless it has expired. */
  take(nowMs: number): Entry | undefined {
    const entry = this.#page[this.#at++];
    return (entry?.expireAtMs ?? Infinity) > nowMs ? entry : undefined;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#pages.return?.();
  }
}
