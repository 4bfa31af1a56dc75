/**
 * The directory of a local cluster. cluster.json records its shape, and up.json the running supervisor, so that two
 * supervisors never start the same nodes. The nodes also lock their own directories.
 */
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { reasonOf } from '../../base/errors.ts';
import { tokenLinesOf } from '../../base/token-lines.ts';
import { planGroups } from '../../tools/launcher/index.ts';
import type { ClusterShape, NodePlan } from '../../tools/launcher/index.ts';
import { UsageError } from '../common/errors.ts';
import { ignoreInGit } from '../common/git-ignore.ts';
import { valueOf } from '../input/parsed.ts';
import { decodeLines } from '../input/text.ts';
import { decodeShape, encodeShape, tokenPathIn } from './plan.ts';
import { rotateLog } from './node-logs.ts';
import { describeUsedPorts } from './used-ports.ts';
import { envFileMarker, envFileName, envPathIn } from './variables.ts';

const consoleUrlFile = 'console-url';
/** Each is written under its second name first. */
const ownFiles = ['token', consoleUrlFile, 'cluster.json', 'up.json', envFileName].flatMap(
  (name) => [name, `${name}.new`],
);

export class ClusterDirectory {
  readonly #path: string;
  readonly #processes: string;

  constructor(path: string, processes = '/proc') {
    this.#path = path;
    this.#processes = processes;
  }

