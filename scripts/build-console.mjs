// Bundles the console's browser code into dist/tools/console/public, with the licenses of the libraries in it.
import { cp } from 'node:fs/promises';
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
await cp(join(source, 'public'), outdir, { recursive: true });
writeLicenses(metafile, { workingDirectory: root, outdir });
