/**
 * The source of `kvorum.js`, which a program imports on its first line. Unlike `preload.ts`, it needs no flag of Deno, and
 * takes a missing `DENO_KV_DEFAULT_PATH` for a mistake: the program would otherwise write to a local file unnoticed.
 */
import { toObject } from '../base/realms.ts';
import { isPermitted } from '../base/runtime.ts';
import { AtomicOperation } from './deno-kv/atomic-operation.ts';
import { asDenoKv, defineGlobal, hasGlobal } from './deno-kv/global.ts';
import { Kv } from './deno-kv/kv.ts';
import { KvListIterator } from './deno-kv/list-iterator.ts';
import { cron, KvU64, openKv } from './deno-kv/members.ts';
import { openClient } from './deno-kv/open.ts';
import { processVariable } from './deno-kv/variables.ts';
import { deno } from './internal/deno-runtime.ts';
import type { DenoRuntime } from './internal/deno-runtime.ts';
import { denoUrlOf } from './internal/environment.ts';
import { denoAdapter } from './preload/deno-adapter.ts';
import { hasKv, replaceMembers, requireDenoKv } from './preload/install.ts';
import { importInWorkers } from './preload/workers.ts';
import { looksLikeAddress } from './target.ts';
import { splitFragment } from './transport/url-fragment.ts';

type Member = (...args: never[]) => unknown;

/** The build wraps the whole file in this function. A Worker gets its text, because in a bundle the file has no URL. */
declare const kvorumPreload: () => void;

/** A development server evaluates the file again, and a Worker may import it too. */
const installed = Symbol.for('kvorum.one-file');
/** A program that spells out its URL needs no default, and the client then starts a thread of its own. */
let hasOwnUrl = false;

if (deno === undefined) {
  // Tests may have preloaded the package, which has `:memory:`.
  if (!hasGlobal())
    defineGlobal({ openKv: checkedOpenKv(openKv), cron: checkedCron(cron, requireDefault) });
} else if (!(installed in deno)) {
  Object.defineProperty(deno, installed, { value: true });
  installInDeno(deno);
}

function installInDeno(runtime: DenoRuntime): void {
  const adapt = hasKv(runtime) ? denoAdapter(runtime) : undefined;
  if (adapt === undefined)
    define(runtime, { Kv, KvU64, AtomicOperation, KvListIterator, openKv: lacking('kv') });
  if (!('cron' in runtime)) define(runtime, { cron: lacking('cron') });
  const useForCron = replaceMembers(requireDenoKv('kvorum.js'), {
    adapt: adapt ?? asDenoKv,
    timeoutMs: Infinity,
    mayLeaveToDeno: adapt !== undefined,
  });
  const checkCron = (): void => {
    requireDefault();
    // A library may have loaded `.env` after the first line.
    if (denoUrlOf(undefined, processVariable) !== undefined) useForCron?.(openClient);
  };
  const replaced: { readonly openKv?: Member; readonly cron?: Member } = toObject(runtime);
  define(runtime, {
    openKv: replaced.openKv && checkedOpenKv(replaced.openKv),
    cron: replaced.cron && checkedCron(replaced.cron, checkCron),
  });
  let entry: string | undefined;
  const checkWorker = (): void => {
    // Only with the flag could a Worker that lacks this file open a local database.
    if (adapt !== undefined && !hasOwnUrl) requireDefault();
  };
  importInWorkers(runtime, () => (entry ??= URL.createObjectURL(ownSource())), checkWorker);
  // Deno lets nobody replace the Worker of `node:worker_threads`.
  process.on('worker', checkWorker);
}

function define(runtime: DenoRuntime, members: object): void {
  for (const [name, value] of Object.entries(members))
    Object.defineProperty(runtime, name, { value, configurable: true });
}

function lacking(feature: 'kv' | 'cron'): () => never {
  return () => {
    throw new TypeError(`a database that is not Kvorum's needs Deno's flag --unstable-${feature}`);
  };
}

function checkedOpenKv(own: Member): Member {
  return async (...args) => {
    checkPath(args[0]);
    return await own(...args);
  };
}

/** Not an async function: Deno's `cron` fails by throwing. */
function checkedCron(own: Member, check: () => void): Member {
  return (...args) => {
    check();
    return own(...args);
  };
}

function ownSource(): Blob {
  return new Blob([`(${String(kvorumPreload)})();`], { type: 'text/javascript' });
}

function checkPath(path: unknown): void {
  const name = path ?? requireDefault();
  if (denoUrlOf(name, processVariable) !== undefined) hasOwnUrl ||= name === path;
  else if (typeof name === 'string' && looksLikeAddress(name))
    throw new TypeError(`not a URL like http://127.0.0.1:4512: ${splitFragment(name).url}`);
}

function requireDefault(): string {
  const variable = 'DENO_KV_DEFAULT_PATH';
  const value = processVariable(variable);
  if (value !== undefined) return value;
  throw new TypeError(
    isPermitted({ name: 'env', variable })
      ? `kvorum.js needs ${variable} and DENO_KV_ACCESS_TOKEN: start the program with --env-file=.env, which kvorum connect writes`
      : `kvorum.js may not read ${variable} and DENO_KV_ACCESS_TOKEN: start the program with --allow-env`,
  );
}
