// `npm run release`: makes the files of a release, and publishes nothing. The manual is docs/internals/releasing.md.
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { buildArchive, checksumLine, readRuntime } from './lib/archive.mjs';
import { npm, pack } from './lib/npm.mjs';
import { typedPath, withStaging } from './lib/staging.mjs';
import { planVersion, setVersion } from './lib/version.mjs';

const root = join(import.meta.dirname, '..');
const usage = 'usage: npm run release -- VERSION --node X64_PATH --node ARM64_PATH [--out FOLDER]';

await withStaging(async (staging) => {
  const options = { node: { type: 'string', multiple: true }, out: { type: 'string' } };
  const { values, positionals } = parseArgs({ options, allowPositionals: true });
  if (positionals.length !== 1 || values.node === undefined) throw new Error(usage);
  // A tag's name will do.
  const version = positionals[0].replace(/^v/, '');
  const out = typedPath(values.out ?? join(root, 'release', version));

  // Bad input is refused before any file changes.
  planVersion(root, version);
  const runtimes = values.node.map((path) => readRuntime(typedPath(path), staging));
  const given = runtimes.map(({ arch }) => arch).toSorted();
  if (given.join() !== 'arm64,x64')
    throw new Error(`give one --node for x64 and one for arm64, not ${given.join(' and ')}`);

  setVersion(root, version);
  npm(['run', '--silent', 'interfaces'], 'inherit');
  rmSync(join(root, 'dist'), { recursive: true, force: true });
  npm(['run', '--silent', 'build'], 'inherit');

  mkdirSync(out, { recursive: true });
  const files = ['.', './dist/kvorum-client', './dist/web'].map((folder) => pack(folder, out));
  for (const runtime of runtimes)
    files.push(await buildArchive(runtime, { tarball: files[0], staging, out }));
  const sums = join(out, 'SHA256SUMS');
  writeFileSync(sums, files.map(checksumLine).join(''));
  console.log([...files, sums].join('\n'));
  console.error(`Commit the changed files, and tag that commit v${version}.`);
});
