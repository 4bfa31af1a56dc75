/** The interactive client in Deno: `deno run -A --unstable-kv deno-main.ts URL`. */
import process from 'node:process';
import { serveCommands } from './dialogue.ts';

await serveCommands(await Deno.openKv(process.argv[2]));
process.exit(0);
