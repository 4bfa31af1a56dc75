/**
 * Finds where each record of a JSON file begins and ends, so that a parser needs only one at a time. The records are
 * the items of arrays at the top level, and any other values there. It checks only the syntax between records.
 */
import { JsonError } from '../../../api/tagged-json/index.ts';
import { invalidSource, type TransferError } from '../errors.ts';
import { shorten, type Pages } from '../item.ts';

/** Far more than the longest text of a value that can be stored. */
const recordCharactersMax = 16 * 1024 * 1024;

export type JsonRecord = {
  readonly text: string;
  readonly line: number;
  readonly column: number;
  /** The object around the array of a listing, with that array left empty. It follows the array's items. */
  readonly isWrapper: boolean;
};

/** With `isListing`, the arrays are the fields `entries` of objects at the top level. */
export async function* splitJson(
  chunks: AsyncIterable<string>,
  isListing: boolean,
): Pages<JsonRecord> {
  const splitter = new Splitter(isListing);
  for await (const chunk of chunks) {
    const failure = splitter.add(chunk);
    // An error in an earlier record may be the cause, so those are parsed first.
    yield splitter.records.splice(0);
    if (failure !== undefined) throw failure;
  }
  const failure = splitter.end();
  yield splitter.records;
  if (failure !== undefined) throw failure;
}

/** Runs `read`, and reports its `JsonError` or `RangeError` at the position in the file. */
export function located<T>({ line, column }: JsonRecord, read: () => T): T {
  try {
    return read();
  } catch (error) {
    if (error instanceof JsonError) {
      const [down, right] = error.position;
      throw at(line + down - 1, down === 1 ? column + right - 1 : right, error.problem);
    }
    throw error instanceof RangeError ? at(line, column, error.message) : error;
  }
}

function at(line: number, column: number, problem: string): TransferError {
  return invalidSource(`line ${line}, column ${column}: ${problem}`);
}

/** A record whose end is not yet found. */
type Open = { text: string; depth: number; readonly line: number; readonly column: number };

class Splitter {
  readonly records: JsonRecord[] = [];
  readonly #isListing: boolean;
  /** What came last in the array; 'top' outside of one. */
  #place: 'top' | 'bracket' | 'item' | 'comma' = 'top';
  #open: Open | undefined;
  #wrapper: Open | undefined;
  #isInString = false;
  #isEscaped = false;
  #line = 1;
  #column = 0;

  constructor(isListing: boolean) {
    this.#isListing = isListing;
  }

  add(chunk: string): TransferError | undefined {
    let from = 0;
    for (let index = 0; index < chunk.length; index += 1) {
      const character = chunk.charAt(index);
      this.#column += 1;
      if (character === '\n' || (character === '\r' && chunk[index + 1] !== '\n'))
        [this.#line, this.#column] = [this.#line + 1, 0];
      const open = this.#open;
      if (open === undefined) {
        const problem = this.#between(character);
        if (problem !== undefined) return at(this.#line, this.#column, problem);
        from = character === ']' ? index : index + 1;
      } else if (this.#isInString) {
        this.#isInString = this.#isEscaped || character !== '"';
        this.#isEscaped = !this.#isEscaped && character === '\\';
      } else if (character === '"') {
        this.#isInString = true;
      } else if (character === '{' || character === '[') {
        open.depth += 1;
        if (character === '[' && open.depth === 2 && this.#isInWrapper) {
          open.text += chunk.slice(from, index + 1);
          from = index + 1;
          if (/"entries"\s*:\s*\[$/.test(open.text.slice(-100))) this.#enterEntries(open);
        }
      } else if ((character === '}' || character === ']') && --open.depth === 0) {
        open.text += chunk.slice(from, index + 1);
        this.#close(open);
      }
    }
    if (this.#open === undefined) return undefined;
    this.#open.text += chunk.slice(from);
    const { text, line, column } = this.#open;
    if (text.length <= recordCharactersMax) return undefined;
    const problem = `this object does not end within ${recordCharactersMax} characters; it is too large, or lacks a quote or bracket`;
    return at(line, column, problem);
  }

  end(): TransferError | undefined {
    // The parser will say what it lacks.
    if (this.#open !== undefined) this.#close(this.#open);
    if (this.#place === 'top') return undefined;
    return invalidSource(`line ${this.#line}: the file ends before the ] of its array`);
  }

  get #isInWrapper(): boolean {
    return this.#isListing && this.#place === 'top';
  }

  /** Returns the problem, if `character` may not stand here. */
  #between(character: string): string | undefined {
    const place = this.#place;
    // Also a byte order mark: files that were joined with `cat` have one each.
    if (character.trim() === '') return undefined;
    if (character === '{' && place !== 'item') {
      this.#open = { text: '{', depth: 1, line: this.#line, column: this.#column };
    } else if (character === '[' && place === 'top') {
      this.#place = 'bracket';
    } else if (character === ',' && place === 'item') {
      this.#place = 'comma';
    } else if (character === ']' && (place === 'item' || place === 'bracket')) {
      [this.#place, this.#open, this.#wrapper] = ['top', this.#wrapper, undefined];
    } else {
      return describeUnexpected(character, place);
    }
    return undefined;
  }

  #enterEntries(wrapper: Open): void {
    wrapper.depth = 1;
    [this.#place, this.#open, this.#wrapper] = ['bracket', undefined, wrapper];
  }

  #close({ text, line, column }: Open): void {
    this.records.push({ text, line, column, isWrapper: this.#isInWrapper });
    this.#open = undefined;
    if (this.#place !== 'top') this.#place = 'item';
  }
}

function describeUnexpected(character: string, place: string): string {
  if (character === '/' || character === '#') return 'JSON has no comments';
  if (character === '`') return 'remove the Markdown fence';
  if (character === ']' && place === 'comma') return 'a comma before ] is not allowed';
  if (character === ',' && place === 'top') return 'a comma is allowed only inside an array';
  const expected = place === 'item' ? 'a comma or ]' : 'an object in { }';
  return `expected ${expected}, but found ${shorten(character)}`;
}
