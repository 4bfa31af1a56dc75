/** The interactive client in Node with `@deno/kv`: `node npm-main.js URL`. */
import process from 'node:process';
import { openKv } from '@deno/kv';
import { serveCommands } from './dialogue.ts';

await serveCommands(await openKv(process.argv[2]));
process.exit(0);
