// Starts the server in Node.js or Bun, which have no `Deno.serve`.
import { serve } from '@hono/node-server';
import { address, app } from './app.mjs';

serve({ ...address, fetch: app.fetch }, ({ port }) => {
  console.log(`Listening on http://${address.hostname}:${port}/`);
});
