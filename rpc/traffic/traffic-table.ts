/**
 * Sums calls by database, operation and the key part that follows a prefix. That part may be an id, so a full table
 * folds its lighter half into rows for "any other part". A busy part keeps its row, and every call stays in some row.
 */
import { lengthOfKeyParts } from '../../api/model/index.ts';
import type { DatabaseNumber } from '../../base/brand.ts';
import { compareBytes } from '../../base/byte-arrays.ts';
import { RowScope } from '../../protos/gen/admin.ts';
import type { MeteredCall } from '../request-meter.ts';
import type { Touch } from './touches.ts';

/** Half of them stay in a fold, which includes every row with 1/64 of any of the four measures. */
const partRowsMax = 512;
const measures = ['calls', 'entries', 'bytes', 'timeMs'] as const;

type Row = Record<(typeof measures)[number], number> & {
  readonly database: DatabaseNumber;
  readonly operation: string;
  readonly scope: RowScope;
  /** Encoded, as Latin-1 text. A view would keep its whole request in memory. */
  readonly part: string;
};

export class TrafficTable {
  readonly #prefix: readonly Uint8Array[];
  readonly #parts = new Map<string, Row>();
  /** At most three for each database and operation. */
  readonly #others = new Map<string, Row>();

  /** `prefix` has encoded parts, of which an empty one matches any part. */
  constructor(prefix: readonly Uint8Array[]) {
    this.#prefix = prefix;
  }

  get rows(): readonly Readonly<Row>[] {
    return [...this.#parts.values(), ...this.#others.values()];
  }

  /** The keys of a call share its count and its time evenly, so that rows still add up when they are folded. */
  add(database: DatabaseNumber, call: MeteredCall, touches: readonly Touch[]): void {
    const share = call.isContinued ? 0 : 1 / Math.max(1, touches.length);
    const count = (row: Row): void => {
      row.calls += share;
      row.timeMs += share * call.durationMs;
    };
    if (touches.length === 0 && this.#prefix.length === 0)
      count(this.#rowOf(database, call.operation, RowScope.ROW_SCOPE_NO_KEY));
    for (const { operation, key, entries, bytes } of touches) {
      const part = this.#nextPartOf(key);
      if (part === undefined) continue;
      const scope = part === '' ? RowScope.ROW_SCOPE_PREFIX : RowScope.ROW_SCOPE_PART;
      const row = this.#rowOf(database, operation, scope, part);
      count(row);
      row.entries += entries;
      row.bytes += bytes;
      if (this.#parts.size >= partRowsMax) this.#fold();
    }
  }

  /** Returns undefined for a key outside the prefix, and the empty string for the prefix itself. */
  #nextPartOf(key: Uint8Array): string | undefined {
    let rest = key;
    for (const wanted of this.#prefix) {
      const length = lengthOfKeyParts(rest, 1);
      if (length === undefined) return undefined;
      if (wanted.length > 0 && compareBytes(wanted, rest.subarray(0, length)) !== 0)
        return undefined;
      rest = rest.subarray(length);
    }
    const length = lengthOfKeyParts(rest, 1) ?? 0;
    return Buffer.from(rest.buffer, rest.byteOffset, length).toString('latin1');
  }

  #rowOf(database: DatabaseNumber, operation: string, scope: RowScope, part = ''): Row {
    const rows = scope === RowScope.ROW_SCOPE_PART ? this.#parts : this.#others;
    const name = `${database} ${operation} ${scope} ${part}`;
    let row = rows.get(name);
    if (row === undefined) {
      row = { database, operation, scope, part, calls: 0, entries: 0, bytes: 0, timeMs: 0 };
      rows.set(name, row);
    }
    return row;
  }

  #fold(): void {
    const totals = { calls: 1, entries: 1, bytes: 1, timeMs: 1 };
    for (const row of this.#parts.values())
      for (const measure of measures) totals[measure] += row[measure];
    const lightest = [...this.#parts]
      .map(([name, row]) => {
        const share = Math.max(...measures.map((measure) => row[measure] / totals[measure]));
        return { name, row, share };
      })
      // Of equal rows the older go, so that a part which becomes busy later gets a row.
      .toSorted((a, b) => a.share - b.share)
      .slice(0, partRowsMax / 2);
    for (const { name, row } of lightest) {
      this.#parts.delete(name);
      const rest = this.#rowOf(row.database, row.operation, RowScope.ROW_SCOPE_OTHER_PARTS);
      for (const measure of measures) rest[measure] += row[measure];
    }
  }
}
