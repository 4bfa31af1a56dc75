/** Runs Node.js for Windows under Wine, which `.ci/run platforms` prepares. Wine cannot write to a pipe, so output goes to files. */
import { spawn, spawnSync } from 'node:child_process';
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';
import { root } from '../clients/client-process.ts';

// oxlint-disable-next-line node/no-process-env -- set by .ci/run
const { WINDOWS_NODE = '', WINEPREFIX = '' } = process.env;
if (WINDOWS_NODE === '' || WINEPREFIX === '')
  throw new Error('these tests need WINDOWS_NODE and WINEPREFIX; run .ci/run platforms');

const commandTimeoutMs = 600_000;

/** Debian's Wine reserves no addresses. A heap at a random address can cover a page that Windows fixes, and the program then does not start. */
const wine = ['setarch', '--addr-no-randomize', 'wine'] as const;

/** The native packages for Windows, which a checkout on Linux lacks. */
export const windowsModules = join(WINEPREFIX, 'drive_c/app/node_modules');

export function windowsPath(path: string): string {
  return `Z:${path.replaceAll('/', '\\')}`;
}

const program = windowsPath(join(root, 'bin/kvorum.js'));

type Result = { readonly status: number | null; readonly output: string };

/** A program that keeps running, with a terminal as its input. */
export type WindowsProcess = {
  readonly output: string;
  readonly exitCode: Promise<number | null>;
  press(key: string): void;
};

/** A user's folder, whose name has a space and an accent. At the end of the test, it is removed and its programs are ended. */
export class WindowsFolder {
  readonly path = mkdtempSync(join(tmpdir(), 'Zoë M-'));
  readonly environment: Record<string, string> = {
    PATH: '/usr/bin:/bin',
    LANG: 'C.UTF-8',
    WINEPREFIX,
    WINEDEBUG: '-all',
    WINEPATH: windowsPath(dirname(WINDOWS_NODE)),
    NODE_PATH: windowsPath(windowsModules),
  };
  readonly #files = mkdtempSync(join(tmpdir(), 'kvorum-wine-'));
  #count = 0;

  constructor() {
    onTestFinished(() => {
      // Only the programs of this prefix.
      for (const flag of ['-k', '-w']) spawnSync('wineserver', [flag], { env: this.environment });
      for (const path of [this.path, this.#files]) rmSync(path, { recursive: true, force: true });
    });
  }

  /** Runs a line of cmd.exe. `npx kvorum` is this checkout's command. */
  run(line: string): Result {
    const script = join(this.#files, 'line.cmd');
    writeFileSync(script, `@${line.replace(/npx kvorum/, () => `node "${program}"`)}\r\n`);
    const path = this.#newFile();
    const file = openSync(path, 'a');
    const [command, ...flags] = wine;
    const { status } = spawnSync(command, [...flags, 'cmd', '/c', windowsPath(script)], {
      cwd: this.path,
      env: this.environment,
      stdio: ['ignore', file, file],
      timeout: commandTimeoutMs,
    });
    closeSync(file);
    return { status, output: readFileSync(path, 'utf8') };
  }

  start(...args: readonly string[]): WindowsProcess {
    const path = this.#newFile();
    const words = [...wine, WINDOWS_NODE, program, ...args].map((word) => `'${word}'`);
    const command = `exec ${words.join(' ')} >> '${path}' 2>&1`;
    const child = spawn('script', ['-q', '-e', '-c', command, '/dev/null'], {
      cwd: this.path,
      env: { ...this.environment, TERM: 'xterm' },
      stdio: ['pipe', 'ignore', 'ignore'],
    });
    return {
      get output() {
        return readFileSync(path, 'utf8');
      },
      exitCode: new Promise((resolve) => child.once('exit', resolve)),
      press: (key) => void child.stdin.write(key),
    };
  }

  #newFile(): string {
    const path = join(this.#files, `output-${this.#count++}`);
    writeFileSync(path, '');
    return path;
  }
}
