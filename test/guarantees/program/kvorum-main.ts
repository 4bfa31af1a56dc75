/** The workload in Node.js, with a client of the build under test. */
import { join } from 'node:path';
import { redirectConnections } from '../../../tools/launcher/redirects.ts';
import { jsonDriver } from './json-driver.ts';
import { kvorumDriver } from './kv-driver.ts';
import { timeoutMs } from './protocol.ts';
import { runWorkload } from './workload.ts';

const plan = JSON.parse(process.argv[2] ?? '');
const { build, client, isPage, firewall } = plan;
if (isPage) Object.assign(globalThis, { location: new URL('https://localhost') });
redirectConnections((port) => firewall[port]);

await runWorkload(plan, async (endpoints, token, lazy) => {
  if (client === 'JSON') return jsonDriver(endpoints, token);
  const folder = client === 'web' ? 'web' : 'client';
  const { openKv } = await import(join(build, 'dist', folder, 'index.js'));
  return kvorumDriver(await openKv({ endpoints, token, timeoutMs, lazy }));
});
