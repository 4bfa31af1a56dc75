// Derives the package `kvorum-client` in dist/kvorum-client: the client and the adapters, bundled, at their paths in `kvorum`.
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { cp } from 'node:fs/promises';
import { isBuiltin } from 'node:module';
import { join } from 'node:path';
import { build } from 'esbuild';
import { entryPoints, mainCommonJs, manifest } from './entry-points.mjs';
import { dist, withImports } from './imports.mjs';
import { writeLicenses } from './licenses.mjs';

const folder = join(dist, 'kvorum-client');
/** The web client is a package of its own. */
const entries = entryPoints.filter(({ name }) => name !== './web');
/** This module checks its own path, to learn whether a user's bundler has moved it. */
const workers = 'client/preload/workers.js';

const packageName = 'kvorum-client';
const readme = `# ${packageName}

The client of Kvorum for Node.js, Bun and Deno, with \`:memory:\` and the adapters.

\`\`\`js
import { openKv } from ${JSON.stringify(packageName)};

const kv = await openKv(':memory:'); // or { endpoints, token } for a cluster
await kv.set(['users', 'ada'], { name: 'Ada' });
\`\`\`

The manual is the folder \`docs/\` of Kvorum: begin with \`guide/package.md\` and \`guide/client.md\`.
Where the manual or a message names \`kvorum\`, write \`kvorum-client\`. The web client is the package \`kvorum-web\`,
which a browser's build also gets from \`kvorum-client\`.
`;

const common = {
  absWorkingDir: dist,
  bundle: true,
  platform: 'node',
  target: 'node26',
  minify: true,
  // Programs see the names of classes, and stack traces show the names of functions.
  keepNames: true,
  // Node.js prints the whole line of an uncaught error.
  lineLimit: 500,
  preserveSymlinks: true,
  metafile: true,
  logLevel: 'warning',
  banner: { js: '/*! For any third-party software in this file, see licenses.txt. */' },
};
const commonJs = { format: 'cjs', inject: [join(import.meta.dirname, 'sandbox-globals.mjs')] };

/** Leaves the embedded node, which is most of the code, to one file that both formats of the client load on first use. */
const withoutNode = {
  name: 'without-node',
  setup(bundler) {
    bundler.onResolve({ filter: /^\.\.\/node\/index\.js$/ }, () => ({
      path: './embedded.cjs',
      external: true,
    }));
    bundler.onResolve({ filter: /^\.\/workers\.js$/ }, () => ({
      path: './preload/workers.js',
      external: true,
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

export async function buildClientPackage() {
  rmSync(folder, { recursive: true, force: true });
  const bundled = entries.filter(({ esm }) => esm.startsWith('client/'));
  const client = { ...common, plugins: [withoutNode] };
  const results = await Promise.all([
    build({
      ...client,
      entryPoints: bundled.map(({ esm }) => `./${esm}`),
      outdir: join(folder, 'dist/client'),
      format: 'esm',
      splitting: true,
    }),
    build({
      ...client,
      ...commonJs,
      stdin: { contents: mainCommonJs, resolveDir: dist },
      outfile: join(folder, 'dist/client/index.cjs'),
      // Jest has no import() by default.
      supported: { 'dynamic-import': false },
    }),
    build({
      ...common,
      ...commonJs,
      stdin: {
        contents: `export { isDataDirectory, openEmbeddedNode, openMemoryNode } from './node/index.js';`,
        resolveDir: dist,
      },
      outfile: join(folder, 'dist/client/embedded.cjs'),
      supported: { 'dynamic-import': false },
      plugins: [bundlerSafe],
    }),
  ]);
  const outputs = Object.assign({}, ...results.map(({ metafile }) => metafile.outputs));
  const copied = [
    workers,
    ...withImports(entries.map(({ esmTypes }) => esmTypes)),
    ...entries.flatMap(({ esm, cjs, cjsTypes }) => [esm, cjs, cjsTypes]),
    'web/licenses.txt',
    'web/server-only.js',
  ].filter((path) => !(`kvorum-client/dist/${path}` in outputs));
  for (const path of copied) await cp(join(dist, path), join(folder, 'dist', path));
  // A browser's build gets the web client. Its source map would add a quarter to this package.
  const web = readFileSync(join(dist, 'web/index.js'), 'utf8');
  writeFileSync(join(folder, 'dist/web/index.js'), web.replace(/^\/\/# sourceMappingURL.*\n/m, ''));
  writeLicenses({ outputs }, { workingDirectory: dist, outdir: join(folder, 'dist/client') });
  await cp(join(dist, '../LICENSE'), join(folder, 'LICENSE'));
  writeFileSync(join(folder, 'README.md'), readme);
  writeFileSync(join(folder, 'package.json'), `${JSON.stringify(describe(), undefined, 2)}\n`);
}

function describe() {
  const { version, license, type, main, types, engines, exports } = manifest;
  const peerDependencies = { ...manifest.peerDependencies, 'classic-level': '*' };
  const names = [...entries.map(({ name }) => name), './package.json'];
  return {
    name: packageName,
    version,
    description: 'The client of Kvorum for Node.js, Bun and Deno, with its adapters',
    license,
    type,
    main,
    types,
    exports: Object.fromEntries(names.map((name) => [name, exports[name]])),
    files: ['dist'],
    peerDependencies,
    peerDependenciesMeta: Object.fromEntries(
      Object.keys(peerDependencies).map((name) => [name, { optional: true }]),
    ),
    engines,
  };
}
