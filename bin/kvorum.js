#!/usr/bin/env node
/**
 * Launcher of the `kvorum` command. It lives outside `dist/` because npx links a command only on its first run, and
 * would never find one that was not built yet. It is CommonJS for the reason given in scripts/bundle.mjs.
 */
const { existsSync } = require('node:fs');
const { enableCompileCache } = require('node:module');
const path = require('node:path');

// The compile cache's default is the temporary directory, where another user could plant code.
// oxlint-disable-next-line node/no-process-env -- it must be known before the program loads.
const { XDG_CACHE_HOME = '', HOME = '' } = process.env;
// It must exist: Node.js tries forever to create directories under a home such as /proc.
const caches = [XDG_CACHE_HOME, path.join(HOME, '.cache')].find(
  (folder) => path.isAbsolute(folder) && existsSync(folder),
);
if (caches !== undefined) enableCompileCache(path.join(caches, 'kvorum'));

const program = path.join(__dirname, '../dist/bundle/kvorum.js');
if (existsSync(program)) require(program);
else {
  process.stderr.write(
    'error: Kvorum is not built yet; run `npm run build`, or `npm start` to build and start it\n',
  );
  process.exitCode = 1;
}
