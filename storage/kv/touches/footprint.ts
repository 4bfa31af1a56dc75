/** What the result of one read depends on. An entry that touches none of it leaves the result as it is (G-6). */
import type { DatabaseNumber } from '../../../base/brand.ts';
import type { KeyText } from '../model/keyspace.ts';
import { textOfBytes, touchedPrefix } from '../model/keyspace.ts';
import type { Span } from '../scan/range-scan.ts';
import type { KeyRange } from '../read/reader.ts';

export class Footprint {
  readonly keys: KeyText[] = [];
  readonly spans: Span[] = [];
  /** No entry that the read found expires earlier. One that had expired before stays so, and does not count. */
  expiresAt = Infinity;

  addKey(database: DatabaseNumber, key: Uint8Array): void {
    this.keys.push(touchedPrefix(database) + textOfBytes(key));
  }

  /** A list that stopped at its limit passes its `lastKey`, in the form of `ListedEntry.key`: it ignores the rest. */
  addRange(range: KeyRange, lastKey?: string): void {
    const prefix = touchedPrefix(range.database);
    const start = prefix + textOfBytes(range.start);
    const end = prefix + textOfBytes(range.end);
    const last = lastKey === undefined ? undefined : prefix + lastKey;
    if (last === undefined) this.spans.push({ start, end });
    else this.spans.push(range.reverse ? { start: last, end } : { start, end: `${last}\0` });
  }

  /** Adds all keys under an encoded prefix. */
  addPrefix(database: DatabaseNumber, prefix: Uint8Array): void {
    const start = touchedPrefix(database) + textOfBytes(prefix);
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
