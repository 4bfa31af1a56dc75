/** Defines Deno's API for KV and cron on a global `Deno`, in other runtimes. It has no `version`, because it is not Deno. */
import { toObject } from '../../base/realms.ts';
import { BadResource } from '../errors.ts';
import type { Kv as ClientKv } from '../kv.ts';
import { Kv } from './kv.ts';
import { cron, KvU64, openKv } from './members.ts';

// oxlint-disable-next-line node/no-process-env -- this is the program's own access
const variables = (): NodeJS.ProcessEnv => process.env;

const env = {
  has: (name: string): boolean => Object.hasOwn(variables(), name),
  get: (name: string): string | undefined => (env.has(name) ? variables()[name] : undefined),
  set: (name: string, value: string): void => void (variables()[name] = value),
  delete: (name: string): void => void Reflect.deleteProperty(variables(), name),
  toObject: (): NodeJS.ProcessEnv => ({ ...variables() }),
};

const defined = Symbol.for('kvorum.global');

/** Whether any copy of the client has defined the global. */
export function hasGlobal(): boolean {
  const getter: unknown = Reflect.get(
    Object.getOwnPropertyDescriptor(globalThis, 'Deno') ?? {},
    'get',
  );
  return typeof getter === 'function' && defined in getter;
}

export function defineGlobal(replaced: object = {}): void {
  const members = { openKv, Kv, KvU64, cron, ...replaced };
  // Libraries that find a global `Deno` rely on these two.
  const defaults = { env, args: process.argv.slice(2) };
  const before = toObject(Reflect.get(globalThis, 'Deno'));
  let current: unknown = extend(before, defaults, { ...members, errors: errorsOf(before) });
  // A preload runs first, so a shim that the program assigns comes later.
  Object.defineProperty(globalThis, 'Deno', {
    get: Object.assign(() => current, { [defined]: true }),
    set(shim: unknown) {
      current =
        toObject(shim) === shim
          ? extend(shim, { ...members, ...defaults }, { errors: errorsOf(shim) })
          : shim;
    },
    configurable: true,
  });
}

/** Libraries ignore a `Deno.errors.BadResource` from a second `close`. A shim keeps its own class, which then matches ours too. */
function errorsOf(shim: object): object {
  const errors = toObject(Reflect.get(shim, 'errors'));
  const theirs: unknown = Reflect.get(errors, 'BadResource');
  if (typeof theirs === 'function' && theirs.prototype && !(new BadResource() instanceof theirs)) {
    const matches = theirs[Symbol.hasInstance];
    Reflect.defineProperty(theirs, Symbol.hasInstance, {
      value(this: unknown, error: unknown): boolean {
        return (this === theirs && error instanceof BadResource) || matches.call(this, error);
      },
      configurable: true,
    });
  }
  return extend(errors, { BadResource });
}

/** Returns `target`, or an heir if `target` is frozen or a module's namespace. `defaults` replace no member. */
function extend(target: object, defaults: object, members: object = {}): object {
  const missing = Object.entries(defaults).filter(([name]) => !Reflect.get(target, name));
  const properties = Object.getOwnPropertyDescriptors({
    ...Object.fromEntries(missing),
    ...members,
  });
  const isDefined = Object.entries(properties).every(([name, property]) =>
    Reflect.defineProperty(target, name, property),
  );
  return isDefined ? target : Object.defineProperties({ __proto__: target }, properties);
}

/** `asDenoKv` for these runtimes. */
export function asDenoKv(kv: ClientKv): Kv {
  return new Kv(kv);
}
