/** Refuses what a caller passed and a method does not use. Messages quote no value, which may be a secret. */
import { classOf, toObject } from '../../base/realms.ts';
import { suggest } from '../../base/suggest.ts';
import { keyAdvice } from './keys.ts';

const expiryName = /^(?:ttl|expir|[ep]x(?:at|p)?$|max_?age|time_?to_?live|lifetime)|ttl$/i;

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

/** The client that a call belongs to. */
export type Scope = {
  /** Refuses a method that is called in the wrong place. */
  readonly checkCaller?: (method: string) => void;
};

/** An option that is unknown or has the wrong type, or without `name`, such an argument. */
export type Unused = { readonly name?: string; readonly value: unknown };

export type Signature = {
  /** The shape of each object of options, and `null` for any other parameter. */
  readonly parameters: readonly (Shape | null)[];
  /**
   * Selects the unused arguments to refuse, or none if false. Default: all. Deno ignores what it does not know, and
   * libraries pass their own options on.
   */
  readonly refuses?: false | ((unused: Unused, args: ArrayLike<unknown>) => boolean);
};

/** Throws `TypeError`. `undefined` and `null` count as absent. */
export function checkSignature(
  method: string,
  { parameters, refuses }: Signature,
  args: ArrayLike<unknown>,
): void {
  // Every method that stores an entry has its options in third place.
  if (args[2] && parameters[2]?.['expireIn']) checkExpiry(method, args[2]);
  if (refuses === false) return;
  for (let at = 0; at < args.length; at += 1) {
    const shape = parameters[at];
    if (shape === null || isAbsent(args[at])) continue;
    for (const unused of findUnused(args[at], at + 1, shape)) {
      if (refuses?.(unused, args) ?? true)
        throw new TypeError(`${method}: ${unused.problem}${adviceFor(unused, shape)}`);
    }
  }
}

/** Describes an expiry in a form that another store would take, unless `expireIn` is given too. */
export function findExpiryMistake(method: string, options: unknown): string | undefined {
  const advice = 'did you mean expireIn? It counts milliseconds';
  if (typeof options === 'number')
    return `${method}: argument 3 is not an object of options (received Number); ${advice}`;
  if (typeof options !== 'object') return undefined;
  const given: { expireIn?: unknown } = toObject(options);
  if (!isAbsent(given.expireIn)) return undefined;
  const name = Object.keys(given).find((each) => expiryName.test(each) && Reflect.get(given, each));
  return name && `${method}: the option "${name}" is unknown; ${advice}`;
}

/** Even Deno's methods refuse this mistake, because the entry would never expire. */
export function checkExpiry(method: string, options: unknown): void {
  const mistake = findExpiryMistake(method, options);
  if (mistake !== undefined) throw new TypeError(mistake);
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

function adviceFor({ name }: Unused, shape: Shape = {}): string {
  const names = Object.keys(shape);
  // Of a selector, every known name is a key.
  if (names.includes(name ?? '')) return shape['prefix'] === 'array' ? keyAdvice : '';
  if (names.length === 0) return '';
  return (name && suggest(name, names)) || `; the options are ${names.join(', ')}`;
}
