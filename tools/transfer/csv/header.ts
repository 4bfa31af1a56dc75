/** Finds the header of a table and its separator: the header is the row that has the columns of the key. */
import { invalidSource, type TransferError } from '../errors.ts';
import { shorten } from '../item.ts';
import { previewRows, type Syntax } from './rows.ts';

const separators = [',', ';', '\t', '|'];
/** Rows of titles above the header, including empty ones. */
const titleRowsMax = 30;

/** `position` counts the rows above. */
export type Header = Syntax & { readonly position: number; readonly names: readonly string[] };

/** Returns the rows that may be the header, the widest first. */
export function findCandidates(preview: string, separator: string | undefined): readonly Header[] {
  const candidates = (separator === undefined ? separators : [separator]).flatMap((each) => {
    const rowsOf = (isSpaced: boolean): readonly string[][] =>
      previewRows(preview, { separator: each, isSpaced }, titleRowsMax + 1);
    const spacedRows = rowsOf(true);
    return rowsOf(false).map((cells, position) => {
      const named = cells.slice(1).filter((cell) => cell !== '');
      const isSpaced = named.length > 0 && named.every((cell) => cell.startsWith(' '));
      const names = (isSpaced ? (spacedRows[position] ?? []) : cells).map((cell) => cell.trim());
      return { separator: each, isSpaced, position, names };
    });
  });
  return candidates.toSorted((a, b) => widthOf(b) - widthOf(a));
}

/** Throws if two separators fit equally well. */
export function chooseHeader(
  candidates: readonly Header[],
  required: readonly string[],
): Header | undefined {
  const fitting = candidates.filter(({ names }) =>
    required.every((name) => findColumn(names, name) >= 0),
  );
  // The earliest row shows the separator, because a cell further down may hold a list such as en|id|fr.
  const [first, ...others] = fitting
    .filter((each) => widthOf(each) > 1)
    .toSorted((a, b) => a.position - b.position);
  if (first === undefined) return fitting[0];
  const rival = others.find(
    (each) => each.position === first.position && widthOf(each) === widthOf(first),
  );
  // A row of the title may have such a name too, but is narrower, and begins no run of rows that leads to the header.
  const isBelowTitle = ({ separator, position }: Header): boolean =>
    position <= first.position + 1 ||
    candidates.some(
      (row) =>
        row.separator === separator &&
        row.position > first.position &&
        row.position < position &&
        widthOf(row) <= 1,
    );
  if (rival === undefined)
    return fitting.find((each) => each.separator === first.separator && isBelowTitle(each));
  const both = [first, rival].map(({ separator }) => JSON.stringify(separator)).join(' or ');
  throw invalidSource(`its separator may be ${both}; name one in --separator`);
}

/** Ignores the letter case, unless that would fit two columns. Returns -1 if there is none. */
export function findColumn(names: readonly string[], name: string): number {
  if (names.includes(name)) return names.indexOf(name);
  const fits = (each: string): boolean => each.toLowerCase() === name.toLowerCase();
  return names.filter(fits).length === 1 ? names.findIndex(fits) : -1;
}

/** Shows the columns of the likeliest header, so that the user can choose among them. */
export function withColumns(problem: string, header: Header | undefined): TransferError {
  const names = header?.names.filter((name) => name !== '').join(', ') ?? '';
  return invalidSource(names === '' ? problem : `${problem}; its columns are ${shorten(names)}`);
}

/** Leaves out the unnamed columns at the end. */
export function widthOf({ names }: Header): number {
  return names.findLastIndex((name) => name !== '') + 1;
}
