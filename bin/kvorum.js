#!/usr/bin/env node
/**
 * Launcher of the `kvorum` command. It lives outside `dist/` because npx links a command only on its first run, and
 * would never find one that was not built yet.
 */
import { existsSync } from 'node:fs';

const program = new URL('../dist/bundle/kvorum.js', import.meta.url);
if (existsSync(program)) await import(program.href);
else {
  process.stderr.write(
    'error: Kvorum is not built yet; run `npm run build`, or `npm start` to build and start it\n',
  );
  process.exitCode = 1;
}
