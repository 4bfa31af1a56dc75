/** What both preloads do: replace `Deno.openKv`, and on request `Deno.cron`, here and in every Worker. */
import { isError } from '../../base/realms.ts';
import { cron } from '../deno-kv/members.ts';
import { processVariable } from '../deno-kv/variables.ts';
import { deno } from '../internal/deno-runtime.ts';
import type { DenoKvApi, DenoRuntime } from '../internal/deno-runtime.ts';
import { denoUrlOf } from '../internal/environment.ts';
import type { Kv } from '../kv.ts';
import { openUrl } from '../open-kv.ts';
import { preloadInWorkers } from './workers.ts';

type Preload = {
  /** The URL of the preload's module. */
  readonly entry: string;
  /** Returns what the program gets for an open database. */
  readonly adapt: (kv: Kv) => object;
  /** The time limit of a call. Default: as for `openKv`. */
  readonly timeoutMs?: number;
  /** Whether `Deno.openKv` takes the second argument of `openKv`. Deno ignores that argument. */
  readonly takesOptions?: boolean;
};

export function requireDenoKv(name: string): DenoRuntime & DenoKvApi {
  if (deno !== undefined && hasKv(deno)) return deno;
  throw new Error(
    `${name} needs Deno with --unstable-kv; in Node.js and Bun, use kvorum/preload, or import kvorum (or kvorum-client) instead`,
  );
}

function hasKv(runtime: DenoRuntime): runtime is DenoRuntime & DenoKvApi {
  return runtime.openKv !== undefined;
}

/** Rethrows Deno's error, which names an untrusted certificate but no remedy. */
function adviseOnCertificate(error: unknown): never {
  if (
    isError(error) &&
    /peer certificate: .*(?:UnknownIssuer|BadSignature|CaUsedAsEndEntity)/.test(error.message)
  ) {
    const message = `${error.message}; set DENO_CERT to the PEM file of the server's CA`;
    Object.assign(error, { stack: error.stack?.replace(error.message, () => message), message });
  }
  throw error;
}

export function install(
  runtime: DenoRuntime & DenoKvApi,
  { entry, adapt, takesOptions, ...options }: Preload,
): void {
  const openWithDeno = runtime.openKv;

  const env = processVariable;

  async function openKv(path?: unknown, ...more: unknown[]): Promise<object> {
    const url = denoUrlOf(path, env);
    if (url === undefined) return await openWithDeno(path);
    const token = runtime.env.get('DENO_KV_ACCESS_TOKEN');
    const kv = await openUrl(url, {
      token,
      env,
      given: takesOptions ? more[0] : undefined,
      ...options,
    });
    return kv === undefined ? await openWithDeno(path).catch(adviseOnCertificate) : adapt(kv);
  }

  // `Deno.openKv` is a getter without a setter.
  Object.defineProperty(runtime, 'openKv', { value: openKv, configurable: true });
  // Only Deno opens a local database, which has only one instance anyway.
  const isLocal =
    env('DENO_KV_DEFAULT_PATH') !== undefined && denoUrlOf(undefined, env) === undefined;
  if (runsCronOnce() && !isLocal)
    Object.defineProperty(runtime, 'cron', { value: cron, configurable: true });
  preloadInWorkers(runtime, entry);
}

/** A misspelt value would otherwise run each job in every instance. */
function runsCronOnce(): boolean {
  const text = processVariable('KVORUM_CRON_ONCE') ?? 'false';
  if (/^(?:true|1|false|0)$/i.test(text)) return /^[t1]/i.test(text);
  throw new TypeError(`KVORUM_CRON_ONCE must be true or false: received ${JSON.stringify(text)}`);
}
