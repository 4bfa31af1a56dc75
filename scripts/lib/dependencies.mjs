// Copies the production dependencies out of node_modules, so that an archive has the versions that were tested.
import { cpSync, existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';

/** Returns a line for the list of licenses for each package. */
export function copyDependencies(root, target) {
  const { packages } = JSON.parse(readFileSync(join(root, 'package-lock.json'), 'utf8'));
  const unused = new RegExp(
    `^node_modules$|^prebuilds/(?!linux-${process.arch})|\\.d\\.[cm]?ts$|\\.map$`,
  );
  return productionPaths(packages).flatMap((path) => {
    const { version, license, optional } = packages[path];
    const source = join(root, path);
    // Binaries for other platforms.
    if (optional && (!existsSync(source) || path.includes('-musl'))) return [];
    if (versionIn(source) !== version)
      throw new Error(`${path} is not at its locked version ${version}; run npm ci`);
    const filter = (file) => !unused.test(relative(source, file));
    cpSync(source, join(target, path), { recursive: true, filter });
    const name = path.split('node_modules/').at(-1);
    return `${name} ${version} (${license}): ${licensesOf(target, path, license).join(', ')}`;
  });
}

/** The lock file's `dev` is not enough: an optional peer, such as the compiler, counts as production there. */
function productionPaths(packages) {
  const locate = (name, from) => {
    const path = join(from, 'node_modules', name);
    return path in packages || from === '.' ? path : locate(name, dirname(from));
  };
  const paths = new Set(Object.keys(packages[''].dependencies).map((name) => locate(name, '.')));
  // The iteration includes the paths that are added during it.
  for (const path of paths) {
    const {
      dependencies,
      optionalDependencies,
      peerDependencies = {},
      peerDependenciesMeta,
    } = packages[path];
    const peers = Object.keys(peerDependencies).filter(
      (name) => !peerDependenciesMeta?.[name]?.optional,
    );
    for (const name of [...Object.keys({ ...dependencies, ...optionalDependencies }), ...peers])
      paths.add(locate(name, path));
  }
  return Object.keys(packages).filter((path) => paths.has(path));
}

function versionIn(folder) {
  const path = join(folder, 'package.json');
  return existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')).version : undefined;
}

function licensesOf(target, path, license) {
  const files = readdirSync(join(target, path), { recursive: true, encoding: 'utf8' }).filter(
    (file) => /^(?:licen[cs]e|copying|notice)/i.test(basename(file)),
  );
  if (files.length > 0) return files.toSorted().map((file) => join(path, file));
  // These are published without a text. Kvorum's own license is the same Apache License.
  if (license === 'Apache-2.0') return ['LICENSE'];
  if (path.includes('@libsql/')) return ['node_modules/libsql/LICENSE'];
  throw new Error(`${path} has no license file; name its text in ${import.meta.filename}`);
}
