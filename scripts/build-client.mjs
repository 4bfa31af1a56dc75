// Bundles the main client, because loading its hundreds of modules takes longer than a small program runs. The bundles replace
// the compiled entry points in dist/client/, so other compiled code imports `client/exports.js` and `client/open-kv.js`.
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { join, sep } from 'node:path';
import { build } from 'esbuild';
import { commonJs, entryPoints, mainCommonJs, manifest } from './lib/entry-points.mjs';
import { dist } from './lib/imports.mjs';
import { keepNames } from './lib/keep-names.mjs';
import { licensesOf, writeLicenses } from './lib/licenses.mjs';

const folder = join(dist, 'client');
const nodeExports = ['isDataDirectory', 'openEmbeddedNode', 'openMemoryNode'];
const isOurs = (path) => path.startsWith(dist + sep);

const common = {
  absWorkingDir: dist,
  bundle: true,
  platform: 'node',
  target: 'node26',
  // The `main` of jsonc-parser hides its imports from a bundler.
  mainFields: ['module', 'main'],
  // Stack traces show the names of functions.
  minifyWhitespace: true,
  // Node.js prints the whole line of an uncaught error.
  lineLimit: 500,
  preserveSymlinks: true,
  metafile: true,
  write: false,
  logLevel: 'warning',
  banner: { js: '/*! For any third-party software in this file, see licenses.txt. */' },
};

/** Leaves out the modules that an index only lists, and keeps the names that programs see. */
const ourModules = {
  name: 'our-modules',
  setup(bundler) {
    bundler.onResolve({ filter: /^\./ }, ({ path, resolveDir }) => {
      const target = join(resolveDir, path);
      return isOurs(target) ? { path: target, sideEffects: false } : undefined;
    });
    bundler.onLoad({ filter: /\.js$/ }, ({ path }) => {
      if (!isOurs(path)) return undefined;
      const seen = path.startsWith(folder + sep) ? /./ : /Error$/;
      return { contents: keepNames(readFileSync(path, 'utf8'), seen) };
    });
  },
};

/** Leaves the embedded node, which is most of the code, to one file that both formats of the client load on first use. */
const withoutNode = {
  name: 'without-node',
  setup(bundler) {
    bundler.onResolve({ filter: /^\.\.\/node\/index\.js$/ }, () => ({
      path: './embedded.cjs',
      external: true,
    }));
    // This module checks its own path, to learn whether a user's bundler has moved it.
    bundler.onResolve({ filter: /^\.\/workers\.js$/ }, () => ({
      path: './preload/workers.js',
      external: true,
    }));
  },
};

/** Of what a node loads on first use, an embedded node needs only LevelDB. Parsing the rest would slow down each open. */
const withoutServer = {
  name: 'without-server',
  setup(bundler) {
    bundler.onResolve({ filter: /./ }, ({ path, kind }) =>
      kind === 'dynamic-import' && path !== './level-library.js'
        ? { path, namespace: 'absent' }
        : undefined,
    );
    bundler.onLoad({ filter: /./, namespace: 'absent' }, () => ({
      contents: "throw new Error('only a server has this module');",
    }));
  },
};

/** Keeps the embedded node's imports from breaking a user's bundle. */
const bundlerSafe = {
  name: 'bundler-safe',
  setup(bundler) {
    bundler.onResolve({ filter: /^(?:node:|classic-level$)/ }, ({ path, namespace }) =>
      namespace === 'safe' ? { external: true } : { path, namespace: 'safe' },
    );
    bundler.onLoad({ filter: /./, namespace: 'safe' }, ({ path }) => ({
      contents: isBuiltin(path)
        ? // A bundle in the format of ES modules has no `require`.
          `module.exports = globalThis.process.getBuiltinModule?.('${path}') ?? require('${path}');`
        : // Inside `try`, a bundler accepts that a package is missing.
          `try { module.exports = require('${path}'); } catch (error) { throw error; }`,
    }));
  },
};

