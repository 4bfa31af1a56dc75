// Bundles the console's browser code into dist/console/public, with the licenses of the libraries in it.
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { build } from 'esbuild';

const root = join(import.meta.dirname, '..');
const source = join(root, 'console', 'ui');
const outdir = join(root, 'dist', 'console', 'public');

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
cpSync(join(source, 'public'), outdir, { recursive: true });

const packages = new Set(
  Object.values(metafile.outputs)
    .flatMap(({ inputs }) => Object.keys(inputs))
    .flatMap((path) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path) ?? []),
);
const notices = [...packages].map((path) => noticeOf(resolve(root, path)));
writeFileSync(
  join(outdir, 'licenses.txt'),
  notices.toSorted((a, b) => a.localeCompare(b)).join(`\n${'-'.repeat(80)}\n\n`),
);

function noticeOf(directory) {
  const { name, version, license } = JSON.parse(
    readFileSync(join(directory, 'package.json'), 'utf8'),
  );
  const file = readdirSync(directory).find((entry) => /^(?:un)?licen[cs]e/i.test(entry));
  const text =
    file === undefined ? '' : `\n${readFileSync(join(directory, file), 'utf8').trim()}\n`;
  return `${name} ${version} (${license})\n${text}`;
}
