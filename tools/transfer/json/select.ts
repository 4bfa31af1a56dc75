/**
 * Selects the records of a JSON file, so that only one at a time is in memory. The library reads the syntax. The records
 * stay text, because its values would round long numbers, drop repeated fields and have no lines.
 */
import {
  Tokenizer,
  TokenizerError,
  TokenParser,
  TokenParserError,
  TokenType,
  type ParsedTokenInfo as Token,
} from '@streamparser/json';
import { countLineEnds } from '../documents/text.ts';
import { invalidSource, type TransferError } from '../errors.ts';
import { shorten, type Notes, type Pages } from '../item.ts';
import {
  invalidAt,
  recordCharactersMax,
  recordTokensMax,
  tooLarge,
  type JsonRecord,
} from './record.ts';

/** The library takes eight bytes or more for each character of an unfinished token. */
const tokenCharactersMax = 4 * 1024 * 1024;
/** These three apply around the records. */
const levelsMax = 1000;
const pathCharactersMax = 1024;
const pathsShownMax = 8;
/** Where `kvorum kv list --output json` has its entries. */
const listingPath = 'entries';

export type Selection = {
  /** As the user typed it. Without it, the records are the objects at the top level, or in arrays there. */
  readonly records: string | undefined;
  /** The records have their own keys, so the file may be the output of `kvorum kv list`. */
  readonly hasEntries: boolean;
  readonly notes: Notes;
};

export async function* selectRecords(
  chunks: AsyncIterable<string>,
  selection: Selection,
): Pages<JsonRecord> {
  const selector = new Selector(selection);
  const step = function* (chunk?: string): Generator<readonly JsonRecord[]> {
    try {
      selector.add(chunk);
    } finally {
      // The parser of the records explains an error best, and an earlier record may be the cause.
      yield selector.records.splice(0);
    }
  };
  for await (const chunk of chunks) yield* step(chunk);
  yield* step();
}

/** An array or object outside the records. The items of an array have the path of the array. */
type Level = {
  readonly path: string;
  readonly isArray: boolean;
  /** The path at which this level, or one around it, left the way to the records. */
  readonly aside: string | undefined;
  /** Of the current field. */
  name: string;
};

/** A record whose end is not yet found. `lead` has the tokens of an object that may still be a listing. */
type Open = {
  readonly id: string | undefined;
  depth: number;
  tokens: number;
  lead: Token[] | undefined;
};

class Selector {
  readonly records: JsonRecord[] = [];
  readonly #selection: Selection;
  readonly #tokenizer = new Tokenizer();
  /** Checks the syntax around the records, and keeps nothing. */
  readonly #parser = new TokenParser({ paths: [], keepStack: false, separator: '' });
  readonly #levels: Level[] = [];
  /** The paths of other collections. */
  readonly #leftOut = new Set<string>();
  #path: string | undefined;
  #isFound = false;
  #open: Open | undefined;
  #last: Token | undefined;
  /** The text from the open record on, or else from the last token on, with its offset and place in the file. */
  #text = '';
  #offset = 0;
  #line = 1;
  #column = 1;

