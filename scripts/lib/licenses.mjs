import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

/** Writes licenses.txt, with the notice of each package that esbuild's `metafile` shows in a bundle. */
export function writeLicenses(metafile, { workingDirectory, outdir }) {
  writeFileSync(join(outdir, 'licenses.txt'), licensesOf(metafile, workingDirectory));
}

export function licensesOf(metafile, workingDirectory) {
  const packages = new Set(
    Object.values(metafile.outputs)
      .flatMap(({ inputs }) => Object.keys(inputs))
      .flatMap((path) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path) ?? []),
  );
  const notices = [...packages].map((path) => noticeOf(resolve(workingDirectory, path)));
  return notices.toSorted((a, b) => a.localeCompare(b)).join(`\n${'-'.repeat(80)}\n\n`);
}

function noticeOf(directory) {
  const { name, version, license } = JSON.parse(
    readFileSync(join(directory, 'package.json'), 'utf8'),
  );
  const file = readdirSync(directory).find((entry) => /^(?:un)?licen[cs]e/i.test(entry));
  const text =
    file === undefined ? '' : `\n${readFileSync(join(directory, file), 'utf8').trim()}\n`;
  return `${name} ${version} (${license})\n${text}`;
}
