// The entry points of all packages, as `exports` in package.json declares them.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

export const manifest = JSON.parse(
  readFileSync(join(import.meta.dirname, '../../package.json'), 'utf8'),
);

const inDist = (path) => path.replace('./dist/', '');

/** `source` is relative to the root, and the other paths to dist/. */
export const entryPoints = Object.entries(manifest.exports)
  .filter(([, conditions]) => typeof conditions === 'object')
  .map(([name, { types, default: esm, require }]) => ({
    name,
    source: inDist(types).replace('.d.ts', '.ts'),
    esm: inDist(esm),
    esmTypes: inDist(types),
    cjs: inDist(require.default),
    cjsTypes: inDist(require.types),
  }));

/** These are in `kvorum-web` too. */
export const webEntryPoints = entryPoints.filter(({ esm }) => esm.startsWith('web/'));
