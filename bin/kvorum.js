#!/usr/bin/env node
/**
 * Launcher of the `kvorum` command. It lives outside `dist/` because npx links a command only on its first run, and
 * would never find one that was not built yet. It is CommonJS for the reason given in scripts/bundle.mjs.
 */
const { existsSync } = require('node:fs');
const { enableCompileCache } = require('node:module');
const path = require('node:path');

// V8's memory reducer discards a node's optimized code (cmd/serve/v8-tuning.ts). Node.js 20 can only postpone it, by
// 24 days, and only before the heap has grown.
if (process.argv[2] === 'start' && process.versions.v8.startsWith('11.3.')) {
  const { setFlagsFromString } = require('node:v8');
  setFlagsFromString(`--gc-memory-reducer-start-delay-ms=${2 ** 31 - 1}`);
}

// From Node.js 22.8. Its default is the temporary directory, where another user could plant code.
// oxlint-disable-next-line node/no-process-env -- it must be known before the program loads.
const { XDG_CACHE_HOME = '', HOME = '' } = process.env;
// It must exist: Node.js tries forever to create directories under a home such as /proc.
const caches = [XDG_CACHE_HOME, path.join(HOME, '.cache')].find(
  (folder) => path.isAbsolute(folder) && existsSync(folder),
);
if (caches !== undefined) enableCompileCache?.(path.join(caches, 'kvorum'));

const program = path.join(__dirname, '../dist/bundle/kvorum.js');
if (existsSync(program)) require(program);
else {
  process.stderr.write(
    'error: Kvorum is not built yet; run `npm run build`, or `npm start` to build and start it\n',
  );
  process.exitCode = 1;
}
