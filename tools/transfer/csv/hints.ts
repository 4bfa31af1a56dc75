/** Finds the columns that probably need a type. As text, 100 sorts before 9, and no condition on a number matches. */
import type { Notes } from '../item.ts';
import { marksOf } from './numbers.ts';

/** In one note. */
const namedColumnsMax = 50;

/** A column of integers can still become one of bigints. */
type Kind = 'integer' | 'number' | 'bigint' | 'boolean' | 'text';

/** What the cells of a column without a type have in common. */
export class Hint {
  /** Undefined while all cells are empty. */
  kind: Kind | undefined;
  hasEmpty = false;

  add(cell: string): void {
    if (cell === '') this.hasEmpty = true;
    else if (this.kind !== 'text') this.kind = merge(this.kind, kindOf(cell.trim()));
  }
}

/** `hints` is by the name of the column. */
export function noteHints(
  notes: Notes,
  hints: ReadonlyMap<string, Hint>,
  keyNames: readonly string[],
): void {
  const note = (
    typeOf: (name: string, hint: Hint) => Kind | undefined,
    word: (names: string, option: string) => string,
  ): void => {
    const types = [...hints]
      .map(([name, hint]) => [name, typeOf(name, hint)] as const)
      // Such a name cannot be shown, or typed in --type.
      .filter(([name, type]) => type !== undefined && /^[^\p{C}]{1,200}$/u.test(name))
      .slice(0, namedColumnsMax);
    if (types.length === 0) return;
    const names = new Intl.ListFormat('en').format(types.map(([name]) => `"${name}"`));
    notes.add(word(names, `--type ${forShell(types.map((each) => each.join('=')).join(','))}`));
  };
  const typed = ({ kind }: Hint): Kind | undefined =>
    kind === 'text' ? undefined : kind === 'integer' ? 'number' : kind;
  note(
    (name, hint) => (keyNames.includes(name) ? undefined : typed(hint)),
    (names, option) =>
      `the cells of ${names} are all numbers or booleans, but were read as text; to convert them, add ${option}`,
  );
  note(
    (name, hint) => (keyNames.includes(name) && hint.kind !== 'boolean' ? typed(hint) : undefined),
    (names, option) =>
      `the keys have ${names} as text, which sorts 10 before 9; ${option} gives other keys, with numbers`,
  );
  note(
    (_, hint) => (hint.hasEmpty && typed(hint) === undefined ? 'text' : undefined),
    (names, option) =>
      `the empty cells of ${names} were read as the text "", which is not null, and which a unique index accepts only once; to leave them out, add ${option}`,
  );
}

function kindOf(text: string): Kind {
  if (/^(?:true|false|t|f|yes|no)$/i.test(text)) return 'boolean';
  // A postal code or a phone number would lose its first character, or its spaces.
  if (/^(?:\+|-?0\d)|\s/.test(text) || marksOf(text).length === 0) return 'text';
  if (!/^-?\d+$/.test(text)) return 'number';
  return Number.isSafeInteger(Number(text)) ? 'integer' : 'bigint';
}

function merge(earlier: Kind | undefined, kind: Kind): Kind {
  if (earlier === undefined || earlier === kind) return kind;
  if (earlier === 'boolean' || kind === 'boolean') return 'text';
  if (earlier === 'integer') return kind;
  return kind === 'integer' ? earlier : 'text';
}

function forShell(text: string): string {
  return /^[\p{L}\p{N}_.,=-]+$/u.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}
