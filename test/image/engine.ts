/** Builds the image with Buildah, and runs Podman. */
import { execFile, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';

const checkout = join(import.meta.dirname, '../..');
const outputBytesMax = 64 * 1024 * 1024;

/** Returns the standard output. If Podman fails, the error contains its message. */
export async function podman(...args: string[]): Promise<string> {
  const { stdout } = await promisify(execFile)('podman', args, { maxBuffer: outputBytesMax });
  return stdout.trim();
}

/** Returns the name of the image to test. docs/internals/testing.md describes the variables. */
export async function provideImage(): Promise<string> {
  // oxlint-disable-next-line node/no-process-env -- Vitest passes no arguments to a test
  const { KVORUM_IMAGE, NODE_IMAGE, BASE_NODE } = process.env;
  if ([KVORUM_IMAGE, NODE_IMAGE, BASE_NODE].filter(Boolean).length > 1)
    throw new Error('set only one of KVORUM_IMAGE, NODE_IMAGE and BASE_NODE');
  if (KVORUM_IMAGE) return KVORUM_IMAGE;
  const image = 'localhost/kvorum-test';
  // The default format, OCI, has no health check.
  const args = ['build', '--format=docker', '--file=deploy/Dockerfile', `--tag=${image}`];
  if (NODE_IMAGE) args.push(`--build-arg=NODE_IMAGE=${NODE_IMAGE}`);
  if (BASE_NODE)
    args.push(
      `--build-arg=NODE_IMAGE=${await provideBase(BASE_NODE)}`,
      '--pull-never',
      ...npmFlags(),
    );
  await runVisibly('buildah', [...args, '.']);
  return image;
}

/** The base is kept for later runs, because debootstrap takes minutes. */
async function provideBase(node: string): Promise<string> {
  const base = `localhost/kvorum-base:${outputOf(node, '--version')}`;
  if ((await podman('images', '--quiet', `--filter=reference=${base}`)) === '')
    await runVisibly(join(import.meta.dirname, 'make-base.sh'), [node, base]);
  return base;
}

/** Returns flags that give the build this machine's npm registry, CAs and cache. A closed network often has a mirror. */
function npmFlags(): readonly string[] {
  const [registry, cafile, cache] = ['registry', 'cafile', 'cache'].map((name) =>
    outputOf('npm', 'config', 'get', name),
  );
  const npmrc = join(checkout, '.tmp/image.npmrc');
  const settings = [`registry=${registry}`, 'prefer-offline=true', 'update-notifier=false'];
  const volumes = [`${npmrc}:/root/.npmrc:ro`, `${cache}:/root/.npm`];
  if (cafile !== 'null') {
    settings.push('cafile=/root/ca.pem');
    volumes.push(`${cafile}:/root/ca.pem:ro`);
  }
  mkdirSync(join(checkout, '.tmp'), { recursive: true });
  writeFileSync(npmrc, settings.join('\n'));
  return ['--network=host', ...volumes.map((volume) => `--volume=${volume}`)];
}

function outputOf(command: string, ...args: string[]): string {
  return execFileSync(command, args, { encoding: 'utf8' }).trim();
}

async function runVisibly(command: string, args: readonly string[]): Promise<void> {
  const child = spawn(command, args, { cwd: checkout, stdio: ['ignore', 'inherit', 'inherit'] });
  await once(child, 'exit');
  if (child.exitCode !== 0) throw new Error(`${command} failed; its output is above`);
}
