// Bundles the compiled command into dist/bundle/, because loading hundreds of modules takes longer than most commands do.
// Each dynamic import gets a chunk, and each module is in one chunk only. Nothing is minified, so stack traces stay readable.
//
//     node scripts/bundle.mjs [COMPILED_TREE]
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, relative, resolve, sep } from 'node:path';
import { build } from 'esbuild';
import { keepNames } from './lib/keep-names.mjs';
import { writeLicenses } from './lib/licenses.mjs';

const tree = resolve(process.argv[2] ?? join(import.meta.dirname, '..', 'dist'));
const entry = join(tree, 'cmd', 'main.js');
/** A child process of `kvorum chaos`. It shares the simulator's chunks. */
const proxies = join(tree, 'verify', 'chaos', 'cluster', 'proxies-main.js');
const clientThread = join(tree, 'cmd', 'serve', 'client-thread-main.js');
const chartSecrets = join(tree, 'cmd', 'init', 'chart-secrets-job.js');
const outdir = join(tree, 'bundle');

/**
 * The packages that every command or every node loads, @peculiar/x509, whose chain of peers Yarn cannot install, and
 * temporal-polyfill, of which we need a small part. The others stay in node_modules.
 */
const bundledPackage =
  /^(?:classic-level|commander|croner|jsonc-parser|pino|@peculiar\/x509|reflect-metadata|temporal-polyfill)(?:\/|$)/;

const isOurs = (path) => path.startsWith(tree + sep);

function setup(bundler) {
  bundler.onResolve({ filter: /^[^.]/ }, ({ path, importer }) =>
    isOurs(importer) && !bundledPackage.test(path) ? { external: true } : undefined,
  );
  // This module finds LevelDB's binary from its own location.
  bundler.onResolve({ filter: /^\.\/binding$/ }, ({ importer }) =>
    importer.includes('classic-level')
      ? { path: 'classic-level/binding.js', external: true }
      : undefined,
  );
  bundler.onLoad({ filter: /\.js$/ }, ({ path }) => {
    // The entry point spawns nodes from its own location, which must be the bundle.
    if (!isOurs(path) || path === entry) return undefined;
    return { contents: keepNames(keepLocation(readFileSync(path, 'utf8'), path), /Error$/) };
  });
}

/** Makes `import.meta` name the compiled module instead of its chunk, so that relative paths stay right. */
function keepLocation(source, path) {
  const changed = source.replaceAll(/import\.meta(?=\.(?:url|filename|dirname)\b)/g, '$$meta');
  if (changed === source) return source;
  return `import * as $path from 'node:path';
import * as $url from 'node:url';
const $file = $path.join(import.meta.dirname, ${JSON.stringify(relative(outdir, path).replaceAll(sep, '/'))});
const $meta = { url: $url.pathToFileURL($file).href, filename: $file, dirname: $path.dirname($file) };
${changed}`;
}

rmSync(outdir, { recursive: true, force: true });
const { metafile } = await build({
  absWorkingDir: tree,
  entryPoints: {
    main: entry,
    'proxies-main': proxies,
    'client-thread-main': clientThread,
    'chart-secrets-job': chartSecrets,
  },
  outdir,
  outExtension: { '.js': '.mjs' },
  bundle: true,
  splitting: true,
  format: 'esm',
  platform: 'node',
  target: 'node26',
  // The `main` of jsonc-parser hides its imports from a bundler.
  mainFields: ['module', 'main'],
  // Paths, and so the names of the chunks, must not depend on where node_modules is stored.
  preserveSymlinks: true,
  banner: {
    js: `/*! Includes third-party software: see licenses.txt. */
import { createRequire as $createRequire } from 'node:module';
const require = $createRequire(import.meta.url);`,
  },
  metafile: true,
  logLevel: 'warning',
  plugins: [{ name: 'kvorum', setup }],
});
writeLicenses(metafile, { workingDirectory: tree, outdir });

// libuv sizes its thread pool at the first use, and Node.js may use the pool to load an ES module. So the entry point is CommonJS.
writeFileSync(join(outdir, 'package.json'), '{ "type": "commonjs" }\n');
const launcher = `#!/usr/bin/env node
const readsState = process.argv.includes('start') || process.argv.includes('restore');
// On Linux the program checks that the size took effect. On Windows, libuv may not see a changed variable.
const maySize = process.platform === 'linux' || (process.platform !== 'win32' && require.main !== undefined);
if (readsState && maySize) process.env.UV_THREADPOOL_SIZE ||= '40';
// The program exits by itself. This is the code of Node.js for a program that waits for nothing.
process.exitCode = 13;
import(${JSON.stringify('./main.mjs')});
`;
writeFileSync(join(outdir, 'kvorum.js'), launcher, { mode: 0o755 });
