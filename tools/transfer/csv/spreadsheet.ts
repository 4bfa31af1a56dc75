/** What a spreadsheet computes or converts when it opens a table, whatever its language and its separator. */

/** Excel's limits. */
export const cellCharactersMax = 32_767;
export const sheetRowsMax = 1_048_576;
/** Excel saves a number as it shows it, which is rounded to this many characters. */
const numberCharactersMax = 11;

const formulaStart = String.raw`[=+\-@＝＋－＠]`;
const beginsFormula = new RegExp(String.raw`^(?:\s|${formulaStart})`);
const constant =
  /^(?:true|false|wahr|falsch|vrai|faux|verdadero|verdadeiro|vero|falso|waar|onwaar|sant|sann|usann|falskt?|sand|tosi|epätosi|prawda|fałsz|pravda|nepravda|igaz|hamis|doğru|yanlış|истина|ложь|#n\/a|#[\w/]+[!?])\s*$/iu;
const languages = 'en de de-AT fr es it pt nl sv da nb fi pl cs hu tr ru'.split(' ');
/** Currencies, and the parts of dates that `Intl` does not list. */
const otherWords = 'r kr zł kč ft chf eur usd gbp руб mrz de 年 月 日 時 时 分 秒 년 월 일'.split(
  ' ',
);

let numberWords: ReadonlySet<string> | undefined;

/** Whether a cell with this text would be computed, or saved as another text: 007, 1.10, 1/2, 5%, SEPT2 or true. */
export function changesText(text: string): boolean {
  if (beginsFormula.test(text) || constant.test(text)) return true;
  if (!/\p{Nd}/u.test(text) || /^["[{]/.test(text)) return false;
  if (/^(?:0|[1-9]\d*)$/.test(text)) return !keepsNumber(text);
  // An exponent, the letters of a time, and an ordinal's ending follow a digit.
  const rest = text
    .toLowerCase()
    .replaceAll(/(?<=\d ?)(?:[etz]|[ap]\.?m?|st|nd|rd|th)(?!\p{L})/gu, '');
  const words = (numberWords ??= listNumberWords());
  return rest.matchAll(/\p{L}+/gu).every(([word]) => words.has(word));
}

/** Whether a number, as JavaScript prints it, is saved with all its digits. */
export function keepsNumber(text: string): boolean {
  return !text.includes('e') && text.replace('-', '').length <= numberCharactersMax;
}

/**
 * Matches each character that would begin a formula inside a cell. A spreadsheet that expects another separator does
 * not see the quotes of the cell, and begins a new cell at that separator and at each line end.
 */
export function innerFormulas(separator: string): RegExp {
  const others = [',', ';', '\t', '\n'].filter((each) => each !== separator).join('');
  return new RegExp(String.raw`${formulaStart}(?<=[${others}][\s"\\]*.)`, 'g');
}

/** The words that can be part of a date or an amount. Excel takes the first three or more letters for a month. */
function listNumberWords(): ReadonlySet<string> {
  const words = new Set(otherWords);
  const days = Array.from({ length: 12 }, (_, month) => Date.UTC(2030, month, 15));
  for (const language of languages) {
    const format = new Intl.DateTimeFormat(language, { dateStyle: 'full', timeZone: 'UTC' });
    for (const day of days) {
      for (const [name] of format
        .format(day)
        .toLowerCase()
        .matchAll(/\p{L}+/gu))
        for (let length = 3; length <= name.length; length += 1) words.add(name.slice(0, length));
    }
  }
  return words;
}
