/** Tells Deno from a global of that name, which programs and shims define in other runtimes. */
import { toObject } from './realms.ts';

type DenoGlobal = {
  readonly permissions: { readonly querySync: (permission: object) => { readonly state: string } };
};

const globals: {
  readonly Deno?: DenoGlobal;
  readonly navigator?: { readonly userAgent?: unknown };
  readonly process?: { readonly versions?: { readonly deno?: string }; geteuid?(): number };
} = toObject(globalThis);

/** Deno 1 has no global `process`, and a test's imitation of a browser may replace `navigator`. */
function isDeno(): boolean {
  return (
    String(globals.navigator?.userAgent).startsWith('Deno/') ||
    globals.process?.versions?.deno !== undefined
  );
}

/** The global `Deno` of the real runtime. Undefined in any other runtime. */
export const realDeno: DenoGlobal | undefined =
  'Deno' in globalThis && isDeno() ? globals.Deno : undefined;

/** Asks Deno without prompting the user. Other runtimes permit everything. */
export function isPermitted(permission: {
  readonly name: 'env' | 'net' | 'read' | 'sys';
  readonly kind?: string;
  readonly host?: string;
  readonly variable?: string;
  readonly path?: string;
}): boolean {
  return realDeno === undefined || realDeno.permissions.querySync(permission).state === 'granted';
}

/** Undefined on Windows, and in Deno without the permission, which an embedded database must not need. */
export function effectiveUserId(): number | undefined {
  return isPermitted({ name: 'sys', kind: 'uid' }) ? globals.process?.geteuid?.() : undefined;
}
