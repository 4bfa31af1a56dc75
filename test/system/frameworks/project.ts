/** A user's project in a temporary folder, with our packed packages and the frameworks that `npm ci` does not install. */
import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { root } from '../clients/client-process.ts';
import { npm, packBuild } from '../clients/install/tarball.ts';

/** The time limit of a hook that installs, and of one command. */
export const setUpMsMax = 900_000;

export class Project {
  readonly path = mkdtempSync(join(tmpdir(), 'kvorum-project-'));
  /** Inherits nothing, because frameworks act on the variables of Vitest. */
  readonly env = {
    PATH: [this.file('node_modules/.bin'), dirname(process.execPath), '/usr/bin'].join(delimiter),
    HOME: this.path,
    NO_COLOR: '1',
  };

  constructor(manifest: object = { type: 'module' }) {
    this.write({ 'package.json': JSON.stringify(manifest) });
  }

  file(name: string): string {
    return join(this.path, name);
  }

  write(files: Readonly<Record<string, string>>): void {
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(this.file(name)), { recursive: true });
      writeFileSync(this.file(name), text);
    }
  }

  /** Our three packages are packed from the build. Other packages need an exact version, as in `jest@30.2.0`. */
  async install(...packages: readonly string[]): Promise<void> {
    const sources = await Promise.all(packages.map((name) => this.#sourceOf(name)));
    await npm(this.path, 'install', '--ignore-scripts', ...sources);
  }

  /** Runs `node`, an installed command or a path. Resolves to stdout and stderr, or rejects with them. */
  async run(command: string, args: readonly string[] = [], env = {}): Promise<string> {
    const options = { cwd: this.path, env: { ...this.env, ...env }, timeout: setUpMsMax };
    const { stdout, stderr } = await promisify(execFile)(command, args, options).catch((error) => {
      throw new Error(`${error.message}\n${error.stdout}`);
    });
    return stdout + stderr;
  }

  remove(): void {
    rmSync(this.path, { recursive: true });
  }

  async #sourceOf(name: string): Promise<string> {
    if (name === 'kvorum') return await packBuild(this.path);
    const folder = { 'kvorum-web': 'dist/web', 'kvorum-client': 'dist/kvorum-client' }[name];
    if (folder) return this.file(await npm(this.path, 'pack', '--silent', join(root, folder)));
    if (!/@\d+\.\d+\.\d+$/.test(name)) throw new Error(`${name} needs an exact version`);
    return name;
  }
}
