// Copies Node.js out of a conda prefix or an official Node.js folder, with its libraries and their licenses.
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, readdirSync, readFileSync, realpathSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';

/** A minimal Debian has these: glibc, and the C++ runtime that apt needs. */
const systemLibrary = /^(?:ld-linux.*|lib(?:c|dl|m|pthread|rt|stdc\+\+|gcc_s))\.so/;

/** `path` is the folder, or its bin/node. */
export function inspectRuntime(path) {
  const given = basename(dirname(path)) === 'bin' ? path : join(path, 'bin/node');
  if (!existsSync(given))
    throw new Error(`${given} does not exist; give a conda prefix or an official Node.js folder`);
  const node = realpathSync(given);
  const prefix = join(node, '../..');
  const [version, arch] = run(node, '-p', 'process.versions.node + " " + process.arch').split(' ');
  const isConda = existsSync(join(prefix, 'conda-meta'));
  if (!isConda && !existsSync(join(prefix, 'LICENSE')))
    throw new Error(
      `${prefix} has no conda-meta and no LICENSE; give a conda prefix or an official Node.js folder`,
    );
  const libraries = Array.from(run('ldd', node).matchAll(/ => (.+) \(0x/g), ([, library]) =>
    relative(prefix, library),
  );
  const own = libraries.filter((library) => !library.startsWith('../'));
  const hostLibraries = libraries
    .filter((library) => !own.includes(library))
    .map((library) => basename(library))
    .filter((name) => !systemLibrary.test(name));
  const files = ['bin/node', ...own];
  const packages = isConda
    ? condaPackages(prefix, files)
    : [{ name: 'nodejs', version, license: 'MIT', texts: [join(prefix, 'LICENSE')] }];
  return { prefix, version, arch, files, packages, hostLibraries };
}

/** Returns a line for the list of licenses for each package. Node.js finds its libraries by a relative path. */
export function copyRuntime({ prefix, files, packages }, target) {
  for (const file of files) cpSync(realpathSync(join(prefix, file)), join(target, 'runtime', file));
  return packages.map(({ name, version, license, texts }) => {
    const folder = join('runtime/licenses', name);
    for (const text of texts)
      cpSync(text, join(target, folder, basename(text)), { recursive: true, dereference: true });
    return `${name} ${version} (${license}): ${texts.length > 0 ? folder : 'in the public domain'}`;
  });
}

function condaPackages(prefix, files) {
  const records = filesIn(join(prefix, 'conda-meta'))
    .filter((path) => path.endsWith('.json'))
    .map((path) => JSON.parse(readFileSync(path, 'utf8')));
  const owners = files.map((file) => {
    const owner = records.find((record) => record.files.includes(file));
    if (owner === undefined)
      throw new Error(`no conda package owns ${file}; create the prefix again`);
    return owner;
  });
  return Array.from(new Set(owners), (record) => {
    const { name, version, license } = record;
    // Most licenses are not installed, and stay in conda's package cache.
    const texts = [
      ...filesIn(join(record.extracted_package_dir ?? prefix, 'info/licenses')),
      ...record.files
        .filter((file) => file.startsWith('share/licenses/'))
        .map((file) => join(prefix, file)),
    ];
    // "blessing" is SQLite's dedication to the public domain.
    if (texts.length === 0 && license !== 'blessing')
      throw new Error(
        `conda's package cache lacks the license of ${name}; create the prefix again`,
      );
    // GCC's libraries come with only their exception to the GPL.
    if (license.startsWith('GPL-3.0')) texts.push(findGpl());
    return { name, version, license, texts };
  });
}

function findGpl() {
  const places = ['/usr/share/common-licenses/GPL-3', '/usr/share/licenses/libgcc/COPYING3'];
  const path = places.find((place) => existsSync(place));
  if (path === undefined)
    throw new Error(`the text of the GPL 3 is missing; save it as ${places[0]}`);
  return path;
}

function filesIn(folder) {
  return existsSync(folder) ? readdirSync(folder).map((name) => join(folder, name)) : [];
}

/** The builder's LD_LIBRARY_PATH and NODE_OPTIONS must not decide what is copied. */
function run(command, ...args) {
  return execFileSync(command, args, { encoding: 'utf8', env: {} }).trim();
}