  /** Returns the recorded shape, if any, or a problem if the file is malformed. */
  readShape(): { readonly shape: ClusterShape | undefined } | { readonly problem: string } {
    const path = join(this.#path, 'cluster.json');
    if (!existsSync(path)) return { shape: undefined };
    const shape = decodeShape(readFileSync(path, 'utf8'));
    if (shape !== undefined) return { shape };
    return { problem: `${path} is not what up wrote; restore it, or choose another --dir` };
  }

  planNodes(shape: ClusterShape, flags: readonly string[]): readonly NodePlan[] {
    return planGroups(shape, this.#path, flags).flatMap(joinSeed);
  }

  /** A group that is left out may own databases, so its data must be gone first. */
  requireAllGroups(shape: ClusterShape, recorded: ClusterShape): void {
    const omitted = planGroups(recorded, this.#path)
      .slice(shape.groups ?? 1)
      .flat();
    const kept = omitted.filter(({ directory }) => existsSync(directory));
    if (kept.length === 0) return;
    const names = [...new Set(kept.map(({ group }) => group))].join(', ');
    throw new UsageError(
      `--groups: the data are those of ${recorded.groups} groups; leave out --groups, or first run kvorum group remove ` +
        `for ${names} and then delete ${kept.map(({ directory }) => directory).join(' ')}`,
    );
  }

  /** Returns the reasons why a cluster cannot start here now. */
  async findProblems(plans: readonly NodePlan[]): Promise<readonly string[]> {
    const used = await describeUsedPorts(plans.flatMap(({ ports }) => ports));
    const supervisor = this.#findRunningSupervisor(used !== undefined);
    if (supervisor !== undefined) {
      return [
        `a cluster is already running on ${this.#path} (process ${supervisor}); stop it first, or use another --dir and --base-port`,
      ];
    }
    return used === undefined ? [] : [used];
  }

  /** Creates the directories, hides them from git, rotates the logs, and records the shape and this process. */
  claim(shape: ClusterShape, plans: readonly NodePlan[]): void {
    for (const plan of plans) {
      makeDirectory(plan.directory);
      rotateLog(plan.logPath);
    }
    this.#ignoreInGit([...ownFiles, ...plans.map(({ name }) => name)]);
    this.#write('cluster.json', encodeShape(shape));
    this.#write('up.json', `${JSON.stringify({ pid: process.pid })}\n`);
  }

  /**
   * Stores and returns the token: `requested` if given, else the stored one, else a new one from `draw`. Only the owner can
   * read the file.
   */
  loadOrCreateToken(requested: string | undefined, draw: () => string): string {
    const path = tokenPathIn(this.#path);
    const kept = this.#readToken();
    const token = requested ?? kept ?? draw();
    if (token === kept) return token;
    makeDirectory(this.#path);
    writeSecret(path, token);
    return token;
  }

  /** The text has the token, so only the owner can read the file. Returns a warning instead of replacing a user's own file. */
  storeEnvFile(text: string): string | undefined {
    const path = envPathIn(this.#path);
    if (existsSync(path) && !readFileSync(path, 'utf8').includes(envFileMarker))
      return `warning: kvorum up did not write ${path}, and leaves that file unchanged; remove the file to get this cluster's variables\n`;
    writeSecret(path, text);
    return undefined;
  }

  /** Stores the link that signs in to the console, and returns the path of its file, which only the owner can read. */
  storeConsoleUrl(loginUrl: string): string {
    const path = join(this.#path, consoleUrlFile);
    writeSecret(path, loginUrl);
    return path;
  }

  /** Removes the record of this process, but not the data. */
  release(): void {
    for (const name of [consoleUrlFile, 'up.json']) rmSync(join(this.#path, name), { force: true });
  }

  #readToken(): string | undefined {
    const path = tokenPathIn(this.#path);
    if (!existsSync(path)) return undefined;
    return tokenLinesOf(valueOf(path, decodeLines(readFileSync(path))))[0] ?? '';
  }

  /** In the user's project, .gitignore itself is for the user to commit. */
  #ignoreInGit(names: readonly string[]): void {
    const isProject =
      resolve(this.#path) === process.cwd() ||
      readdirSync(this.#path).some((name) => !names.includes(name));
    ignoreInGit(this.#path, isProject ? names : [...names, '.gitignore']);
  }

  #findRunningSupervisor(arePortsUsed: boolean): number | undefined {
    const path = join(this.#path, 'up.json');
    if (!existsSync(path)) return undefined;
    const pid = Number(
      /^\{"pid":(?<pid>\d{1,10})\}$/.exec(readFileSync(path, 'utf8').trim())?.groups?.['pid'],
    );
    return Number.isInteger(pid) && isKvorumProcess(pid, this.#processes, arePortsUsed)
      ? pid
      : undefined;
  }

  #write(name: string, text: string): void {
    const path = join(this.#path, name);
    writeFileSync(`${path}.new`, text);
    renameSync(`${path}.new`, path);
  }
}

/** A first node that was restored or recovered (node/seed.ts) founds its group alone, so the others join it. */
function joinSeed(plans: readonly NodePlan[]): readonly NodePlan[] {
  const [first, ...others] = plans;
  if (first === undefined || !existsSync(join(first.directory, 'state', 'SEED'))) return plans;
  const toJoin = (arg: string): string =>
    arg.startsWith('--initial-cluster=') ? `--join=${first.peerAddress}` : arg;
  return [first, ...others.map((plan) => ({ ...plan, args: plan.args.map(toJoin) }))];
}

/** Runs `make`, and reports its failure as one of `--dir`. */
export function explainDirectoryError(make: () => string): string {
  try {
    return make();
  } catch (error) {
    const message = `--dir: the directory can't be used: ${reasonOf(error)}`;
    throw new UsageError(message, { cause: error });
  }
}

function writeSecret(path: string, line: string): void {
  rmSync(`${path}.new`, { force: true });
  writeFileSync(`${path}.new`, `${line}\n`, { mode: 0o600 });
  renameSync(`${path}.new`, path);
}

/** Process ids are reused, so the command line must match too. Without /proc, the cluster's ports must be in use. */
function isKvorumProcess(pid: number, processes: string, arePortsUsed: boolean): boolean {
  if (pid === process.pid) return false;
  try {
    process.kill(pid, 0);
  } catch {
    return false;
  }
  const commandLine = `${processes}/${pid}/cmdline`;
  try {
    return readFileSync(commandLine, 'utf8').includes('kvorum');
  } catch {
    return arePortsUsed;
  }
}

/** Creates the parents one by one, because a recursive mkdir never returns below a parent such as /proc. */
function makeDirectory(path: string, mode = 0o700): void {
  if (existsSync(path)) return;
  makeDirectory(dirname(path), 0o777);
  mkdirSync(path, mode);
}
