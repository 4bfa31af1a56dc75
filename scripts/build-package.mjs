// Completes dist/, and lists in .npmignore files what the package ships: the paths below, and what they import.
// The other modules and declarations serve only a checkout.
import { chmodSync, cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';

const root = join(import.meta.dirname, '..');
const dist = join(root, 'dist');

/** Shipped whole. */
const folders = ['bundle', 'protos', 'tools/console/public'];
const entries = [
  // The exports.
  ...['index', 'deno', 'preload'].flatMap((name) => [`client/${name}.js`, `client/${name}.d.ts`]),
  'client/web.d.ts',
  'web/index.js',
  'client/token.d.ts',
  'web/token.js',
  // Scripts and the Helm chart use these by their paths.
  'base/system.js',
  'cmd/init/chart-secrets-main.js',
  'cmd/kvorum.js',
  'rpc/client/index.js',
  // `up` and `chaos` preload these into their nodes.
  'tools/launcher/routes-preload.js',
  'verify/chaos/cluster/harness.js',
];

function write(path, ...lines) {
  mkdirSync(dirname(join(dist, path)), { recursive: true });
  writeFileSync(join(dist, path), `${lines.join('\n')}\n`);
}

/** Returns the modules that a compiled module imports, or the declarations that a declaration imports. */
function importsOf(path) {
  if (path.startsWith('bundle/')) return [];
  const extension = path.endsWith('.d.ts') ? '.d.ts' : '.js';
  const text = readFileSync(join(dist, path), 'utf8');
  return [...text.matchAll(/\b(?:from |import |import\()['"](\.[^'"]+)\.[jt]s['"]/g)].map(
    ([, name]) => posix.join(path, '..', name + extension),
  );
}

const protos = join(dist, 'protos');
cpSync(join(root, 'protos'), protos, { recursive: true, filter: (path) => !path.endsWith('.ts') });
// Scripts for 0.1.0 use these two paths, and an npx cache may still link to the second.
write('rpc/client/index.js', "export * from '../../client/core/index.js';");
write('cmd/kvorum.js', '#!/usr/bin/env node', "import '../bundle/kvorum.js';");
chmodSync(join(dist, 'cmd/kvorum.js'), 0o755);

function withImports(paths) {
  const all = new Set(paths);
  // The iteration includes the paths that are added during it.
  for (const path of all) for (const next of importsOf(path)) all.add(next);
  return all;
}

// dist/web is also a package of its own.
for (const path of withImports(['client/web.d.ts', 'client/token.d.ts']))
  cpSync(join(dist, path), join(dist, 'web/types', path));
cpSync(join(root, 'LICENSE'), join(dist, 'web/LICENSE'));
cpSync(join(root, 'docs/guide/web.md'), join(dist, 'web/README.md'));
const { version, license } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
const types = './types/client/web.d.ts';
const manifest = {
  name: 'kvorum-web',
  version,
  description: 'The client of Kvorum for any runtime that has fetch',
  license,
  type: 'module',
  types,
  exports: {
    '.': { types, default: './index.js' },
    './token': { types: './types/client/token.d.ts', default: './token.js' },
  },
  files: ['index.js', 'index.js.map', 'token.js', 'licenses.txt', 'types'],
};
write('web/package.json', JSON.stringify(manifest, undefined, 2));

const shipped = withImports(entries).add('web/index.js.map').add('web/licenses.txt');

// One list for each folder, because npm matches every file against every line above it.
const outside = [...shipped].filter((path) => !folders.some((name) => path.startsWith(`${name}/`)));
const listed = new Set([...folders, ...outside]);
const linesByFolder = new Map();
for (const path of listed) {
  const { dir, base } = posix.parse(path);
  linesByFolder.set(dir, [...(linesByFolder.get(dir) ?? ['/*']), `!/${base}`]);
  if (dir !== '') listed.add(dir);
}
for (const [folder, lines] of linesByFolder) write(join(folder, '.npmignore'), ...lines);