  constructor(selection: Selection) {
    this.#selection = selection;
    // As jq and JSONPath write it too: .items[] and $.items.*
    this.#path = selection.records?.trim().replaceAll(/^\$?\.|^\$$|\[\*?\]|\.?\*$/g, '');
    this.#tokenizer.onToken = (token): void => {
      this.#onToken(token);
      this.#last = token;
    };
  }

  /** Without a chunk, the file has ended. Throws `TransferError`. */
  add(chunk: string | undefined): void {
    try {
      if (chunk === undefined) return this.#end();
      this.#text += chunk;
      // The library counts bytes, which are characters only in ASCII. Joined files have a byte order mark each.
      this.#tokenizer.write(chunk.replaceAll('\uFEFF', ' ').replaceAll(/[\u0080-\uFFFF]/g, '?'));
    } catch (error) {
      if (!(error instanceof TokenizerError)) throw error;
      throw this.#unreadable(chunk === undefined);
    }
    if (this.#text.length > recordCharactersMax)
      throw this.#invalid(tooLarge(recordCharactersMax, 'characters'));
    if (this.#offset + this.#text.length - (this.#last?.offset ?? 0) > tokenCharactersMax)
      throw this.#invalid(`a text or number does not end within ${tokenCharactersMax} characters`);
  }

  #end(): void {
    this.#tokenizer.end();
    if (this.#open !== undefined || this.#levels.length > 0) throw this.#unreadable(true);
    if (this.#last === undefined && this.#path !== undefined)
      throw invalidSource('it is empty, so it lacks what --records names');
    if (this.#leftOut.size === 0) return;
    const { records, notes } = this.#selection;
    const others = shorten([...this.#leftOut].join(', '));
    if (records !== undefined)
      notes.add(`only the records that --records names were read; left out: ${others}`);
    else throw invalidSource(`it has ${others} beside ${listingPath}; choose one in --records`);
  }

  #onToken(token: Token): void {
    const open = this.#open;
    // Only the next token shows where a text or number ends.
    if (open?.depth === 0) this.#close(token.offset);
    if (open === undefined || open.depth === 0) return this.#onOuterToken(token);
    if (++open.tokens > recordTokensMax) throw this.#invalid(tooLarge(recordTokensMax, 'tokens'));
    open.lead?.push(token);
    if (isClosing(token) && --open.depth === 0) this.#close(token.offset + 1);
    if (!isOpening(token)) return;
    const { lead } = open;
    [open.depth, open.lead] = [open.depth + 1, undefined];
    if (token.token !== TokenType.LEFT_BRACKET || lead?.at(-3)?.value !== listingPath) return;
    [this.#path, this.#open] = [listingPath, undefined];
    for (const each of lead) this.#tokenizer.onToken(each);
  }

  #onOuterToken(token: Token): void {
    const [level, last] = [this.#levels.at(-1), this.#last];
    const isAfterColon = last?.token === TokenType.COLON;
    const isValue =
      !isClosing(token) && !isSeparator(token) && (isAfterColon || (level?.isArray ?? true));
    const isRecord =
      isValue &&
      (level === undefined
        ? this.#path === undefined && token.token !== TokenType.LEFT_BRACKET
        : level.path === (this.#path ?? '') && level.aside === undefined);
    const passed = this.#advance(token.offset);
    try {
      this.#parser.write(isRecord ? { token: TokenType.NULL, value: null, offset: 0 } : token);
    } catch (error) {
      if (!(error instanceof TokenParserError)) throw error;
      throw this.#invalid(describeMisplaced(token, last, level));
    }
    if (isRecord) this.#begin(token, level);
    else if (isValue) this.#enter(token, level);
    else if (isClosing(token)) this.#leave();
    else if (token.token === TokenType.COLON && level !== undefined)
      level.name = String(JSON.parse(passed.trim()));
  }

  #begin(token: Token, level: Level | undefined): void {
    const id = level?.isArray === false ? level.name : undefined;
    if (id === undefined && token.token !== TokenType.LEFT_BRACE) throw this.#noObject(token);
    const mayBeListing = this.#selection.hasEntries && this.#last === undefined;
    const lead = mayBeListing ? [token] : undefined;
    this.#open = { id, depth: isOpening(token) ? 1 : 0, tokens: 1, lead };
  }

  #close(end: number): void {
    const [line, column, id] = [this.#line, this.#column, this.#open?.id];
    this.records.push({ text: this.#advance(end).trimEnd(), line, column, id });
    this.#open = undefined;
  }

  #enter(token: Token, outer: Level | undefined): void {
    const wanted = this.#path ?? '';
    const path = pathIn(outer);
    if (outer?.aside !== undefined && (outer.isArray || isOpening(token))) {
      if (this.#leftOut.size < pathsShownMax) this.#leftOut.add(outer.aside);
    }
    if (isOpening(token)) {
      if (this.#levels.length === levelsMax) throw this.#invalid('the value is nested too deeply');
      const isOnWay = path === '' ? outer?.isArray !== false : `${wanted}.`.startsWith(`${path}.`);
      const aside = outer?.aside ?? (isOnWay ? undefined : path);
      this.#levels.push({ path, isArray: token.token === TokenType.LEFT_BRACKET, aside, name: '' });
      this.#isFound ||= path === wanted;
    } else if (outer === undefined || (outer.isArray && path === '')) {
      throw this.#noObject(token);
    } else if (path === wanted) {
      throw this.#invalid(`"${shorten(path)}", which --records names, is not an array or object`);
    } else if (path === 'cursor' && this.#selection.hasEntries && (token.value ?? '') !== '') {
      const { notes } = this.#selection;
      notes.isPartial = true;
      notes.add(
        'the list has a cursor, so it is partial: the entries after that cursor are not in it',
      );
    }
  }

  /** Each page of a response must have the records: one without them is most likely an error message. */
  #leave(): void {
    const level = this.#levels.pop();
    const isPage = level?.path === '' && !level.isArray && level.aside === undefined;
    if (!isPage || this.#path === undefined) return;
    if (!this.#isFound) {
      const found = shorten([...this.#leftOut].join(', '));
      throw this.#invalid(
        `the object that ends here has no array or object "${shorten(this.#path)}"; name the path of the records in --records${found && `, such as one in ${found}`}`,
      );
    }
    this.#isFound = false;
  }

  /** Returns the text before `offset`, and forgets it. */
  #advance(offset: number): string {
    const passed = this.#text.slice(0, offset - this.#offset);
    [this.#text, this.#offset] = [this.#text.slice(passed.length), offset];
    const lineEnd = Math.max(passed.lastIndexOf('\n'), passed.lastIndexOf('\r'));
    if (lineEnd >= 0) this.#line += countLineEnds(passed);
    this.#column = lineEnd < 0 ? this.#column + passed.length : passed.length - lineEnd;
    return passed;
  }

  #unreadable(hasEnded: boolean): TransferError {
    const last = this.#last;
    if (this.#open !== undefined && this.#open.depth > 0)
      this.#close(this.#offset + this.#text.length);
    if (last === undefined || isOpening(last) || isClosing(last) || isSeparator(last)) {
      this.#advance(Math.max(this.#offset, last === undefined ? 0 : last.offset + 1));
      this.#advance(this.#offset + this.#text.length - this.#text.trimStart().length);
    }
    if (hasEnded) return this.#invalid('the file ends too early');
    if (/^[/#]/.test(this.#text)) return this.#invalid('JSON has no comments');
    if (this.#text.startsWith('`')) return this.#invalid('remove the Markdown fence');
    return this.#invalid(`this is not JSON: ${shorten(this.#text.slice(0, 40))}`);
  }

  #noObject({ value }: Token): TransferError {
    return this.#invalid(`expected an object in { }, but found ${shorten(String(value))}`);
  }

  #invalid(problem: string): TransferError {
    return invalidAt({ line: this.#line, column: this.#column }, problem);
  }
}

function pathIn(outer: Level | undefined): string {
  if (outer === undefined || outer.isArray) return outer?.path ?? '';
  const path = outer.path === '' ? outer.name : `${outer.path}.${outer.name}`;
  return path.slice(0, pathCharactersMax);
}

function describeMisplaced(
  token: Token,
  last: Token | undefined,
  level: Level | undefined,
): string {
  const found = shorten(String(token.value));
  if (isClosing(token) && last?.token === TokenType.COMMA)
    return `a comma before ${found} is not allowed`;
  if (token.token === TokenType.COMMA && level === undefined)
    return 'a comma is allowed only inside an array';
  const isAfterItem =
    level?.isArray === true && last !== undefined && !isOpening(last) && !isSeparator(last);
  return isAfterItem ? `expected a comma or ], but found ${found}` : `unexpected ${found}`;
}

function isOpening({ token }: Token): boolean {
  return token === TokenType.LEFT_BRACE || token === TokenType.LEFT_BRACKET;
}

function isClosing({ token }: Token): boolean {
  return token === TokenType.RIGHT_BRACE || token === TokenType.RIGHT_BRACKET;
}

function isSeparator({ token }: Token): boolean {
  return token === TokenType.COMMA || token === TokenType.COLON;
}
