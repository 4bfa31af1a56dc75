/** Drives hosts.sh: hosts with the real systemd, SSH and sudo, and an operator's machine that has no Node.js. */
import { execFile, execFileSync, spawn } from 'node:child_process';
import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { promisify } from 'node:util';
import { buildArchive } from '../system/clients/install/archive.ts';
import { waitFor } from '../support/cluster/cluster-process.ts';

const script = join(import.meta.dirname, 'hosts.sh');
export const s3Address = '10.77.0.100:9000';

/** What a node needs beside the keys in the manual, to reach the store of `serveS3`. */
export const s3Endpoint = `AWS_ENDPOINT_URL=http://${s3Address}`;
export const install = 'sh kvorum-cluster/install.sh';

/** A here-document belongs to its command. Each part of a list or pipeline counts, and a loop cannot be counted. */
export function countCommands(text: string): number {
  if (/\bdone\b/.test(text)) return Infinity;
  return text
    .replaceAll(/<<END\n.*?^END$/gms, '')
    .split(/[\n;&|]+/)
    .filter((part) => part.trim() !== '').length;
}

export type Outcome = { readonly code: number | null; readonly output: string };

export class Hosts {
  readonly #directory = mkdtempSync(join(tmpdir(), 'kvorum-hosts-'));
  // oxlint-disable-next-line node/no-process-env -- debootstrap may need the machine's proxy.
  readonly #env = { ...process.env, HOSTS: this.#directory };
  #runner: ChildProcessWithoutNullStreams | undefined;
  /** node1, node2, …; the operator reaches them as node1.example. */
  readonly names: readonly string[];
  /** /share on every machine. */
  readonly share = join(this.#directory, 'share');

  /** `memoryKiB` is what programs take for the machine's memory. It limits nothing. */
  constructor(count: number, { memoryKiB = 0 } = {}) {
    const sizes = ['MemTotal', 'MemFree', 'MemAvailable'].map(
      (name) => `${name}: ${memoryKiB} kB\n`,
    );
    if (memoryKiB > 0) writeFileSync(join(this.#directory, 'meminfo'), sizes.join(''));
    this.names = Array.from({ length: count }, (_, at) => `node${at + 1}`);
  }

  /** Gives the operator the archive, and returns the archive's name without `.tar.gz`. */
  async start(): Promise<string> {
    // In its own process group, so that it cleans up after Ctrl-C too.
    const runner = spawn(script, ['run', String(this.names.length)], {
      env: this.#env,
      detached: true,
    });
    this.#runner = runner;
    let errors = '';
    runner.stderr.on('data', (chunk) => (errors = `${errors}${String(chunk)}`.slice(-2000)));
    const [first] = (await Promise.race([
      once(runner.stdout, 'data'),
      once(runner, 'close'),
    ])) as unknown[];
    if (String(first) !== 'ready\n') throw new Error(`the hosts did not boot: ${errors}`);
    const archive = await buildArchive(this.share);
    await this.must(`mv /share/*.tar.gz* .
      export NO_COLOR=1 DENO_NO_UPDATE_CHECK=1 AWS_EC2_METADATA_DISABLED=true`);
    return basename(archive, '.tar.gz');
  }

  /** Writes a file into the operator's working directory. */
  async write(name: string, text: string): Promise<void> {
    writeFileSync(join(this.share, name), text);
    await this.must(`mv /share/${name} .`);
  }

  /** Installs a program of this machine on the operator's. */
  async addProgram(name: string, path: string): Promise<void> {
    copyFileSync(path, join(this.share, name));
    await this.must(`mv /share/${name} /usr/local/bin/`);
  }

  /** Serves the bucket `backups` from the operator's folder s3/. */
  async serveS3(): Promise<void> {
    await this.addProgram('rclone', String(execFileSync('sh', ['-c', 'command -v rclone'])).trim());
    await this.startS3();
  }

  async stopS3(): Promise<void> {
    await this.must('kill $(cat s3.pid)');
  }

  async startS3(): Promise<void> {
    this.spawn(`mkdir -p s3/backups
      echo $$ > s3.pid
      exec rclone serve s3 s3 --addr ${s3Address} --auth-key YOUR-KEY-ID,YOUR-SECRET --config '' 2> s3.log`);
    await this.waitUntil('the store', `curl -s http://${s3Address}`);
  }

  /** Starts a script as root, without the network. On the operator's machine, it sees what earlier `must` scripts exported. */
  spawn(text: string, machine = 'operator'): ChildProcessWithoutNullStreams {
    const full = `[ ! -f .exported ] || . ./.exported\n${text}`;
    return spawn(script, ['on', machine, full], { env: this.#env });
  }

  async run(text: string, machine?: string): Promise<Outcome> {
    const child = this.spawn(`exec 2>&1\n${text}`, machine);
    child.stdin.end();
    let output = '';
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (chunk) => (output += String(chunk)));
    const [code] = (await once(child, 'close')) as [number | null];
    return { code, output };
  }

  /** Runs a script in which every command must succeed, and returns its output. */
  async must(text: string, machine?: string): Promise<string> {
    const { code, output } = await this.run(
      `${text}\nexport -p > ~/.exported.$$; mv ~/.exported.$$ ~/.exported`,
      machine,
    );
    if (code !== 0) throw new Error(`exit code ${code} of:\n${text}\n${output}`);
    return output;
  }

  async waitUntil(
    what: string,
    text: string,
    { timeoutMs = 120_000, pauseMs = 200 } = {},
  ): Promise<void> {
    await waitFor(
      what,
      async () => (await this.run(text)).code === 0 || undefined,
      timeoutMs,
      pauseMs,
    );
  }

  async waitForHealth(health: string): Promise<void> {
    await this.waitUntil(
      `a ${health} cluster`,
      `kvorum status --output json | grep -q '"health":"${health}"'`,
    );
  }

  /** `cut` is a loss of power, `wipe` also loses the disk, and `boot` switches a host on again. */
  async power(action: 'cut' | 'wipe' | 'boot', ...names: readonly string[]): Promise<void> {
    await Promise.all(
      names.map(
        async (name) => await promisify(execFile)(script, [action, name], { env: this.#env }),
      ),
    );
  }

  /** For a failed test. */
  async printJournals(): Promise<void> {
    for (const name of this.names) {
      const { output } = await this.run(
        "journalctl -u 'kvorum*' -o cat -n 12 | cut -c 1-400",
        name,
      );
      process.stderr.write(`${name}:\n${output}`);
    }
  }

  async close(): Promise<void> {
    this.#runner?.stdin.end();
    if (this.#runner?.exitCode === null) await once(this.#runner, 'exit');
    rmSync(this.#directory, { recursive: true });
  }
}
