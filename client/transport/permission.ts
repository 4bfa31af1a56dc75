/** Checks Deno's permission for an address that the program did not name: dialing it would prompt the user. */
import type { Endpoint } from '../../net/index.ts';

declare const Deno:
  | { readonly permissions: { querySync(what: object): { readonly state: string } } }
  | undefined;

/** Always true in Node.js. */
export function mayDial({ host, port }: Endpoint): boolean {
  if (typeof Deno === 'undefined') return true;
  const authority = `${host.includes(':') ? `[${host}]` : host}:${port}`;
  try {
    return Deno.permissions.querySync({ name: 'net', host: authority }).state === 'granted';
  } catch {
    // Deno cannot parse the address.
    return false;
  }
}
