/**
 * Containers without an engine: process 1 of its own namespaces, in a root directory of its own. This machine's /usr
 * and Node.js, read-only, stand in for the base image. Needs root and util-linux.
 */
import { spawn } from 'node:child_process';
import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';

type Mount = {
  readonly source: string;
  readonly target: string;
  readonly isReadOnly?: boolean;
};

export type ContainerSpec = {
  readonly root: string;
  readonly isRootReadOnly?: boolean;
  /** UID:GID. */
  readonly user: string;
  readonly command: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
  readonly directory?: string;
  readonly mounts?: readonly Mount[];
  /** Without it, the container has no network. */
  readonly host?: { readonly namespace: string; readonly hostsFile: string };
};

export type Outcome = { readonly code: number | null; readonly output: string };

const systemFolders = ['bin', 'sbin', 'lib', 'lib64'].filter((name) => existsSync(`/usr/${name}`));
const baseMounts: readonly Mount[] = [
  ...systemFolders.map((name) => ({
    source: `/usr/${name}`,
    target: `/usr/${name}`,
    isReadOnly: true,
  })),
  { source: dirname(dirname(process.execPath)), target: '/opt/node', isReadOnly: true },
  ...['/dev/null', '/dev/urandom'].map((path) => ({ source: path, target: path })),
];

/** Arguments: the root and its mode; source, target and mode of each mount; `--`; the command. */
const enter = `
set -e
root=$1 mode=$2; shift 2
mount --bind "$root" "$root"
mount -t proc proc "$root/proc"
while [ "$1" != -- ]; do mount -o "bind,$3" "$1" "$root$2"; shift 3; done; shift
mount -o "remount,bind,$mode" "$root"
exec chroot "$root" "$@"`;

/** Creates the root directory of the base image. Names are looked up only in /etc/hosts. */
export function createRoot(root: string): void {
  for (const folder of ['usr/local/bin', 'etc', 'proc', 'root', 'tmp', 'var/lib']) {
    mkdirSync(join(root, folder), { recursive: true, mode: 0o755 });
  }
  chmodSync(join(root, 'tmp'), 0o1777);
  for (const name of systemFolders) symlinkSync(`usr/${name}`, join(root, name));
  writeFileSync(join(root, 'etc/nsswitch.conf'), 'hosts: files\n');
  writeFileSync(join(root, 'etc/passwd'), 'root:x:0:0::/root:\nnode:x:1000:1000::/home/node:\n');
}

export class Container {
  readonly #child: ChildProcessWithoutNullStreams;
  readonly ended: Promise<Outcome>;
  /** Standard output and standard error so far. */
  output = '';

  constructor(spec: ContainerSpec) {
    const { root, host, environment, directory = '/', isRootReadOnly } = spec;
    const hosts = host ? [{ source: host.hostsFile, target: '/etc/hosts', isReadOnly: true }] : [];
    const mounts = [...baseMounts, ...hosts, ...(spec.mounts ?? [])];
    for (const mount of mounts) createMountPoint(root, mount);
    const [uid, gid] = spec.user.split(':');
    const variables = { PATH: '/usr/local/bin:/opt/node/bin:/usr/bin:/usr/sbin', ...environment };
    // Each process gets SIGKILL when its parent ends, so that none outlives the tests.
    const steps = [
      ['--pdeathsig=KILL'],
      host ? ['nsenter', `--net=${host.namespace}`] : ['unshare', '--net'],
      ['unshare', '--mount', '--pid', '--kill-child'],
      ['sh', '-c', enter, 'enter', root, modeOf(isRootReadOnly)],
      mounts.flatMap(({ source, target, isReadOnly }) => [source, target, modeOf(isReadOnly)]),
      [
        '--',
        'setpriv',
        `--reuid=${uid}`,
        `--regid=${gid}`,
        '--clear-groups',
        '--no-new-privs',
        '--pdeathsig=keep',
      ],
      ['env', '-i', '-C', directory, ...Object.entries(variables).map((pair) => pair.join('='))],
      spec.command,
    ];
    this.#child = spawn('setpriv', steps.flat(), { env: { PATH: '/usr/sbin:/usr/bin' } });
    for (const stream of [this.#child.stdout, this.#child.stderr]) {
      stream.on('data', (chunk) => (this.output += String(chunk)));
    }
    this.ended = once(this.#child, 'close').then(([code]) => ({
      code: code as number | null,
      output: this.output,
    }));
  }

  write(text: string): void {
    this.#child.stdin.write(text);
  }

  /** Sends SIGTERM to process 1, as an engine does. */
  async stop(): Promise<Outcome> {
    const { pid } = this.#child;
    const first = Number.parseInt(readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8'), 10);
    process.kill(first, 'SIGTERM');
    return await this.ended;
  }

  async kill(): Promise<void> {
    this.#child.kill('SIGKILL');
    await this.ended;
  }
}

export async function run(spec: ContainerSpec): Promise<Outcome> {
  return await new Container(spec).ended;
}

/** Returns the output of a command that must have succeeded. */
export function outputOf({ code, output }: Outcome): string {
  if (code !== 0) throw new Error(`exit code ${code}:\n${output}`);
  return output;
}

function modeOf(isReadOnly = false): string {
  return isReadOnly ? 'ro' : 'rw';
}

function createMountPoint(root: string, { source, target }: Mount): void {
  const path = join(root, target);
  if (existsSync(path)) return;
  const isDirectory = statSync(source).isDirectory();
  mkdirSync(isDirectory ? path : dirname(path), { recursive: true, mode: 0o755 });
  if (!isDirectory) writeFileSync(path, '');
}
