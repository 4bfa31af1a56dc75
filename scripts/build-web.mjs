// Bundles client/web.ts into dist/web/index.js, with a source map that contains the sources, and each other entry
// point of kvorum-web into a file beside it. dist/web/lazy has the same client, split for a browser's build.
// One file loads faster than many modules. The build renames no property, so users run the program that the compiler checks.
// The lazy client is an entry point of its own, because a dynamic import fails some builds, such as that of a web worker in
// Vite 7, and a second download can fail after a deployment. test/system/clients/web/ runs the built file: add each new
// method to the scenarios there.
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { build } from 'esbuild';
import { manifest, webEntryPoints } from './lib/entry-points.mjs';
import { writeLicenses } from './lib/licenses.mjs';
import { moduleOf } from './lib/proto-module.mjs';

const root = join(import.meta.dirname, '..');
const folder = join(root, 'dist/web');
const clientCodecs = { name: 'client-codecs', setup: useClientCodecs };

const { outputFiles } = await build({
  entryPoints: [join(root, 'client/web.ts')],
  bundle: true,
  format: 'esm',
  target: 'es2022',
  minify: true,
  // Programs see the names of classes, and stack traces show the names of functions.
  keepNames: true,
  // Node.js prints the whole line of an uncaught error.
  lineLimit: 500,
  sourcemap: true,
  // The map's paths are relative to `outfile`. From dist/web they would lead out of the package kvorum-web.
  outfile: join(root, 'index.js'),
  sourceRoot: 'src/',
  write: false,
  plugins: [clientCodecs],
});
mkdirSync(folder, { recursive: true });
for (const { path, text } of outputFiles)
  writeFileSync(
    join(folder, basename(path)),
    path.endsWith('.map') ? withoutGenerated(text) : text,
  );

// The user's bundler minifies these files for production. It needs the comments in `import()`, and a developer needs the names.
rmSync(join(folder, 'lazy'), { recursive: true, force: true });
await build({
  absWorkingDir: root,
  entryPoints: { index: 'client/web.ts' },
  chunkNames: 'kvorum-[name]-[hash]',
  bundle: true,
  splitting: true,
  format: 'esm',
  target: 'es2022',
  minifySyntax: true,
  outdir: join(folder, 'lazy'),
  plugins: [clientCodecs, { name: 'lazy', setup: deferRareParts }],
});

// token.js includes jose, so that kvorum-web needs no other package.
const { metafile } = await build({
  absWorkingDir: root,
  entryPoints: [
    ...webEntryPoints.filter(({ name }) => name !== './web').map(({ source }) => source),
    'client/server-only.ts',
  ],
  entryNames: '[name]',
  external: Object.keys(manifest.peerDependenciesMeta),
  bundle: true,
  format: 'esm',
  target: 'es2022',
  preserveSymlinks: true,
  banner: { js: '/*! For any third-party software in this file, see licenses.txt. */' },
  outdir: folder,
  metafile: true,
});
writeLicenses(metafile, { workingDirectory: root, outdir: folder });

/** Leaves out the server's half of each codec, unless a source names that half. */
function useClientCodecs(bundler) {
  const unusedMethods = ['Pipeline', 'Identify', 'Probe', 'GetImportRecord', 'SetImportRecord'];
  const sources = ['api', 'client']
    .flatMap((name) =>
      readdirSync(join(root, name), { recursive: true }).map((path) => join(name, path)),
    )
    .filter(
      (path) => path.endsWith('.ts') && !/^client.(?:transport|consumer-thread)[/\\]/.test(path),
    )
    .map((path) => readFileSync(join(root, path), 'utf8'));
  const uses = new Set(sources.join('').match(/\b[A-Z]\w+\.(?:encode|decode)\b/g));
  bundler.onLoad({ filter: /protos.gen.(?:kv|queue|index|web)\.ts$/ }, ({ path }) => {
    const schema = readFileSync(join(root, 'protos', `${basename(path, '.ts')}.proto`), 'utf8');
    return { contents: moduleOf(schema, { unusedMethods, uses }), loader: 'ts' };
  });
}

/** Gives the first download the stand-ins of the modules that downloaded.ts exports from. */
function deferRareParts(bundler) {
  const lazy = join(root, 'client/lazy');
  const text = readFileSync(join(lazy, 'downloaded.ts'), 'utf8');
  const deferred = [...text.matchAll(/ from '(.+)';/g)].map(([, path]) => join(lazy, path));
  bundler.onResolve({ filter: /^\./ }, ({ path, resolveDir }) => {
    const target = join(resolveDir, path);
    const isDeferred = deferred.includes(target) && resolveDir !== lazy;
    // Without the flag, every module that is imported but unused would join the first download.
    return { path: isDeferred ? join(lazy, 'stand-ins.ts') : target, sideEffects: false };
  });
  // Only browsers load this build, and they need no workaround for Node.js.
  bundler.onLoad({ filter: /base.abortable-fetch\.ts$/ }, () => ({
    contents: 'export const abortable = {};',
  }));
}

/** The generated codecs are a fifth of the sources, and tell a reader nothing. */
function withoutGenerated(text) {
  const map = JSON.parse(text);
  const sourcesContent = map.sources.map((path, at) =>
    path.startsWith('protos/gen/') ? null : map.sourcesContent[at],
  );
  return JSON.stringify({ ...map, sourcesContent });
}
