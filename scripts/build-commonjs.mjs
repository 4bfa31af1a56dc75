// Writes each entry point as CommonJS, for loaders that cannot require an ES module, such as Jest's. Runtimes and
// bundlers match `module-sync` or `module` first, so a program that mixes require and import has one copy of each class.
// build-client.mjs writes the file of the main client.
import { readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { build } from 'esbuild';
import { commonJs, entryPoints, sharedCommonJs } from './lib/entry-points.mjs';

const dist = join(import.meta.dirname, '../dist');

for (const { name, esm, esmTypes, cjs, cjsTypes } of entryPoints) {
  if (name in sharedCommonJs) {
    writeFileSync(join(dist, cjs), `${sharedCommonJs[name]}\n`);
  } else if (name !== '.') {
    await build({
      ...commonJs,
      absWorkingDir: dist,
      entryPoints: [esm],
      outfile: cjs,
      bundle: true,
      packages: 'external',
      platform: 'node',
      lineLimit: 500,
      // The web client is minified, and restores its names itself. Each other entry point has its own copy of shared code.
      ...(name === './web' ? { minifyWhitespace: true } : { minify: true, keepNames: true }),
    });
  }
  const reexport = (what) =>
    `// @ts-ignore With "module": "node16", TypeScript reports this import, but resolves it.\nexport ${what} from './${basename(esmTypes, '.d.ts')}.js';\n`;
  const hasDefault = /^export default |\bas default\b/m.test(readFileSync(join(dist, esm), 'utf8'));
  writeFileSync(join(dist, cjsTypes), reexport('*') + (hasDefault ? reexport('{ default }') : ''));
}
