/** Combines the fragment of a URL that Deno's API opens with the variables. */
import { isPermitted } from '../../base/runtime.ts';
import type { ReadVariable } from '../internal/environment.ts';
import { splitFragment, withoutFragment } from '../transport/url-fragment.ts';
import type { Fragment } from '../transport/url-fragment.ts';

type Located = Fragment & { readonly url: string; readonly isDefault: boolean };

/** A program that spells out the default URL gets that URL's fragment too. */
export function locate(given: string, env: ReadVariable): Located {
  const defaultUrl = env('DENO_KV_DEFAULT_PATH') ?? '';
  const isDefault = hrefOf(given) !== undefined && hrefOf(given) === hrefOf(defaultUrl);
  const own = splitFragment(given);
  const { nodes, ca } = isDefault && own.url === given ? splitFragment(defaultUrl) : own;
  return {
    url: own.url,
    isDefault,
    ...(nodes && { nodes }),
    ...(ca !== undefined && { ca: trustOf(ca, isDefault, env) }),
  };
}

function hrefOf(url: string): string | undefined {
  return URL.parse(withoutFragment(url))?.href;
}

/** `KVORUM_TLS_CA` replaces the default database's CAs, and `DENO_CERT` adds one. */
function trustOf(ca: string, isDefault: boolean, env: ReadVariable): string {
  const { existsSync, readFileSync } = process.getBuiltinModule('node:fs');
  const chosen = isDefault ? env('KVORUM_TLS_CA') : undefined;
  if (chosen !== undefined) return readFileSync(chosen, 'utf8');
  const path = env('DENO_CERT');
  // That file may be meant for another server, so the program need not be able to read it.
  const mayRead = path !== undefined && isPermitted({ name: 'read', path }) && existsSync(path);
  return mayRead ? ca + readFileSync(path, 'utf8') : ca;
}
