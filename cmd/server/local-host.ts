/** Runs the steps of install.sh, and the installed command, on this host. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempDisposableSync, realpathSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import type { CommandIo } from '../common/command-io.ts';
import { CommandError, UsageError } from '../common/errors.ts';
import { exitCodes } from '../exit-codes.ts';
import { hostProgram } from '../init/host-program.ts';
import { SetupDirectory, type Files } from '../init/setup-directory.ts';
import { releaseName, serverNode } from '../init/templates.ts';
import { findManual } from '../manual/directory.ts';

type Variables = Readonly<Record<string, string | undefined>>;
type Outcome = { readonly code: number | null; readonly out: string; readonly errors: string };

/** Every user can read the copy in /opt, so it must not get a secret that someone has saved in the unpacked folder. */
const archiveEntries = [
  ...'bin deploy dist docs examples node_modules runtime package.json'.split(' '),
  ...'CHANGELOG.md LICENSE LICENSES.txt README.md SECURITY.md'.split(' '),
];

export function setupError(message: string): CommandError {
  return new CommandError(message, { exitCode: exitCodes.otherError, code: 'SETUP_FAILED' });
}

/** Returns the message of a command that has failed. */
export function messageOf(errors: string): string {
  return errors.trim().replace(/^error: /m, '');
}

export class LocalHost {
  readonly #io: CommandIo;
  /** The unpacked archive that this command runs from. */
  readonly #root = realpathSync(dirname(findManual()));
  readonly #environment: Variables;

  /** Throws `UsageError` if this process cannot install a service. */
  constructor(io: CommandIo) {
    this.#io = io;
    // With the caller's endpoint or token, a command could reach another cluster.
    this.#environment = Object.fromEntries(
      Object.entries(io.environment).filter(([name]) => !/^(?:KVORUM|DENO_KV)_/.test(name)),
    );
    if (!existsSync(join(this.#root, 'runtime/bin/node')))
      throw new UsageError(
        'setup installs the archive that it runs from; build the archive with npm run archive, unpack it on the server, and run its bin/kvorum setup',
      );
    if (process.getuid?.() !== 0) throw new UsageError('setup needs root; run it with sudo');
    if (!existsSync('/run/systemd/system'))
      throw new UsageError(
        'setup needs systemd, which does not run on this host; see kvorum help docker',
      );
  }

  /** Runs a step of `hostProgram`, and returns its result. The step prints its own errors. */
  async step(name: string, args: readonly string[] = [], input?: Readable): Promise<string> {
    const words = ['-c', hostProgram, 'kvorum-setup', name, serverNode, ...args];
    const { code, out } = await this.#run('sh', words, { input, showsErrors: true });
    if (code === 0) return out.trimEnd();
    this.#io.writeError(out);
    throw setupError(
      `the step "${name}" has failed; correct the error above, and run the same command again`,
    );
  }

  /** Copies this release to /opt, and returns its folder there. */
  async unpack(): Promise<string> {
    if (/^\/opt\/kvorum-[\w.-]+$/.test(this.#root)) return this.#root;
    const release = releaseName();
    const words = [`--transform=s,^,${release}/,S`, ...archiveEntries];
    return await this.#withTar(this.#root, words, 'unpack', [release, '']);
  }

  /** Gives the step `files` what install.sh sends from the directory of `kvorum init`. */
  async installFiles(files: Files, mode: 'install' | 'restore'): Promise<void> {
    using staging = mkdtempDisposableSync(join(tmpdir(), 'kvorum-setup-'));
    new SetupDirectory(staging.path, this.#io).create('.', files);
    await this.#withTar(staging.path, ['.'], 'files', [mode]);
  }

  /** Runs a command of this release. With sudo, such a command finds the node by itself. */
  async kvorum(args: readonly string[], variables: Variables = {}): Promise<Outcome> {
    return await this.#run(join(this.#root, 'bin/kvorum'), args, { variables });
  }

  /** As `kvorum`, but returns the output, or throws with `failure` and the command's message. */
  async require(args: readonly string[], failure: string): Promise<string> {
    const { code, out, errors } = await this.kvorum(args);
    if (code !== exitCodes.done) throw setupError(`${messageOf(errors)}\n${failure}`);
    for (const warning of errors.match(/^warning: .*\n/gm) ?? []) this.#io.writeError(warning);
    return out;
  }

  async #withTar(
    folder: string,
    words: readonly string[],
    step: string,
    args: readonly string[],
  ): Promise<string> {
    const tar = spawn('tar', ['-cf', '-', '-C', folder, ...words], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    const closed: Promise<unknown[]> = once(tar, 'exit');
    try {
      const [result, [code]] = await Promise.all([this.step(step, args, tar.stdout), closed]);
      if (code !== 0) throw setupError(`cannot read ${folder}; correct the error above`);
      return result;
    } finally {
      tar.kill();
    }
  }

  async #run(
    program: string,
    args: readonly string[],
    how: { input?: Readable | undefined; variables?: Variables; showsErrors?: boolean },
  ): Promise<Outcome> {
    const child = spawn(program, args, { env: { ...this.#environment, ...how.variables } });
    const closed = once(child, 'close');
    // A step that fails stops reading.
    child.stdin.on('error', () => undefined);
    if (how.input === undefined) child.stdin.end();
    else how.input.on('error', (error) => child.emit('error', error)).pipe(child.stdin);
    let errors = '';
    child.stderr.setEncoding('utf8').on('data', (chunk: string) => {
      if (how.showsErrors === true) this.#io.writeError(chunk);
      else errors += chunk;
    });
    const [out] = await Promise.all([text(child.stdout), closed]);
    return { code: child.exitCode, out, errors };
  }
}
