/** What the result of one read depends on. An entry that touches none of it leaves the result as it is (G-6). */
import type { KeyText } from '../model/keyspace.ts';
import { textOfBytes, userDataPrefix } from '../model/keyspace.ts';
import type { Span } from '../read/range-scan.ts';
import type { KeyRange } from '../read/reader.ts';
import { spanOf } from '../read/reader.ts';

export class Footprint {
  readonly keys: KeyText[] = [];
  readonly spans: Span[] = [];
  /** No entry that the read found expires earlier. One that had expired before stays so, and does not count. */
  expiresAt = Infinity;

  addKey(database: number, key: Uint8Array): void {
    this.keys.push(userDataPrefix(database) + textOfBytes(key));
  }

  /** A list that stopped at its limit passes its `lastKey`, in the form of `ListedEntry.key`: it ignores the rest. */
  addRange(range: KeyRange, lastKey?: string): void {
    const { start, end } = spanOf(range);
    const last = lastKey === undefined ? undefined : userDataPrefix(range.database) + lastKey;
    if (last === undefined) this.spans.push({ start, end });
    else this.spans.push(range.reverse ? { start: last, end } : { start, end: `${last}\0` });
  }

  /** Adds all keys under an encoded prefix. */
  addPrefix(database: number, prefix: Uint8Array): void {
    const start = userDataPrefix(database) + textOfBytes(prefix);
    const end = `${start}\xff`;
    // The thousand keys of one get may all name the same index.
    if (!this.spans.some((span) => span.start === start && span.end === end))
      this.spans.push({ start, end });
  }

  addDeadline(expiresAt: number | undefined): void {
    if (expiresAt !== undefined && expiresAt < this.expiresAt) this.expiresAt = expiresAt;
  }

  copy(): Footprint {
    const copy = new Footprint();
    copy.keys.push(...this.keys);
    copy.spans.push(...this.spans);
    copy.expiresAt = this.expiresAt;
    return copy;
  }
}
