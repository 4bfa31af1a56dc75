/**
 * Reports what a caller passed and a method does not use. Released programs must keep running, so that is a warning,
 * unless ignoring the argument would do harm or the database is strict. Messages quote no value, which may be a secret.
 */
import { classOf, toObject } from '../../base/realms.ts';
import { suggest } from '../../base/suggest.ts';
import { keyAdvice } from './keys.ts';

/** Different warnings that a process prints. */
const warningsMax = 1000;

const expiryName = /^(?:ttl|expir|[ep]x(?:at|p)?$|max_?age|time_?to_?live|lifetime)|ttl$/i;
const expiryAdvice = (): string => '; did you mean expireIn? It counts milliseconds';

/** `parsed` is for an option whose reader refuses a wrong type in its own words. */
type Kind = 'boolean' | 'number' | 'string' | 'function' | 'array' | 'object' | 'parsed';

type KindOf<T> = T extends boolean
  ? 'boolean'
  : T extends number
    ? 'number'
    : T extends string
      ? 'string'
      : T extends readonly unknown[]
        ? 'array'
        : T extends (...args: never[]) => unknown
          ? 'function'
          : 'object';

/** The options of the type `T`. The compiler requires each name, with its kind. */
export type ShapeOf<T> = { readonly [K in keyof T]-?: KindOf<NonNullable<T[K]>> | 'parsed' };
export type Shape = Readonly<Record<string, Kind>>;

/** What a call acts on. */
export type Scope = {
  readonly strict?: boolean | undefined;
  readonly database?: string | undefined;
  readonly topic?: string | undefined;
  /** Reports a method that is called in the wrong place. */
  readonly checkCaller?: (method: string) => void;
};

/** An option that is unknown or has the wrong type, or without `name`, such an argument. */
export type Unused = { readonly name?: string; readonly value: unknown };

/** Returns what could happen if the call went on without `unused`, or undefined if that is harmless. */
export type Harm = (unused: Unused, scope: Scope) => string | undefined;

export type Signature = {
  /** The shape of each object of options, and `null` for any other parameter. */
  readonly parameters: readonly (Shape | null)[];
  /** Deno ignores what it does not know, and libraries pass their own options on. Only a strict database warns. */
  readonly isFromDeno?: true;
  readonly harm?: Harm;
};

const warned = new Set<string>();

/** Warns, or throws `TypeError`. `undefined` and `null` count as absent. */
export function checkSignature(
  method: string,
  signature: Signature,
  args: ArrayLike<unknown>,
  scope: Scope,
): void {
  const { parameters, isFromDeno, harm } = signature;
  const isSilent = isFromDeno && scope.strict !== true;
  // Every method that stores an entry has its options in third place.
  if (args[2] && parameters[2]?.['expireIn']) checkExpiryName(method, args[2], scope);
  if (isSilent && harm === undefined && !isSelector(parameters[0])) return;
  for (let at = 0; at < args.length; at += 1) {
    const shape = parameters[at];
    if (shape === null || isAbsent(args[at])) continue;
    for (const unused of findUnused(args[at], at + 1, shape)) {
      const problem = `${method}: ${unused.problem}`;
      const effect = harm?.(unused, scope);
      const advice = (): string => adviceFor(unused, shape);
      if (effect !== undefined) throw new TypeError(`${problem}, so ${effect}${advice()}`);
      // Deno reads a string as a key of characters, and the list is empty without a sign of why.
      if (isBound(unused, shape)) report(problem, scope, advice);
      else if (!isSilent) report(problem, isFromDeno ? {} : scope, advice);
    }
  }
}

/** Returns the option by which another store would take an expiry, unless `expireIn` is given too. */
export function findExpiryName(options: unknown): string | undefined {
  if (typeof options !== 'object') return undefined;
  const given: { expireIn?: unknown } = toObject(options);
  if (!isAbsent(given.expireIn)) return undefined;
  return Object.keys(given).find((name) => expiryName.test(name) && Reflect.get(given, name));
}

/** Even Deno's methods report this mistake, because the entry would never expire. */
export function checkExpiryName(method: string, options: unknown, scope: Scope): void {
  const name = findExpiryName(options);
  if (name) report(`${method}: the option "${name}" is unknown`, scope, expiryAdvice);
  else if (typeof options === 'number')
    report(
      `${method}: argument 3 is not an object of options (received Number)`,
      scope,
      expiryAdvice,
    );
}

/** Warns once in a process, because a worker may open a database for each request. A strict scope throws instead. */
export function report(problem: string, { strict }: Scope, advice = (): string => ''): void {
  if (strict === true) throw new TypeError(`${problem}${advice()}`);
  if (warned.has(problem) || warned.size >= warningsMax) return;
  warned.add(problem);
  // oxlint-disable-next-line no-console -- there is no logger in a user's program
  console.warn(`kvorum: ${problem}${advice()}`);
}

export function isAbsent(value: unknown): value is null | undefined {
  return value === undefined || value === null;
}

type Finding = Unused & { readonly problem: string };

function findUnused(argument: unknown, position: number, shape: Shape | undefined): Finding[] {
  if (shape === undefined) return [{ value: argument, problem: `argument ${position} is unused` }];
  if (!isOptions(argument, shape)) {
    const problem = `argument ${position} is not an object of options (received ${classOf(argument)})`;
    return [{ value: argument, problem }];
  }
  const found: Finding[] = [];
  for (const name of Object.keys(argument)) {
    const kind = Object.hasOwn(shape, name) ? shape[name] : undefined;
    if (kind === 'parsed') continue;
    const value: unknown = Reflect.get(argument, name);
    if (isAbsent(value) || kindOf(value) === kind) continue;
    const problem = kind
      ? `"${name}" has the type ${kindOf(value)} instead of ${kind}`
      : `the option "${name}" is unknown`;
    found.push({ name, value, problem });
  }
  return found;
}

/** An object of another class counts if it has an option, as a `Request` has `signal`. */
export function isOptions(value: unknown, shape: Shape): value is object {
  return (
    kindOf(value) === 'object' &&
    (classOf(value) === 'Object' || Object.keys(shape).some((name) => name in toObject(value)))
  );
}

function kindOf(value: unknown): string {
  return Array.isArray(value) ? 'array' : typeof value;
}

function isSelector(shape: Shape | null | undefined): boolean {
  return shape?.['prefix'] === 'array';
}

function isBound({ name = '' }: Unused, shape: Shape = {}): boolean {
  return isSelector(shape) && Object.hasOwn(shape, name);
}

function adviceFor(unused: Unused, shape: Shape = {}): string {
  if (isBound(unused, shape)) return keyAdvice;
  const { name } = unused;
  const names = Object.keys(shape);
  if (names.length === 0 || names.includes(name ?? '')) return '';
  return (name && suggest(name, names)) || `; the options are ${names.join(', ')}`;
}
