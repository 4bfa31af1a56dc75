// Packs the existing build, its locked dependencies and a Node.js into kvorum-VERSION-linux-ARCH.tar.gz, and writes
// its checksum. Needs GNU tar, and no network.
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { copyDependencies } from './lib/dependencies.mjs';
import { manifest } from './lib/entry-points.mjs';
import { copyRuntime, inspectRuntime } from './lib/runtime.mjs';

const root = join(import.meta.dirname, '..');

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

const staging = mkdtempSync(join(tmpdir(), 'kvorum-archive-'));
try {
  const options = { node: { type: 'string' }, out: { type: 'string', default: '.' } };
  const { node, out } = parseArgs({ options }).values;
  if (!node) throw new Error('usage: npm run archive -- --node PATH [--out FOLDER]');
  if (process.platform !== 'linux') throw new Error('the archive can only be built on Linux');
  const runtime = inspectRuntime(resolve(node));
  checkRuntime(runtime);
  const name = `kvorum-${manifest.version}-linux-${runtime.arch}`;
  assemble(join(staging, name), runtime);
  console.log(compress(name, resolve(out)));
} catch (error) {
  console.error(`error: ${error.message}`);
  process.exitCode = 1;
} finally {
  rmSync(staging, { recursive: true, force: true });
}

function checkRuntime({ version, arch, hostLibraries }) {
  const oldest = manifest.engines.node.replace('>=', '');
  if (version.localeCompare(oldest, 'en', { numeric: true }) < 0)
    throw new Error(`Node.js ${version} is too old; give ${oldest} or later`);
  if (arch !== process.arch)
    throw new Error(`node_modules is for ${process.arch}; build this archive on ${arch}`);
  if (hostLibraries.length > 0)
    console.error(`warning: with this Node.js, each host must install ${hostLibraries.join(', ')}`);
}

function assemble(folder, runtime) {
  mkdirSync(folder);
  const tarball = run('npm', 'pack', '--silent', '--ignore-scripts', '--pack-destination', staging);
  run('tar', '-xzf', join(staging, tarball), '-C', folder, '--strip-components=1');
  const licenses = [
    `kvorum ${manifest.version} (${manifest.license}): LICENSE`,
    'bundled packages: dist/bundle/licenses.txt, dist/web/licenses.txt, dist/tools/console/public/licenses.txt',
    ...copyRuntime(runtime, folder),
    ...copyDependencies(root, folder),
  ];
  writeFileSync(join(folder, 'LICENSES.txt'), `${licenses.join('\n')}\n`);
  writeFileSync(join(folder, 'bin/kvorum'), launcher, { mode: 0o755 });
  // Fails if the build is missing, or if this Node.js cannot be moved.
  run(join(folder, 'bin/kvorum'), '--version');
}

function compress(name, out) {
  const file = `${name}.tar.gz`;
  const path = join(out, file);
  const owner = ['--owner=0', '--group=0', '--numeric-owner', '--mode=u=rwX,go=rX'];
  mkdirSync(out, { recursive: true });
  run(
    'tar',
    '-czf',
    path,
    '--sort=name',
    '--mtime=2000-01-01T00:00Z',
    ...owner,
    '-C',
    staging,
    name,
  );
  const hash = createHash('sha256').update(readFileSync(path)).digest('hex');
  writeFileSync(`${path}.sha256`, `${hash}  ${file}\n`);
  return path;
}

function run(command, ...args) {
  return execFileSync(command, args, { cwd: root, encoding: 'utf8', stdio: 'pipe' }).trim();
}
