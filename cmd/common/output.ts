/**
 * Prints results in the format selected by `--output`. Lists are printed chunk by chunk to bound memory, so a table
 * takes its column widths from the first chunk.
 */
import { formatTime } from '../../base/format.ts';
import type { KeyPart } from '../../api/model/index.ts';
import { keyToJson, valueToJson } from '../../api/tagged-json/index.ts';
import type { WatchState, ClientEntry, ReadAt } from '../../client/core/index.ts';
import { formatChanges } from '../kv/change-display.ts';
import { formatKey } from '../kv/key-syntax.ts';
import type { CommandIo } from './command-io.ts';
import type { GlobalOptions } from './global-options.ts';
import { columnWidths, fitColumns, formatRow } from './table.ts';
import { bold } from './terminal-text.ts';
import { valueToRaw, valueToText } from '../kv/value-display.ts';

export { formatTable } from './table.ts';

/** Values are truncated to this length on a terminal, but never in a pipe. */
const terminalValueCharactersMax = 100;

export class Output {
  readonly #io: CommandIo;
  readonly #options: GlobalOptions;
  readonly #decodeKey: (bytes: Uint8Array) => readonly KeyPart[];
  #widths: readonly number[] | undefined;
  #entryCount = 0;

  constructor(
    io: CommandIo,
    options: GlobalOptions,
    decodeKey: (bytes: Uint8Array) => readonly KeyPart[],
  ) {
    this.#io = io;
    this.#options = options;
    this.#decodeKey = decodeKey;
  }

  /** Prints one result: `json` in the JSON formats, otherwise `text`. */
  async printResult(text: string, json: unknown): Promise<void> {
    const { format } = this.#options;
    const asJson = format === 'json' || format === 'ndjson';
    await this.#io.writeOut(`${asJson ? JSON.stringify(json) : text}\n`);
  }

