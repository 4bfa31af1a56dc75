// Starts the server in Deno.
import { address, app } from './app.mjs';

Deno.serve(address, app.fetch);
