// Knows whether dist/ is a complete build of the present source.
//
//     node scripts/build-state.mjs begin    the first step of a build
//     node scripts/build-state.mjs end      its last step
//     node scripts/build-state.mjs update   builds, unless dist/ is current
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';

const root = join(import.meta.dirname, '..');
/** The source's hash when the build began, so that a file which is saved during the build counts as changed. */
const begun = join(root, 'dist', '.begun');
const built = join(root, 'dist', '.built');

/** Hidden files are those of editors and of this script. */
const noInput = /(?:^|\/)(?:\.|(?:gen|node_modules)$)|^scripts\/.*\.ts$/;
/** `npm run build:dev` adds these two folders. */
const noOutput = /(?:^|\/)\.|^dist\/(?:test|scripts)$/;

const [, , step] = process.argv;
if (step === 'begin') {
  console.error('Building Kvorum...');
  mkdirSync(join(root, 'dist'), { recursive: true });
  rmSync(built, { force: true });
  writeFileSync(begun, hashSource());
} else if (step === 'end') {
  writeFileSync(built, read(begun) + hashOutput());
} else if (read(built) !== hashSource() + hashOutput()) {
  // On Windows, only a shell can start npm.
  const options = { cwd: root, shell: true, stdio: 'inherit' };
  process.exitCode = spawnSync('npm run --silent build', options).status ?? 1;
}

/** By content, because git and archives give a changed file any time. */
function hashSource() {
  const config = read(join(root, 'tsconfig.json')).replaceAll(/^ *\/\/.*/gm, '');
  const folders = JSON.parse(config)
    .include.map((path) => path.split('/')[0])
    .filter((name) => !['test', 'examples', 'vitest.config.ts'].includes(name));
  const settings = readdirSync(root).filter((name) => /^(?:package|tsconfig).*\.json$/.test(name));
  const paths = [...new Set([...folders, ...settings])].flatMap((path) => filesAt(path, noInput));
  // npm lists the installed packages there.
  return hash([...paths, 'node_modules/.package-lock.json'], read);
}

/** Notices a deleted file, and a build by a commit that lacks this script. */
function hashOutput() {
  return hash(filesAt('dist', noOutput), (path) => String(statSync(path).mtimeMs));
}

function hash(paths, describe) {
  const sum = createHash('sha256');
  for (const path of paths.toSorted()) sum.update(`${path}\0${describe(join(root, path))}\0`);
  return sum.digest('hex');
}

function filesAt(path, ignored) {
  const found = ignored.test(path)
    ? undefined
    : statSync(join(root, path), { throwIfNoEntry: false });
  if (found?.isDirectory())
    return readdirSync(join(root, path)).flatMap((name) => filesAt(`${path}/${name}`, ignored));
  return found?.isFile() ? [path] : [];
}

/** Latin-1 keeps every byte of a binary file. */
function read(path) {
  return existsSync(path) ? readFileSync(path, 'latin1') : '';
}
