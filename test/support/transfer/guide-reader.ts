/** A reader of docs/guide/migrate.md, with examples/guestbook as their program. */
import { execFile, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { denoPath, root } from '../../system/clients/client-process.ts';
import { program } from '../cluster/cluster-process.ts';
import { freePorts } from '../free-ports.ts';
import { findBlocks, readSections, toLines } from '../manual.ts';
import { bunEnv, findBun } from '../runtimes.ts';
import { waitFor } from '../wait-for.ts';

type Variables = Readonly<Record<string, string>>;

/** A running program. `output` has both streams. */
export type Started = { output: string; stop(signal?: NodeJS.Signals): Promise<void> };
export type Instance = Started & { readonly url: string };

const page = '../guide/migrate.md';
/** The addresses that the page prints. No command may still have one when it runs. */
const printedAddress = /deno\.com|\.example\b|:45\d\d\b/;

export class GuideReader {
  readonly directory = fs.mkdtempSync(join(tmpdir(), 'kvorum-move-'));
  /** The lines of the blocks that nobody has taken yet, by the section's anchor. */
  readonly #blocks = new Map(
    Array.from(readSections(page), ([link, text]) => [
      link.slice(page.length + 1),
      findBlocks(text, 'sh(?: not-run)?').map(toLines),
    ]),
  );
  readonly #started: Started[] = [];

  constructor() {
    fs.cpSync(join(root, 'examples/guestbook'), this.directory, { recursive: true });
    this.write('package.json', '{ "type": "module" }');
    fs.mkdirSync(join(this.directory, 'node_modules'));
    for (const name of ['hono', '@hono'])
      fs.symlinkSync(join(root, 'node_modules', name), join(this.directory, 'node_modules', name));
    const commands = {
      kvorum: `node '${program}'`,
      deno: denoPath,
      bun: findBun(),
      npx: '',
      sudo: '',
    };
    for (const name of ['deno', 'node'])
      this.write(`main-${name}.mjs`, `import './kvorum.js';\nimport './${name}.mjs';\n`);
    for (const [name, start] of Object.entries(commands))
      this.write(`bin/${name}`, `#!/bin/sh\nexec ${start} "$@"\n`, 0o700);
  }

  write(name: string, text: string | Buffer, mode = 0o600): string {
    const path = join(this.directory, name);
    fs.mkdirSync(dirname(path), { recursive: true });
    fs.writeFileSync(path, text, { mode });
    return path;
  }

  /** Returns the lines of the section's next block, with each example of the page replaced by its value. */
  take(anchor: string, values: Variables = {}): string[] {
    const block = this.#blocks.get(anchor)?.shift();
    if (block === undefined) throw new Error(`the section ${anchor} has no further block`);
    return replaceAll(block, values);
  }

  /** The same for the block that a section runs on the server. test/hosts/server.test.ts runs all of these. */
  readForServer(anchor: string, values: Variables = {}): string[] {
    const [block = ''] = findBlocks(readSections(page).get(`${page}#${anchor}`) ?? '', 'sh hosts');
    return replaceAll(toLines(block), values);
  }

  get linesLeft(): string[] {
    return [...this.#blocks.values()].flat(2);
  }

  /** Runs the lines in a new shell, and resolves to stdout. Rejects at the first line that fails. */
  async run(lines: readonly string[], variables: Variables = {}): Promise<string> {
    const options = { ...this.#optionsOf(variables), maxBuffer: 2 ** 26, timeout: 120_000 };
    return (await promisify(execFile)('bash', argsOf(lines), options)).stdout;
  }

  /** Runs lines of which the last keeps running, and waits until the output has `text`. */
  async start(lines: readonly string[], text: RegExp, variables: Variables = {}): Promise<Started> {
    const args = argsOf([...lines.slice(0, -1), `exec ${lines.at(-1)}`]);
    const child = spawn('bash', args, this.#optionsOf(variables));
    const closed = once(child, 'close');
    const started: Started = {
      output: `$ ${lines.at(-1)}\n`,
      stop: async (signal) => void (child.kill(signal) && (await closed)),
    };
    this.#started.push(started);
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (chunk) => (started.output += String(chunk)));
    await waitFor(`${text}`, () => text.test(started.output) || hasEnded(child), 120_000);
    if (hasEnded(child)) throw new Error(started.output);
    return started;
  }

  /** Starts the guestbook in place of the page's `main.ts`. */
  async startApp(lines: readonly string[], variables: Variables = {}): Promise<Instance> {
    const [port] = await freePorts(1);
    const own = lines.map((line) =>
      line.replace(/main\.ts$/, line.includes('deno run') ? 'main-deno.mjs' : 'main-node.mjs'),
    );
    const started = await this.start(own, /Listening on/, { ...variables, PORT: String(port) });
    return Object.assign(started, { url: `http://127.0.0.1:${port}` });
  }

  /** For failure messages. */
  get logs(): string {
    return this.#started.map(({ output }) => output.slice(-2000)).join('\n');
  }

  async close(): Promise<void> {
    for (const started of this.#started.toReversed()) await started.stop();
    fs.rmSync(this.directory, { recursive: true, force: true });
  }

  #optionsOf(variables: Variables) {
    const PATH = `${this.directory}/bin:${dirname(process.execPath)}:/usr/bin:/bin`;
    const quiet = { ...bunEnv, DENO_NO_UPDATE_CHECK: '1', NO_COLOR: '1' };
    return { cwd: this.directory, env: { PATH, HOME: this.directory, ...quiet, ...variables } };
  }
}

function replaceAll(lines: readonly string[], values: Variables): string[] {
  return lines.map((line) =>
    Object.entries(values).reduce((text, pair) => text.replaceAll(...pair), line),
  );
}

function argsOf(lines: readonly string[]): string[] {
  const script = lines.join('\n');
  if (printedAddress.test(script)) throw new Error(`an address has no replacement in:\n${script}`);
  return ['--norc', '-ec', script];
}

const hasEnded = (child: ChildProcess): boolean => (child.exitCode ?? child.signalCode) !== null;
