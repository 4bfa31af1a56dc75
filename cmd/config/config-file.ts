/** Reads a node's YAML file as text by setting. A value is kept as it was typed, so `name: 01` is not the number 1. */
import { createRequire } from 'node:module';
import type * as Yaml from 'yaml';
import { suggest } from '../../base/suggest.ts';
import { parseChoice } from '../input/choice.ts';
import type { Parsed } from '../input/parsed.ts';

/** A key without a value has the empty text. */
type FileSetting = { readonly line: number; readonly text: Parsed<string> };

export type ConfigFile = {
  /** Undefined if the file as a whole is invalid, so that it is unknown what it sets. */
  readonly settings: ReadonlyMap<string, FileSetting> | undefined;
  readonly problems: readonly { readonly line: number; readonly problem: string }[];
};

export function parseConfigFile(text: string, known: readonly string[]): ConfigFile {
  const yaml = loadYaml();
  const document = yaml.parseDocument(text, { prettyErrors: false, uniqueKeys: false });
  const lineAt = (offset = 0): number => text.slice(0, offset).split('\n').length;
  // Later errors mostly follow from the first.
  const [error] = document.errors;
  if (error !== undefined) {
    // For a line that is indented too far, the parser points at the value that it seems to continue.
    const offset =
      error.code === 'BLOCK_AS_IMPLICIT_KEY' ? endOfKey(text, error.pos[0]) : error.pos[0];
    const line = lineAt(Math.min(offset, text.trimEnd().length));
    const problem = `not valid YAML: ${explain(error, text.split('\n')[line - 1] ?? '')}`;
    return { settings: undefined, problems: [{ line, problem }] };
  }
  const { contents } = document;
  const settings = new Map<string, FileSetting>();
  if (contents === null || (yaml.isScalar(contents) && contents.value === null)) {
    return { settings, problems: [] };
  }
  if (!yaml.isMap(contents)) {
    const problem = 'must be a mapping of settings, such as "name: n1"';
    return { settings: undefined, problems: [{ line: lineAt(contents.range[0]), problem }] };
  }
  const problems = [];
  for (const { key, value } of contents.items) {
    const line = lineAt(key.range[0]);
    const word = String(key);
    const name = parseChoice(word, known);
    const earlier = 'value' in name ? settings.get(name.value) : undefined;
    if ('problem' in name) {
      problems.push({ line, problem: `unknown setting "${word}"${suggest(word, known)}` });
    } else if (earlier === undefined) {
      settings.set(name.value, { line, text: readValue(name.value, value, document) });
    } else {
      problems.push({ line, problem: `${name.value} is already set in line ${earlier.line}` });
    }
    if (problems.length === problemsMax) return { settings: undefined, problems };
  }
  return { settings, problems };
}

/** Beyond this many, it is some other program's file. */
const problemsMax = 20;

function endOfKey(text: string, start: number): number {
  return start + Math.max(0, text.slice(start).search(/:(?:\s|$)/));
}

function explain({ code, message }: Yaml.YAMLError, line: string): string {
  if (/^ *\t/.test(line)) return 'indent with spaces, not tabs';
  if (/^[\w-]+:[^\S \t]/.test(line))
    return 'the colon is followed by a no-break space; type a plain one';
  if (line.startsWith('```')) return 'remove the Markdown fence';
  if (/\[[\da-f:.]*\]:\d/i.test(line)) return 'put an IPv6 address in quotes, as in "[::1]:4514"';
  if (/^[\w-]+(?::\S|\s*=)/.test(line)) return 'write a setting as "name: value", with the space';
  if (code === 'MULTIPLE_DOCS') return 'a second document starts here; remove the ---';
  if (code !== 'BLOCK_AS_IMPLICIT_KEY') return message;
  return line.startsWith(' ')
    ? 'this line is indented more than the setting above it'
    : 'put a value that contains ": " in quotes';
}

/** A list becomes `a,b`, and a flat mapping `a=1,b=2`, as in a flag. */
function readValue(name: string, node: unknown, document: Yaml.Document): Parsed<string> {
  const { isAlias, isMap, isScalar, isSeq } = loadYaml();
  const resolve = (item: unknown): unknown => (isAlias(item) ? item.resolve(document) : item);
  const textOf = (item: unknown): string | undefined => {
    const scalar = resolve(item);
    if (scalar === null) return '';
    if (!isScalar(scalar)) return undefined;
    return scalar.value === null ? '' : scalar.source;
  };
  const value = resolve(node);
  if (value === undefined)
    return { problem: `${String(node)} refers to no anchor; put it in quotes` };
  // `data: 01` may mean the directory `01` or `1`. Either guess could start the node without its data.
  if (
    name === 'data' &&
    isScalar(value) &&
    typeof value.value === 'number' &&
    String(value.value) !== value.source
  ) {
    return { problem: `is ambiguous; quote it as "${value.source}" or "${value.value}"` };
  }
  const rows = isMap(value)
    ? value.items.map((pair) => [textOf(pair.key), textOf(pair.value)])
    : (isSeq(value) ? value.items : [value]).map((item) => [textOf(item)]);
  if (rows.flat().includes(undefined)) return { problem: 'must be a single value' };
  return { value: rows.map((row) => row.join('=')).join(',') };
}

/** Loaded lazily, because its seventy modules would slow the start of every command. */
function loadYaml(): typeof Yaml {
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- `require` returns `any`.
  return createRequire(import.meta.url)('yaml') as typeof Yaml;
}
