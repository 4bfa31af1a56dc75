// The entry points of all packages, as `exports` in package.json declares them.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

export const manifest = JSON.parse(
  readFileSync(join(import.meta.dirname, '../../package.json'), 'utf8'),
);

const inDist = (path) => path.replace('./dist/', '');

/** Outside a browser's build, this entry point has the files of `./web`. */
export const lazyName = './web/lazy';

/** `source` is relative to the root, and the other paths to dist/. */
export const entryPoints = Object.entries(manifest.exports)
  .filter(([name, conditions]) => typeof conditions === 'object' && name !== lazyName)
  .map(([name, { types, default: esm, require }]) => ({
    name,
    source: inDist(types).replace('.d.ts', '.ts'),
    esm: inDist(esm),
    esmTypes: inDist(types),
    cjs: inDist(require.default),
    cjsTypes: inDist(require.types),
  }));

/**
 * The source of index.cjs, relative to dist/. The CommonJS files of `sharedCommonJs` take their modules from it, so that a
 * package holds one such copy of the client.
 */
export const mainCommonJs = `module.exports = require('./client/index.js');
const modules = { denoKv: () => require('./client/deno-kv.js'), global: () => require('./client/deno-kv/global.js') };
Object.defineProperty(module.exports, Symbol.for('kvorum.modules'), { value: modules });`;

const modules = "require('./index.cjs')[Symbol.for('kvorum.modules')]";
export const sharedCommonJs = {
  './deno':
    "throw new Error('kvorum/deno needs Deno with --unstable-kv; in Node.js, import kvorum instead');",
  './deno-kv': `module.exports = ${modules}.denoKv();`,
  './preload': `const { asDenoKv, defineGlobal } = ${modules}.global();\ndefineGlobal();\nexports.asDenoKv = asDenoKv;`,
};

/** These are in `kvorum-web` too. */
export const webEntryPoints = entryPoints.filter(({ esm }) => esm.startsWith('web/'));

/** What the entry points need beside the ES modules that they import. */
export const besideModules = [
  'client/embedded.cjs',
  'client/embedded-node.cjs',
  'client/licenses.txt',
  'web/licenses.txt',
];

/** esbuild's options for a CommonJS file. */
export const commonJs = {
  format: 'cjs',
  inject: [join(import.meta.dirname, 'sandbox-globals.mjs')],
  // Jest has no import() by default.
  supported: { 'dynamic-import': false },
  logOverride: { 'empty-import-meta': 'error' },
};
