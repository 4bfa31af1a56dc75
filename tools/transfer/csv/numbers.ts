/** Reads numbers as spreadsheets save them: with a decimal point or comma, and perhaps with separated thousands. */
import { parseNumber } from '../../../api/tagged-json/index.ts';
import { decimalMarkOf } from './columns.ts';

const marks = ['.', ','] as const;
export type DecimalMark = (typeof marks)[number];

const patterns = {
  '.': /^[+-]?(?:\d*(?:\.\d*)?(?:e[+-]?\d+)?|[1-9]\d{0,2}(?:[,\s'’]\d{3})+(?:\.\d*)?)$/i,
  ',': /^[+-]?(?:\d*(?:,\d*)?(?:e[+-]?\d+)?|[1-9]\d{0,2}(?:[.\s'’]\d{3})+(?:,\d*)?)$/i,
};
const advice = 'choose point or comma in --decimal';

/** Reads the numbers of one file, which must agree on the decimal mark. */
export class NumberReader {
  readonly #given: DecimalMark | undefined;
  readonly #exported: DecimalMark | undefined;
  #seen: DecimalMark | undefined;
  #hasAmbiguous = false;

  /** An export separates no thousands, so its own decimal mark is never ambiguous. */
  constructor(given: DecimalMark | undefined, exportSeparator: string | undefined) {
    this.#given = given;
    if (exportSeparator === ',' || exportSeparator === ';')
      this.#exported = decimalMarkOf(exportSeparator);
  }

  /** A number such as 1.250 was shown, and no other has settled the mark yet. */
  get isAmbiguous(): boolean {
    return this.#hasAmbiguous && this.#seen === undefined;
  }

  /** Learns the mark from a cell, before any earlier ambiguous cell is read. */
  show(cell: string): void {
    if ((this.#given ?? this.#seen) !== undefined || !/[.,]/.test(cell)) return;
    const [mark, other] = marksOf(cell.trim());
    if (other === undefined) this.#seen = mark;
    else if (this.#exported !== undefined && cell.includes(this.#exported))
      this.#seen = this.#exported;
    else this.#hasAmbiguous = true;
  }

  /** Throws `RangeError` with a phrase that follows the text. */
  read(cell: string): number {
    const text = cell.trim();
    if (/^(?:-?Infinity|NaN)$/.test(text)) return Number(text);
    const mark = this.#given ?? (/[.,]/.test(text) ? this.#markOf(text) : '.');
    if (patterns[mark].test(text))
      return parseNumber(
        text.replaceAll(mark === '.' ? /[,\s'’]/g : /[.\s'’]/g, '').replace(',', '.'),
      );
    throw new RangeError(`is not a number${this.#given === ',' ? ' with a decimal comma' : ''}`);
  }

  #markOf(text: string): DecimalMark {
    const fitting = marksOf(text);
    if (fitting.length === 0) return '.';
    if (this.#seen === undefined) throw new RangeError(`may have decimals or thousands; ${advice}`);
    if (fitting.includes(this.#seen)) return this.#seen;
    throw new RangeError(`has another decimal mark than an earlier number; ${advice}`);
  }
}

/** The decimal marks with which the text is a number. */
export function marksOf(text: string): readonly DecimalMark[] {
  return /\d/.test(text) ? marks.filter((mark) => patterns[mark].test(text)) : [];
}
