/** What both preloads do: replace `Deno.openKv` and `Deno.cron`, here and in every Worker. */
import { codeOf } from '../../base/errors.ts';
import { isError, toObject } from '../../base/realms.ts';
import { notApplied } from '../core/errors.ts';
import type { Cron } from '../deno-kv/cron.ts';
import { openClient } from '../deno-kv/open.ts';
import { processVariable, requireVariable } from '../deno-kv/variables.ts';
import { deno } from '../internal/deno-runtime.ts';
import type { DenoKvApi, DenoRuntime } from '../internal/deno-runtime.ts';
import { denoUrlOf } from '../internal/environment.ts';
import type { Kv } from '../kv.ts';
import { openUrl } from '../open-kv.ts';
import { looksLikeAddress } from '../target.ts';
import { splitFragment } from '../transport/url-fragment.ts';
import { addAdvice } from './advice.ts';
import { preloadedCron } from './cron.ts';
import { preloadInWorkers } from './workers.ts';

type Preload = {
  /** Returns what the program gets for an open database. */
  readonly adapt: (kv: Kv) => object;
  /** The time limit of a call. Default: as for `openKv`. */
  readonly timeoutMs?: number;
  /** Whether `Deno.openKv` takes the second argument of `openKv`. Deno ignores that argument. */
  readonly takesOptions?: boolean;
  /** False if Deno has no client of its own. */
  readonly mayLeaveToDeno?: boolean;
};

/** Takes each cluster that the program opens. The default database comes first. */
type UseForCron = (open: () => Promise<Kv>) => void;

export function requireDenoKv(name: string): DenoRuntime & DenoKvApi {
  if (deno !== undefined && hasKv(deno)) return deno;
  throw new Error(
    `${name} needs Deno with --unstable-kv; in Node.js and Bun, use kvorum/preload, or import kvorum (or kvorum-client) instead`,
  );
}

export function hasKv(runtime: DenoRuntime): runtime is DenoRuntime & DenoKvApi {
  return runtime.openKv !== undefined;
}

function adviseOnCertificate(error: unknown): never {
  const isUntrusted =
    isError(error) &&
    /peer certificate: .*(?:UnknownIssuer|BadSignature|CaUsedAsEndEntity)/.test(error.message);
  if (isUntrusted) addAdvice(error, "set DENO_CERT to the PEM file of the server's CA");
  throw error;
}

function adviseOnToken(error: unknown): never {
  if (codeOf(error) === 'UNAUTHENTICATED') addAdvice(error, 'check DENO_KV_ACCESS_TOKEN');
  throw error;
}

/** `entry` is the URL of the preload's module. */
export function install(
  runtime: DenoRuntime & DenoKvApi,
  { entry, ...preload }: Preload & { readonly entry: string },
): void {
  replaceMembers(runtime, preload);
  preloadInWorkers(runtime, entry);
}

export function replaceMembers(
  runtime: DenoRuntime & DenoKvApi,
  { adapt, takesOptions, ...options }: Preload,
): UseForCron | undefined {
  const openWithDeno = runtime.openKv;
  const env = processVariable;
  const useForCron = runsCronOnce() ? installCron(runtime) : undefined;

  async function openKv(path?: unknown, ...more: unknown[]): Promise<object> {
    const url = denoUrlOf(path, env);
    if (url === undefined) {
      const name = path ?? env('DENO_KV_DEFAULT_PATH');
      // Throws for a URL in quotes, which Deno would print whole, as the name of a file.
      if (typeof name === 'string' && looksLikeAddress(name)) splitFragment(name);
      return await openWithDeno(path);
    }
    const token = runtime.env.get('DENO_KV_ACCESS_TOKEN');
    const given = takesOptions ? more[0] : undefined;
    const open = (): Promise<Kv | undefined> => openUrl(url, { token, env, given, ...options });
    const kv = await (given === undefined ? open().catch(adviseOnToken) : open());
    if (kv === undefined) return await openWithDeno(path).catch(adviseOnCertificate);
    // The jobs get a client of their own, because the program may close `kv`.
    useForCron?.(async () => {
      const own = await open();
      if (own === undefined) throw notApplied('UNREACHABLE', 'the cluster does not respond');
      return own;
    });
    return adapt(kv);
  }

  // `Deno.openKv` is a getter without a setter.
  Object.defineProperty(runtime, 'openKv', { value: openKv, configurable: true });
  return useForCron;
}

function installCron(runtime: DenoRuntime): UseForCron | undefined {
  const { cron: own }: { cron?: Cron } = toObject(runtime);
  const hasCluster =
    processVariable('DENO_KV_DEFAULT_PATH') === undefined
      ? processVariable('KVORUM_ENDPOINT') !== undefined
      : denoUrlOf(undefined, processVariable) !== undefined;
  if (own === undefined && !hasCluster) return undefined;
  const { cron, useCluster } = preloadedCron(own, requireVariable);
  if (hasCluster) useCluster(openClient);
  Object.defineProperty(runtime, 'cron', { value: cron, configurable: true });
  return useCluster;
}

/** A misspelt value would otherwise run a job of every instance in only one. */
function runsCronOnce(): boolean {
  const text = processVariable('KVORUM_CRON_ONCE') ?? 'true';
  if (/^(?:true|1|false|0)$/i.test(text)) return /^[t1]/i.test(text);
  throw new TypeError(`KVORUM_CRON_ONCE must be true or false: received ${JSON.stringify(text)}`);
}