/** Replaces the embedded node, and every import of a built-in module. */
const selfContained = {
  name: 'self-contained',
  setup(bundler) {
    const refusal =
      'kvorum.js opens only the URL of a cluster; for :memory: or a directory, install the package and start with --import kvorum/preload';
    bundler.onResolve({ filter: /^node:|^\.\.\/node\/index\.js$/ }, ({ path }) => ({
      path,
      namespace: 'replaced',
      sideEffects: false,
    }));
    bundler.onLoad({ filter: /./, namespace: 'replaced' }, ({ path }) => ({
      contents: isBuiltin(path)
        ? `module.exports = process.getBuiltinModule('${path}');`
        : `function refuse() { throw new TypeError('${refusal}'); }
           export { ${nodeExports.map((name) => `refuse as ${name}`).join(', ')} };`,
    }));
  },
};

/** Without static imports, exports and `import.meta`, kvorum.js is both an ES module and CommonJS, as its project may need. */
async function buildOneFile() {
  const { outputFiles, metafile } = await build({
    ...common,
    entryPoints: ['client/one-file.js'],
    format: 'iife',
    minify: true,
    // A user's bundler would put its helpers for newer syntax outside the function, where a Worker lacks them.
    target: 'es2022',
    banner: {},
    // Only code that the file leaves out reads it.
    logOverride: { 'empty-import-meta': 'silent' },
    plugins: [selfContained, ourModules],
  });
  const notices = licensesOf(metafile, dist);
  return `// deno-fmt-ignore-file
// deno-lint-ignore-file
// @ts-nocheck
/* eslint-disable */
/*! Kvorum ${manifest.version}: Deno.openKv and Deno.cron on a Kvorum cluster. Import it on your program's first line.
kvorum connect writes this file, and replaces it at an upgrade. It holds no secret.
License: ${manifest.license}, https://www.apache.org/licenses/LICENSE-2.0
${notices && `\nIt includes:\n\n${notices}`}*/
// prettier-ignore
(function kvorumPreload() {
'use strict';
${outputFiles[0].text}})();
// This never runs. It makes Vite give this file its own chunk, or a shared chunk that awaits Deno.openKv would run first.
// Vite may call the import ineffective. Keep the file's name.
if (globalThis.kvorumNeverSet) import(${JSON.stringify('./kvorum.js')});
`;
}

const client = { ...common, plugins: [withoutNode, ourModules] };
const [oneFile, ...results] = await Promise.all([
  buildOneFile(),
  build({
    ...client,
    entryPoints: entryPoints.filter(({ esm }) => esm.startsWith('client/')).map(({ esm }) => esm),
    outdir: folder,
    allowOverwrite: true,
    chunkNames: 'chunk-[hash]',
    format: 'esm',
    splitting: true,
  }),
  build({
    ...client,
    ...commonJs,
    stdin: { contents: mainCommonJs, resolveDir: dist },
    outfile: join(folder, 'index.cjs'),
  }),
  build({
    ...common,
    ...commonJs,
    stdin: {
      contents: `export { ${nodeExports.join(', ')} } from './node/index.js';`,
      resolveDir: dist,
    },
    outfile: join(folder, 'embedded-node.cjs'),
    plugins: [withoutServer, bundlerSafe, ourModules],
  }),
]);

// Only now, because the builds read the compiled entry points.
for (const name of readdirSync(folder)) if (name.startsWith('chunk-')) rmSync(join(folder, name));
for (const { path, contents } of results.flatMap(({ outputFiles }) => outputFiles))
  writeFileSync(path, contents);
writeFileSync(join(folder, 'kvorum.js'), oneFile);
// To import a CommonJS file, Node.js searches all of its text for the exports.
const lines = nodeExports.map((name) => `exports.${name} = node.${name};\n`);
writeFileSync(
  join(folder, 'embedded.cjs'),
  `const node = require('./embedded-node.cjs');\n${lines.join('')}`,
);
const outputs = Object.assign({}, ...results.map(({ metafile }) => metafile.outputs));
writeLicenses({ outputs }, { workingDirectory: dist, outdir: folder });
