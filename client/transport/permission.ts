/** Checks Deno's permission for an address that the program did not name: dialing it would prompt the user. */
import { isPermitted } from '../../base/runtime.ts';
import type { Endpoint } from '../../net/index.ts';

/** Always true in Node.js. */
export function mayDial({ host, port }: Endpoint): boolean {
  const authority = `${host.includes(':') ? `[${host}]` : host}:${port}`;
  try {
    return isPermitted({ name: 'net', host: authority });
  } catch {
    // Deno cannot parse the address.
    return false;
  }
}
