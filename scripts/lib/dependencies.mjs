// Copies the production dependencies out of node_modules, so that an archive has the versions that were tested.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { cp } from 'node:fs/promises';
import { basename, join, posix, relative, sep } from 'node:path';

const withSlashes = (path) => path.replaceAll(sep, '/');

/** Keeps only the binaries for Linux on `arch`. Returns a line for the list of licenses for each package. */
export async function copyDependencies(root, target, arch) {
  const { packages } = JSON.parse(readFileSync(join(root, 'package-lock.json'), 'utf8'));
  const unused = new RegExp(`^node_modules$|^prebuilds/(?!linux-${arch})|\\.d\\.[cm]?ts$|\\.map$`);
  const lines = [];
  for (const path of productionPaths(packages)) {
    const { version, license } = packages[path];
    const name = path.split('node_modules/').at(-1);
    const source = join(root, path);
    if (versionIn(source) !== version)
      throw new Error(`${path} is not at its locked version ${version}; run npm ci`);
    const filter = (file) => !unused.test(withSlashes(relative(source, file)));
    await cp(source, join(target, path), { recursive: true, filter });
    lines.push(`${name} ${version} (${license}): ${licensesOf(target, path, license).join(', ')}`);
  }
  return lines;
}

/** The lock file's `dev` is not enough: an optional peer, such as the compiler, counts as production there. */
function productionPaths(packages) {
  const locate = (name, from) => {
    const path = posix.join(from, 'node_modules', name);
    return path in packages || from === '.' ? path : locate(name, posix.dirname(from));
  };
  const paths = new Set(['']);
  // The iteration includes the paths that are added during it. package.json lists every required peer itself.
  for (const path of paths) {
    const { dependencies, optionalDependencies } = packages[path];
    for (const name of Object.keys({ ...dependencies, ...optionalDependencies }))
      paths.add(locate(name, path || '.'));
  }
  return Object.keys(packages).filter((path) => path !== '' && paths.has(path));
}

function versionIn(folder) {
  const path = join(folder, 'package.json');
  return existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')).version : undefined;
}

function licensesOf(target, path, license) {
  const files = readdirSync(join(target, path), { recursive: true, encoding: 'utf8' }).filter(
    (file) => /^(?:licen[cs]e|copying|notice)/i.test(basename(file)),
  );
  if (files.length > 0) return files.toSorted().map((file) => `${path}/${withSlashes(file)}`);
  // These are published without a text. Kvorum's own license is the same Apache License.
  if (license === 'Apache-2.0') return ['LICENSE'];
  throw new Error(`${path} has no license file; name its text in ${import.meta.filename}`);
}