  /** Prints a message to stderr, unless `--quiet` is set. */
  note(text: string): void {
    if (!this.#options.quiet) this.#io.writeError(`${text}\n`);
  }

  /** Prints the result of a get. In JSON that is an object for one key, and an array for several. */
  async printGet(entries: readonly ClientEntry[], readAt?: ReadAt): Promise<void> {
    const found = entries.filter((entry) => entry.versionstamp !== undefined);
    if (this.#options.format === 'json') {
      const all = entries.map((entry) => ({ ...this.#toJson(entry), ...readAtToJson(readAt) }));
      await this.#io.writeOut(`${JSON.stringify(all.length === 1 ? all[0] : all, null, 2)}\n`);
    } else if (this.#options.format === 'ndjson') {
      await this.printEntries(entries);
    } else {
      await this.printEntries(found);
    }
  }

  /** Prints one snapshot of a watch or a live list. All formats except raw include missing entries. */
  async printSnapshot({
    entries,
    versionstamp,
  }: Pick<WatchState, 'versionstamp'> & {
    readonly entries: readonly (ClientEntry & { readonly changed?: boolean })[];
  }): Promise<void> {
    const { format } = this.#options;
    if (format === 'json' || format === 'ndjson') {
      const state = {
        ...readAtToJson({ versionstamp, stalenessMs: undefined }),
        entries: entries.map((entry) => ({ ...this.#toJson(entry), changed: entry.changed })),
      };
      const text = JSON.stringify(state, null, format === 'json' ? 2 : undefined);
      await this.#io.writeOut(`${text}\n`);
    } else if (format === 'raw') {
      await this.printEntries(entries.filter((entry) => entry.versionstamp !== undefined));
    } else {
      if (this.#widths !== undefined) await this.#io.writeOut('\n');
      await (entries.length === 0 ? this.#io.writeOut('no entries\n') : this.#rows(entries));
    }
  }

  /** Prints the changes or the resync event of a range watch. */
  async printChanges(event: Parameters<typeof formatChanges>[0], hasTimes: boolean): Promise<void> {
    const { format } = this.#options;
    await this.#io.writeOut(formatChanges(event, format, this.#decodeKey, hasTimes));
  }

  /** Must be followed by `endList`. */
  async beginList(): Promise<void> {
    if (this.#options.format === 'json') await this.#io.writeOut('{"entries":[');
  }

  /** Prints one chunk of a list. */
  async printEntries(entries: readonly ClientEntry[]): Promise<void> {
    if (entries.length === 0) return;
    switch (this.#options.format) {
      case 'json':
        await this.#io.writeOut(
          entries
            .map((entry, position) => {
              const isFirst = this.#entryCount === 0 && position === 0;
              return `${isFirst ? '' : ','}\n${JSON.stringify(this.#toJson(entry))}`;
            })
            .join(''),
        );
        break;
      case 'ndjson':
        await this.#io.writeOut(
          entries.map((entry) => `${JSON.stringify(this.#toJson(entry))}\n`).join(''),
        );
        break;
      case 'raw':
        for (const { key, value } of entries) {
          await this.#io.writeOut(
            value === undefined ? `${formatKey(this.#decodeKey(key))}\n` : valueToRaw(value),
          );
        }
        break;
      case 'table':
        await this.#rows(entries);
        break;
    }
    this.#entryCount += entries.length;
  }

  /** `cursor` is where to resume; it is empty if the range is exhausted. */
  async endList(cursor: string, readAt?: ReadAt): Promise<void> {
    if (this.#options.format === 'json') {
      const rest = JSON.stringify({ cursor, ...readAtToJson(readAt) });
      await this.#io.writeOut(`\n],${rest.slice(1)}\n`);
    } else if (cursor !== '') {
      this.note(`more: --cursor ${cursor}`);
    } else if (this.#entryCount === 0 && this.#io.stdoutIsTerminal) {
      this.note('no entries');
    }
  }

  async #rows(entries: readonly ClientEntry[]): Promise<void> {
    const hasExpiry = entries.some(({ expireAtMs }) => expireAtMs !== undefined);
    const header = ['KEY', 'VALUE', 'VERSIONSTAMP', ...(hasExpiry ? ['EXPIRES'] : [])];
    if (entries.some(({ primaryKey }) => primaryKey !== undefined)) header.push('PRIMARY KEY');
    const rows = entries.map(({ key, value, versionstamp, expireAtMs, primaryKey }) => [
      formatKey(this.#decodeKey(key)),
      value === undefined ? '' : this.#shorten(valueToText(value)),
      versionstamp === undefined ? '' : Buffer.from(versionstamp).toString('hex'),
      ...(expireAtMs === undefined ? [] : [expireAtMs === null ? 'never' : formatTime(expireAtMs)]),
      ...(primaryKey === undefined ? [] : [formatKey(this.#decodeKey(primaryKey))]),
    ]);
    const first = this.#widths === undefined;
    const options = this.#options;
    const all = [header, ...rows];
    // A terminal shortens what exceeds its column, so there a later chunk may widen a column.
    if (options.columns !== undefined) this.#widths = columnWidths(all, this.#widths);
    this.#widths ??= columnWidths(all).map((width) => Math.min(width, 120));
    const widths = fitColumns(header, rows, this.#widths, options);
    const format = (row: readonly string[]): string => formatRow(row, header, widths, options);
    const lines = rows.map((row) => `${format(row)}\n`).join('');
    const head = first && !options.quiet ? `${bold(format(header), options)}\n` : '';
    await this.#io.writeOut(head + lines);
  }

  #toJson({
    key,
    value,
    versionstamp,
    expireAtMs,
    primaryKey,
  }: ClientEntry): Readonly<Record<string, unknown>> {
    return {
      key: keyToJson(this.#decodeKey(key)),
      ...(value === undefined ? {} : { value: valueToJson(value) }),
      versionstamp: versionstamp === undefined ? null : Buffer.from(versionstamp).toString('hex'),
      ...(expireAtMs !== undefined && {
        expireAt: expireAtMs === null ? null : formatTime(expireAtMs),
      }),
      ...(primaryKey !== undefined && { primaryKey: keyToJson(this.#decodeKey(primaryKey)) }),
    };
  }

  #shorten(text: string): string {
    if (!this.#io.stdoutIsTerminal || text.length <= terminalValueCharactersMax) return text;
    // Do not split a surrogate pair.
    const whole = text.slice(0, terminalValueCharactersMax - 1).replace(/[\uD800-\uDBFF]$/, '');
    return `${whole}…`;
  }
}

function readAtToJson(readAt: ReadAt | undefined): Readonly<Record<string, unknown>> {
  const { versionstamp, stalenessMs } = readAt ?? {};
  return {
    ...(versionstamp !== undefined && {
      readVersionstamp: Buffer.from(versionstamp).toString('hex'),
    }),
    ...(stalenessMs !== undefined && { stalenessMs }),
  };
}
