/** Reads numbers as spreadsheets save them: with a decimal point or comma, and perhaps with separated thousands. */
import { parseNumber } from '../../../api/tagged-json/index.ts';

const marks = ['.', ','] as const;
export type DecimalMark = (typeof marks)[number];

const patterns = {
  '.': /^[+-]?(?:\d*|[1-9]\d{0,2}(?:[,\s'’]\d{3})+)(?:\.\d*)?(?:e[+-]?\d+)?$/i,
  ',': /^[+-]?(?:\d*|[1-9]\d{0,2}(?:[.\s'’]\d{3})+)(?:,\d*)?(?:e[+-]?\d+)?$/i,
};
const advice = 'choose point or comma in --decimal';

/** Reads the numbers of one file, which must agree on the decimal mark. */
export class NumberReader {
  readonly #given: DecimalMark | undefined;
  readonly #prefersPoint: boolean;
  #seen: DecimalMark | undefined;

  constructor(given: DecimalMark | undefined, separator: string) {
    this.#given = given;
    // Semicolons come from the locales in which 1.234 may be a thousand and more.
    this.#prefersPoint = separator !== ';';
  }

  /** Throws `RangeError` with a phrase that follows the text. */
  read(cell: string): number {
    const text = cell.trim();
    const mark = this.#given ?? (/[.,]/.test(text) ? this.#infer(text) : '.');
    if (patterns[mark].test(text))
      return parseNumber(
        text.replaceAll(mark === '.' ? /[,\s'’]/g : /[.\s'’]/g, '').replace(',', '.'),
      );
    throw new RangeError(`is not a number${this.#given === ',' ? ' with a decimal comma' : ''}`);
  }

  #infer(text: string): DecimalMark {
    const [mark, other] = marks.filter((each) => patterns[each].test(text));
    if (mark === undefined) return '.';
    if (other === undefined && (this.#seen ?? mark) !== mark)
      throw new RangeError(`has another decimal mark than an earlier number; ${advice}`);
    if (other === undefined) return (this.#seen = mark);
    if (this.#seen !== undefined) return this.#seen;
    if (this.#prefersPoint && text.includes('.')) return (this.#seen = '.');
    throw new RangeError(`may have decimals or thousands; ${advice}`);
  }
}
