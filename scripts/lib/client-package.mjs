// Derives the package `kvorum-client` in dist/kvorum-client: the client and the adapters, at their paths in `kvorum`.
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { transform } from 'esbuild';
import { besideModules, entryPoints, manifest } from './entry-points.mjs';
import { dist, withImports } from './imports.mjs';

const folder = join(dist, 'kvorum-client');
/** The web client is a package of its own. */
const entries = entryPoints.filter(({ name }) => name !== './web');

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

export async function buildClientPackage() {
  rmSync(folder, { recursive: true, force: true });
  const copied = withImports([
    ...entries.flatMap(({ esm, esmTypes }) => [esm, esmTypes]),
    'web/server-only.js',
  ]);
  for (const path of [...besideModules, ...entries.flatMap(({ cjs, cjsTypes }) => [cjs, cjsTypes])])
    copied.add(path);
  for (const path of copied) await cp(join(dist, path), join(folder, 'dist', path));
  // These two are most of the package. The classes that programs see keep their names.
  for (const path of ['client/embedded-node.cjs', 'client/index.cjs']) {
    const options = { format: 'cjs', minify: true, lineLimit: 500, target: 'node26' };
    const { code } = await transform(readFileSync(join(dist, path), 'utf8'), options);
    writeFileSync(join(folder, 'dist', path), code);
  }
  // A browser's build gets the web client. Its source map would add a quarter to this package.
  const web = readFileSync(join(dist, 'web/index.js'), 'utf8');
  writeFileSync(join(folder, 'dist/web/index.js'), web.replace(/^\/\/# sourceMappingURL.*\n/m, ''));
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
