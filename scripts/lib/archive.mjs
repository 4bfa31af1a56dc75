// Packs the package, its locked dependencies and a Node.js into kvorum-VERSION-linux-ARCH.tar.gz, on any system.
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join, sep } from 'node:path';
import { createSync, extractSync } from 'tar';
import { copyDependencies } from './dependencies.mjs';
import { manifest } from './entry-points.mjs';
import { copyRuntime, inspectRuntime } from './runtime.mjs';

const root = join(import.meta.dirname, '../..');

const launcher = `#!/bin/sh
# Runs Kvorum on the Node.js of this archive. You can link to this file from anywhere.
self=$(readlink -f -- "$0") || exit
root=\${self%/bin/*}
# OpenSSL's default paths are those of the machine that built the archive. Here, another user could create them.
export OPENSSL_CONF="\${OPENSSL_CONF:-/dev/null}"
export OPENSSL_MODULES="\${OPENSSL_MODULES:-$root/runtime/lib}" OPENSSL_ENGINES="\${OPENSSL_ENGINES:-$root/runtime/lib}"
export SSL_CERT_FILE="\${SSL_CERT_FILE:-/etc/ssl/certs/ca-certificates.crt}" SSL_CERT_DIR="\${SSL_CERT_DIR:-/etc/ssl/certs}"
# Each further arena of glibc keeps freed memory of its own.
export MALLOC_ARENA_MAX="\${MALLOC_ARENA_MAX:-2}"
exec "$root/runtime/bin/node" "$root/bin/kvorum.js" "$@"
`;

/** Windows stores no modes, so they are not taken from the files. */
const programs = /^[^/]+\/(?:(?:runtime\/)?bin\/[^/]+|dist\/(?:cmd|bundle)\/kvorum\.js)$/;

const architectures = ['x64', 'arm64'];
/** Node.js's own builds need it, so the manual requires it of every host. */
const requiredLibrary = 'libatomic.so.1';
const oldestVersion = manifest.engines.node.replace('>=', '');

/** Without `path`, takes the running Node.js, or throws an error that names the download to use in its place. */
export function chooseRuntime({ path, arch }, staging, running = process) {
  if (arch !== undefined && !architectures.includes(arch))
    throw new Error(`--arch is ${architectures.join(' or ')}, not ${JSON.stringify(arch)}`);
  if (path !== undefined) return readRuntime(path, staging, { arch });
  try {
    if (running.platform !== 'linux') throw new Error('it is not for Linux');
    return readRuntime(running.execPath, staging, { arch, isStrict: true });
  } catch (cause) {
    // The rest of the message is advice for --node.
    const [reason] = cause.message.split('; ');
    const advice = adviseDownload(arch, running);
    throw new Error(`the running Node.js cannot go into the archive: ${reason}.\n${advice}`, {
      cause,
    });
  }
}

function adviseDownload(wanted, running) {
  // A Mac's CPU says nothing about the server's.
  const isLikeServer = running.platform === 'linux' && architectures.includes(running.arch);
  const arch = wanted ?? (isLikeServer ? running.arch : 'x64');
  const own = running.versions.node;
  const version = /^[\d.]+$/.test(own) && !isTooOld(own) ? own : readShippedVersion();
  const file = `node-v${version}-linux-${arch}.tar.gz`;
  const other = architectures.find((each) => each !== arch);
  return [
    "Download Node.js's own build, and give that:\n",
    `  curl -fLO https://nodejs.org/dist/v${version}/${file}`,
    `  npm run archive -- --node ${file}`,
    ...(wanted ? [] : [`\nFor a server with an ${other} CPU, write ${other} in place of ${arch}.`]),
  ].join('\n');
}

function readShippedVersion() {
  return /^shipped_node=([\d.]+)$/m.exec(readFileSync(join(root, '.ci/run'), 'utf8'))[1];
}

function isTooOld(version) {
  return version.localeCompare(oldestVersion, 'en', { numeric: true }) < 0;
}

/** Throws if the Node.js at `path` cannot be shipped. `isStrict` refuses one that needs unusual libraries of a host. */
export function readRuntime(path, staging, { arch: wanted, isStrict = false } = {}) {
  const runtime = inspectRuntime(path, staging, isStrict ? [requiredLibrary] : undefined);
  const { version, arch, hostLibraries } = runtime;
  if (isTooOld(version))
    throw new Error(`Node.js ${version} is too old; give ${oldestVersion} or later`);
  if (wanted !== undefined && arch !== wanted)
    throw new Error(`${path} is for ${arch}, not for ${wanted}`);
  if (hostLibraries.length > 0)
    console.error(
      `warning: with this Node.js, each ${arch} host must install ${hostLibraries.join(', ')}`,
    );
  return runtime;
}

/** `tarball` is the packed npm package. Returns the archive's path. Its checksum is beside it. */
export async function buildArchive(runtime, { tarball, staging, out }) {
  const name = `${basename(tarball, '.tgz')}-linux-${runtime.arch}`;
  const folder = join(staging, name);
  mkdirSync(folder);
  extractSync({ file: tarball, cwd: folder, strip: 1, strict: true });
  await assemble(folder, runtime);

  const file = join(out, `${name}.tar.gz`);
  const paths = readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .map((path) => `${name}/${path.replaceAll(sep, '/')}`)
    .toSorted();
  // The same input gives the same bytes.
  const fixed = { portable: true, mtime: new Date('2000-01-01T00:00Z'), onWriteEntry: setMode };
  mkdirSync(out, { recursive: true });
  const options = { file, cwd: staging, gzip: true, noDirRecurse: true, strict: true, ...fixed };
  createSync(options, [name, ...paths]);
  writeFileSync(`${file}.sha256`, checksumLine(file));
  return file;
}

/** In the format of `sha256sum`. */
export function checksumLine(file) {
  return `${createHash('sha256').update(readFileSync(file)).digest('hex')}  ${basename(file)}\n`;
}

async function assemble(folder, runtime) {
  const { version, license } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  const licenses = [
    `kvorum ${version} (${license}): LICENSE`,
    'bundled packages: dist/bundle/licenses.txt, dist/web/licenses.txt, dist/tools/console/public/licenses.txt',
    ...(await copyRuntime(runtime, folder)),
    ...(await copyDependencies(root, folder, runtime.arch)),
  ];
  writeFileSync(join(folder, 'LICENSES.txt'), `${licenses.join('\n')}\n`);
  writeFileSync(join(folder, 'bin/kvorum'), launcher, { mode: 0o755 });
  // Fails if the build is missing, or if this Node.js cannot be moved.
  if (process.platform === 'linux' && process.arch === runtime.arch)
    execFileSync(join(folder, 'bin/kvorum'), ['--version'], { stdio: 'pipe' });
}

function setMode(entry) {
  entry.mode = entry.type === 'Directory' || programs.test(entry.path) ? 0o755 : 0o644;
}
