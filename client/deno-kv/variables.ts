/** Deno's API takes no options, so variables configure the client behind it. */
import { claimMsMax, claimMsMin } from '../../api/queue-limits.ts';
import { isPermitted } from '../../base/runtime.ts';
import { variablesOf } from '../internal/environment.ts';
import type { ReadVariable } from '../internal/environment.ts';

/** Reads a variable of this process. Never prompts: Deno asks for no permission to read its own settings. */
export function processVariable(name: string): string | undefined {
  // oxlint-disable-next-line node/no-process-env -- the only place that reads them
  return isPermitted({ name: 'env', variable: name }) ? variablesOf(process.env)(name) : undefined;
}

/** For a variable that must not be taken for unset, only because Deno denies the access. */
export function requireVariable(name: string): string | undefined {
  if (isPermitted({ name: 'env', variable: name })) return processVariable(name);
  throw new TypeError(`cron must know whether ${name} is set: add that name to --allow-env`);
}

export function hasDefaultDatabase(): boolean {
  return (
    (processVariable('DENO_KV_DEFAULT_PATH') ?? processVariable('KVORUM_ENDPOINT')) !== undefined
  );
}

/** The options of `openKv` that a program with Deno's API sets by variables. */
export function settingsOf(env: ReadVariable): {
  readonly monotonic: boolean;
  readonly leaseMs?: number;
} {
  return { monotonic: isMonotonic(env), ...leaseFrom(env) };
}

export function isMonotonic(env: ReadVariable): boolean {
  return !/^\s*(?:false|0)\s*$/i.test(env('KVORUM_MONOTONIC') ?? '');
}

function leaseFrom(env: ReadVariable): { readonly leaseMs?: number } {
  const text = env('KVORUM_QUEUE_LEASE_MS')?.trim() ?? '';
  if (text === '') return {};
  const leaseMs = Number(text.replaceAll('_', ''));
  if (Number.isInteger(leaseMs) && leaseMs >= claimMsMin && leaseMs <= claimMsMax)
    return { leaseMs };
  throw new TypeError(
    `KVORUM_QUEUE_LEASE_MS must be a number of milliseconds, ${claimMsMin} to ${claimMsMax}: received ${JSON.stringify(text)}`,
  );
}
