// Bundles the console's browser code into dist/tools/console/public, with the licenses of the libraries in it.
import { copyFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';
import { writeLicenses } from './lib/licenses.mjs';

const root = join(import.meta.dirname, '..');
const source = join(root, 'tools', 'console', 'ui');
const outdir = join(root, 'dist', 'tools', 'console', 'public');

const { metafile } = await build({
  absWorkingDir: root,
  entryPoints: { console: join(source, 'main.tsx') },
  outdir,
  bundle: true,
  minify: true,
  format: 'esm',
  target: ['chrome123', 'firefox120', 'safari17.5'],
  banner: { js: '/*! Includes third-party software: see licenses.txt. */' },
  legalComments: 'eof',
  metafile: true,
  logLevel: 'warning',
});
// On Windows, a recursive cpSync crashes Node.js 22 in a folder whose name is not ASCII.
for (const name of readdirSync(join(source, 'public')))
  copyFileSync(join(source, 'public', name), join(outdir, name));
writeLicenses(metafile, { workingDirectory: root, outdir });
