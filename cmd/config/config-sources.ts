/**
 * Looks up settings in order of precedence: flag, KVORUM_* variable, YAML file, default. Every value is converted to
 * text first, so that one parser per setting serves all sources. Errors are collected, not thrown, so that the operator
 * sees all of them at once.
 */
import type { Parsed } from '../input/parsed.ts';
import { expandHome } from '../input/path.ts';
import { parseConfigFile } from './config-file.ts';
import type { ConfigFile } from './config-file.ts';

export type ConfigSources = {
  /** Flag values by setting name. */
  readonly flags: ReadonlyMap<string, string>;
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly file: { readonly path: string; readonly text: string } | undefined;
};

/** One row of `--print-config`. */
export type SettingOrigin = {
  readonly name: string;
  readonly value: string;
  readonly source: string;
};

type Fallback = { readonly text: string; readonly source: string };

/** `place` is the source with its line, for a problem. */
type Found = { readonly text: Parsed<string>; readonly source: string; readonly place: string };

export function byDefault(text: string): Fallback {
  return { text, source: 'default' };
}

/** Reads settings by name, recording their problems and origins. */
export class SettingReader {
  readonly #sources: ConfigSources;
  readonly #file: ConfigFile['settings'];
  readonly #problems: string[];
  readonly #origins: SettingOrigin[] = [];

  constructor(sources: ConfigSources, known: readonly string[]) {
    const { file } = sources;
    const { settings, problems } =
      file === undefined
        ? { settings: new Map(), problems: [] }
        : parseConfigFile(file.text, known);
    this.#sources = sources;
    this.#file = settings;
    this.#problems = problems.map(
      ({ line, problem }) => `file ${file?.path}, line ${line}: ${problem}`,
    );
  }

  /** Returns undefined if the setting is unset, or if it is invalid, in which case a problem is recorded. */
  read<T>(name: string, parse: (text: string) => Parsed<T>, fallback?: Fallback): T | undefined {
    return this.#read(
      name,
      this.#find(name) ?? (fallback && foundIn(fallback.source, fallback.text)),
      parse,
    );
  }

  /** Like `read`, for a file or directory. The origin shows the path with `~` expanded. */
  readPath(name: string): string | undefined {
    const found = this.#find(name);
    const expanded =
      found !== undefined && 'value' in found.text
        ? { ...found, text: { value: expandHome(found.text.value) } }
        : found;
    return this.#read(name, expanded, (value) =>
      value.trim() === '' ? { problem: 'must not be empty' } : { value },
    );
  }

  /** True if any source sets `name`, even to an invalid value. */
  has(name: string): boolean {
    return this.#find(name) !== undefined;
  }

  /** For settings whose absence is dangerous: a template that failed to fill one in must not go unnoticed. */
  refuseBlank(names: readonly string[], consequence: string): void {
    for (const name of names.filter((each) => !this.has(each))) {
      const [blank] = this.#candidates(name);
      if (blank === undefined) continue;
      this.report(
        `${name} (${blank.place}): is empty, so the node would ${consequence}; set it or remove it`,
      );
    }
  }

  /** Records a problem of several settings together, unless an invalid file hides some of them. */
  report(problem: string): void {
    if (this.#file !== undefined) this.#problems.push(problem);
  }

  get problems(): readonly string[] {
    return this.#problems;
  }

  get origins(): readonly SettingOrigin[] {
    return this.#origins;
  }

  #read<T>(
    name: string,
    found: Found | undefined,
    parse: (text: string) => Parsed<T>,
  ): T | undefined {
    if (found === undefined) {
      this.#origins.push({ name, value: '', source: 'not set' });
      return undefined;
    }
    const { text, source, place } = found;
    this.#origins.push({ name, value: 'value' in text ? text.value : '', source });
    const parsed = 'value' in text ? parse(text.value) : text;
    if ('value' in parsed) return parsed.value;
    this.#problems.push(`${name} (${place}): ${parsed.problem}`);
    return undefined;
  }

  /** An empty variable or key counts as unset, because templates leave them so. */
  #find(name: string): Found | undefined {
    const flag = this.#sources.flags.get(name);
    if (flag !== undefined) return foundIn(`--${name}`, flag);
    return this.#candidates(name).find(({ text }) => 'problem' in text || text.value.trim() !== '');
  }

  #candidates(name: string): readonly Found[] {
    const variable = `KVORUM_${name.toUpperCase().replaceAll('-', '_')}`;
    const fromEnvironment = this.#sources.environment[variable];
    const fromFile = this.#file?.get(name);
    const source = `file ${this.#sources.file?.path}`;
    return [
      ...(fromEnvironment === undefined ? [] : [foundIn(variable, fromEnvironment)]),
      ...(fromFile === undefined
        ? []
        : [{ text: fromFile.text, source, place: `${source}, line ${fromFile.line}` }]),
    ];
  }
}

function foundIn(source: string, value: string): Found {
  return { text: { value }, source, place: source };
}
