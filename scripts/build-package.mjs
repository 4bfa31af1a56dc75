// Completes dist/, and lists in .npmignore files what the package ships: the paths below, and what they import.
// The other modules and declarations serve only a checkout.
import { chmodSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { cp } from 'node:fs/promises';
import { dirname, join, posix, sep } from 'node:path';
import { buildClientPackage } from './lib/client-package.mjs';
import {
  besideModules,
  entryPoints,
  lazyName,
  manifest,
  webEntryPoints,
} from './lib/entry-points.mjs';
import { dist, withImports } from './lib/imports.mjs';

const root = join(import.meta.dirname, '..');

/** Shipped whole. */
const folders = ['bundle', 'protos', 'tools/console/public', 'web/lazy'];
const entries = [
  ...entryPoints.flatMap(({ esm, esmTypes }) => [esm, esmTypes]),
  'web/server-only.js',
  // `connect` and the console copy this.
  'client/kvorum.js',
  // The Helm chart and links in an npx cache use these by their paths.
  'cmd/init/chart-secrets-main.js',
  'cmd/kvorum.js',
  // `up` and `chaos` preload these into their nodes.
  'tools/launcher/routes-preload.js',
  'verify/chaos/cluster/harness.js',
];

function write(path, ...lines) {
  mkdirSync(dirname(join(dist, path)), { recursive: true });
  writeFileSync(join(dist, path), `${lines.join('\n')}\n`);
}

const protos = join(dist, 'protos');
await cp(join(root, 'protos'), protos, {
  recursive: true,
  filter: (path) => !path.endsWith('.ts'),
});
write('cmd/kvorum.js', '#!/usr/bin/env node', "import '../bundle/kvorum.js';");
chmodSync(join(dist, 'cmd/kvorum.js'), 0o755);
write('cmd/init/chart-secrets-main.js', "import '../../bundle/chart-secrets-job.mjs';");

// dist/web is also a package of its own.
const webTypes = withImports(webEntryPoints.map(({ esmTypes }) => esmTypes));
// A class with private fields, or with methods under our own symbols, is compatible only with itself. Without them, one type
// serves the `Kv` of all packages, and `Deno.Kv` fits the `Kv` of `kvorum/deno-kv`.
for (const path of new Set([...webTypes, ...withImports(['client/deno-kv.d.ts'])]))
  writeFileSync(
    join(dist, path),
    readFileSync(join(dist, path), 'utf8').replaceAll(/^ *(?:#private|\[\w+\][<(].*);\n/gm, ''),
  );
for (const path of [...webTypes, ...webEntryPoints.map(({ cjsTypes }) => cjsTypes)])
  await cp(join(dist, path), join(dist, 'web/types', path));
await cp(join(root, 'LICENSE'), join(dist, 'web/LICENSE'));
write(
  'web/README.md',
  '# kvorum-web\n',
  'The client of Kvorum for browsers, workers and serverless functions. It needs only `fetch`.\n',
  '```js',
  `import { openKv } from ${JSON.stringify('kvorum-web')};\n`,
  "const kv = await openKv({ endpoints: ['https://kv.example/shop'], token });",
  "await kv.set(['users', 'ada'], { name: 'Ada' });",
  '```\n',
  'The manual is the folder `docs/` of Kvorum: begin with `guide/web.md` and `guide/react.md`.',
);
const { version, license, exports, peerDependenciesMeta } = manifest;
const { '@types/node': _, ...peerDependencies } = manifest.peerDependencies;
const subpaths = [lazyName, ...webEntryPoints.map(({ name }) => name)]
  .filter((name) => name !== './web')
  .map((name) => [name.replace('/web/', '/'), exports[name]]);
const webManifest = {
  name: 'kvorum-web',
  version,
  description: 'The client of Kvorum for any runtime that has fetch',
  license,
  type: 'module',
  types: exports['./web'].types,
  exports: {
    '.': exports['./web'],
    ...Object.fromEntries(subpaths),
    './package.json': './package.json',
  },
  files: ['*.js', '*.cjs', 'index.js.map', 'lazy', 'licenses.txt', 'types'],
  peerDependencies,
  peerDependenciesMeta,
};
const webText = JSON.stringify(webManifest, undefined, 2);
write('web/package.json', webText.replaceAll('dist/web/', '').replaceAll('dist/', 'types/'));

await buildClientPackage();

const codecs = globSync('protos/**/*.js', { cwd: dist }).map((path) => path.replaceAll(sep, '/'));
const shipped = withImports([...entries, ...codecs]).add('web/index.js.map');
for (const path of besideModules) shipped.add(path);
for (const { cjs, cjsTypes } of entryPoints) shipped.add(cjs).add(cjsTypes);

// One list for each folder, because npm matches every file against every line above it.
const outside = [...shipped].filter((path) => !folders.some((name) => path.startsWith(`${name}/`)));
const listed = new Set([...folders, ...outside]);
const linesByFolder = new Map();
for (const path of listed) {
  const { dir, base } = posix.parse(path);
  linesByFolder.getOrInsert(dir, ['/*']).push(`!/${base}`);
  if (dir !== '') listed.add(dir);
}
for (const [folder, lines] of linesByFolder) write(join(folder, '.npmignore'), ...lines);
