/**
 * Strict JSON as a tree that remembers its source. Unlike `JSON.parse`, it rounds no integer, drops no duplicate
 * field, and can point to the line of any value.
 */
import { parseTree, printParseErrorCode } from 'jsonc-parser';
import type { Node, ParseError } from 'jsonc-parser';
import { parseNumber } from './scalars.ts';

const quotedCharactersMax = 60;

/** The text is not JSON (`isSyntax`), or a value in it is invalid. The message starts with the line and column. */
export class JsonError extends Error {
  override readonly name = 'JsonError';
  readonly isSyntax: boolean;
  readonly problem: string;
  readonly position: readonly [line: number, column: number];

  constructor(problem: string, at: { text: string; offset: number; isSyntax: boolean }) {
    const lines = at.text.slice(0, at.offset).split(/\r\n?|\n/);
    const column = (lines.at(-1)?.length ?? 0) + 1;
    super(`line ${lines.length}, column ${column}: ${problem}`);
    this.problem = problem;
    this.position = [lines.length, column];
    this.isSyntax = at.isSyntax;
  }
}

export function parseJson(text: string): JsonNode {
  const fail = (error?: ParseError): never => {
    throw new JsonError(describeSyntax(text, error), {
      text,
      offset: error?.offset ?? 0,
      isSyntax: true,
    });
  };
  // The parser would go on after an error, and collect one for every character of garbage.
  const errors = Object.assign([], { push: fail });
  const root = withinStack(text, () => parseTree(text, errors, { disallowComments: true }));
  return new JsonNode(root ?? fail(), text);
}

export class JsonNode {
  readonly #node: Node;
  readonly #text: string;

  constructor(node: Node, text: string) {
    this.#node = node;
    this.#text = text;
  }

  get type(): Node['type'] {
    return this.#node.type;
  }

  /** The value as it was written. */
  get source(): string {
    return this.#text.slice(this.#node.offset, this.#node.offset + this.#node.length);
  }

  /** The content of a string, and the source of anything else. */
  get text(): string {
    return this.type === 'string' ? String(this.#node.value) : this.source;
  }

  /** Returns a string, number, boolean or null; undefined for an array or object. */
  scalar(): string | number | boolean | null | undefined {
    if (this.type === 'string') return this.text;
    if (this.type === 'number') return this.parse(parseNumber);
    if (this.type === 'boolean') return this.source === 'true';
    return this.type === 'null' ? null : undefined;
  }

  /** The number of items or fields. */
  get size(): number {
    return this.#node.children?.length ?? 0;
  }

  /** The items of an array. */
  items(): readonly JsonNode[] {
    return (this.#node.children ?? []).map((child) => new JsonNode(child, this.#text));
  }

  /** The fields of an object, in order. Throws if a name occurs twice. */
  fields(): Map<string, JsonNode> {
    const fields = new Map<string, JsonNode>();
    for (const { children: [name, value] = [] } of this.#node.children ?? []) {
      if (name === undefined || value === undefined) continue;
      const text = String(name.value);
      if (fields.has(text)) throw new JsonNode(name, this.#text).invalid('is a duplicate field');
      fields.set(text, new JsonNode(value, this.#text));
    }
    return fields;
  }

  /** Applies `parser` to `text`, and reports what it throws at this position. */
  parse<T>(parser: (text: string) => T): T {
    try {
      return parser(this.text);
    } catch (error) {
      if (!(error instanceof RangeError) || isStackOverflow(error)) throw error;
      throw this.invalid(error.message);
    }
  }

  /** Runs a recursive `reader` of this value. */
  descend<T>(reader: () => T): T {
    return withinStack(this.#text, reader);
  }

  /** Returns an error at this position that quotes the value, followed by `problem`. */
  invalid(problem: string): JsonError {
    return this.error(`${quote(this.source)} ${problem}`);
  }

  /** Returns an error at this position. */
  error(problem: string): JsonError {
    return new JsonError(problem, { text: this.#text, offset: this.#node.offset, isSyntax: false });
  }
}

function withinStack<T>(text: string, action: () => T): T {
  try {
    return action();
  } catch (error) {
    if (!isStackOverflow(error)) throw error;
    throw new JsonError('the value is nested too deeply', { text, offset: 0, isSyntax: false });
  }
}

function isStackOverflow(error: unknown): boolean {
  return error instanceof RangeError && error.message.includes('call stack');
}

const syntaxProblems: Partial<Record<ReturnType<typeof printParseErrorCode>, string>> = {
  InvalidCommentToken: 'JSON has no comments',
  InvalidCharacter: 'a control character in a string must be escaped',
  InvalidEscapeCharacter: 'a string has an invalid escape; write a backslash as \\\\',
  UnexpectedEndOfString: 'a string does not end on its line',
  EndOfFileExpected: 'more text follows the value',
};

function describeSyntax(text: string, error: ParseError | undefined): string {
  if (error === undefined || text.trim() === '') return 'there is no value';
  const found = text.slice(error.offset, error.offset + error.length);
  if (found === '') return 'the text ends too early';
  if (/^[\]}]$/.test(found) && text.slice(0, error.offset).trimEnd().endsWith(',')) {
    return `a comma before ${found} is not allowed`;
  }
  const code = printParseErrorCode(error.error);
  if (code === 'InvalidSymbol') {
    if (/^(?:NaN|Infinity)$/.test(found))
      return `JSON has no ${found}; write {"$number":"${found}"}`;
    if (found.startsWith('```')) return 'remove the Markdown fence';
    return `unexpected ${quote(found)}; strings and field names need straight double quotes`;
  }
  // The other codes read well as words: CommaExpected, InvalidNumberFormat.
  const words = code.replaceAll(/\B(?=[A-Z])/g, ' ').toLowerCase();
  return syntaxProblems[code] ?? `${words} at ${quote(found)}`;
}

/** Shortens `source` for a message, and escapes what is invisible or what a terminal would interpret. */
function quote(source: string): string {
  const printable = source
    .slice(0, quotedCharactersMax)
    .replaceAll(/[ \t\r\n]+/g, ' ')
    .replaceAll(/(?! )[\p{C}\p{Z}]/gu, (each) => `\\u{${each.codePointAt(0)?.toString(16)}}`);
  return source.length > quotedCharactersMax ? `${printable}…` : printable;
}
