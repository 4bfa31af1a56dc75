// Copies Node.js out of a conda prefix or Node.js's own build, with its libraries and their licenses.
import { existsSync, mkdtempSync, readdirSync, readFileSync, realpathSync } from 'node:fs';
import { cp } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { extractSync } from 'tar';
import { inspectElf } from './elf.mjs';

/** A minimal Debian has these: glibc, and the C++ runtime that apt needs. */
const systemLibrary = /^(?:ld-linux.*|lib(?:c|dl|m|pthread|rt|stdc\+\+|gcc_s))\.so/;
const versionHeader = 'include/node/node_version.h';
const accepted = "give a conda prefix, or Node.js's own build for Linux as a .tar.gz or unpacked";

/** NodeSource's packages have the second place. */
const licenseFiles = ['LICENSE', 'share/doc/nodejs/LICENSE'];

/**
 * `path` is the folder, its bin/node, or a .tar.gz, which is unpacked below `staging`. Nothing of the runtime is run.
 * With `allowed`, it may need only those libraries of a host, beside the system's.
 */
export function inspectRuntime(path, staging, allowed) {
  const folder = /\.(?:tar\.gz|tgz)$/.test(path) ? unpack(path, staging) : path;
  const given = basename(dirname(folder)) === 'bin' ? folder : join(folder, 'bin', 'node');
  if (!existsSync(given))
    throw new Error(
      `${join(path, folder === given ? '' : 'bin/node')} does not exist; ${accepted}`,
    );
  const prefix = join(realpathSync(given), '../..');
  const { arch } = inspectElf(given);
  const isConda = existsSync(join(prefix, 'conda-meta'));
  const { files, hostLibraries } = findLibraries(prefix, isConda);
  if (hostLibraries.some((name) => name.includes('musl')))
    throw new Error(`${path} is for musl, but the archive's native modules need glibc`);
  const unusual = hostLibraries.filter((name) => allowed?.includes(name) === false);
  if (unusual.length > 0)
    throw new Error(`${path} needs ${unusual.join(', ')}, which a server may lack`);
  if (!existsSync(join(prefix, versionHeader)))
    throw new Error(`${prefix} has no ${versionHeader}; ${accepted}`);
  const license = licenseFiles.map((file) => join(prefix, file)).find((file) => existsSync(file));
  if (!isConda && license === undefined)
    throw new Error(`${prefix} has no LICENSE, which must go with each copy; ${accepted}`);
  const header = readFileSync(join(prefix, versionHeader), 'utf8');
  const version = ['MAJOR', 'MINOR', 'PATCH']
    .map((part) => new RegExp(`#define NODE_${part}_VERSION (\\d+)`).exec(header)?.[1])
    .join('.');
  const packages = isConda
    ? condaPackages(prefix, files)
    : [{ name: 'nodejs', version, license: 'MIT', texts: [license] }];
  return { prefix, version, arch, files, packages, hostLibraries };
}

/** Returns a line for the list of licenses for each package. Node.js finds its libraries by a relative path. */
export async function copyRuntime({ prefix, files, packages }, target) {
  const options = { recursive: true, dereference: true };
  for (const file of files) await cp(join(prefix, file), join(target, 'runtime', file), options);
  const lines = [];
  for (const { name, version, license, texts } of packages) {
    const folder = `runtime/licenses/${name}`;
    for (const text of texts) await cp(text, join(target, folder, basename(text)), options);
    lines.push(
      `${name} ${version} (${license}): ${texts.length > 0 ? folder : 'in the public domain'}`,
    );
  }
  return lines;
}

/** Takes only the files that an archive needs. The others include links, which Windows may refuse to create. */
function unpack(file, staging) {
  if (!existsSync(file)) throw new Error(`${file} does not exist; ${accepted}`);
  const cwd = mkdtempSync(join(staging, 'runtime-'));
  const wanted = new Set(['bin/node', 'LICENSE', versionHeader]);
  const filter = (path) => wanted.has(path.slice(path.indexOf('/') + 1));
  try {
    extractSync({ file, cwd, filter, strip: 1, strict: true });
  } catch (cause) {
    throw new Error(`cannot unpack ${file}: ${cause.message}`, { cause });
  }
  return cwd;
}

/** Only conda's libraries come with their licenses. In a prefix such as /usr, lib/ holds those of the whole system. */
function findLibraries(prefix, isConda) {
  const files = new Set(['bin/node']);
  const hostLibraries = new Set();
  // The iteration includes the files that are added during it.
  for (const file of files) {
    for (const name of inspectElf(join(prefix, file)).libraries) {
      if (isConda && existsSync(join(prefix, 'lib', name))) files.add(`lib/${name}`);
      else if (!systemLibrary.test(name)) hostLibraries.add(name);
    }
  }
  return { files: [...files], hostLibraries: [...hostLibraries] };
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
    throw new Error(
      `the text of the GPL 3 is missing; save it as ${places[0]}, or give --node one of Node.js's own builds`,
    );
  return path;
}

function filesIn(folder) {
  return existsSync(folder) ? readdirSync(folder).map((name) => join(folder, name)) : [];
}
