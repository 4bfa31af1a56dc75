/** A program's directory. Under sudo it belongs to another user, whose links must not make root read or write elsewhere. */
import { randomUUID } from 'node:crypto';
import * as fs from 'node:fs';
import { join, resolve } from 'node:path';
import { codeOf, reasonOf } from '../../base/errors.ts';
import { CommandError, UsageError } from '../common/errors.ts';
import { ignoreInGit } from '../common/git-ignore.ts';
import { exitCodes } from '../exit-codes.ts';

const fileBytesMax = 4 * 1024 * 1024;
const { O_NOFOLLOW, O_NONBLOCK, O_RDONLY } = fs.constants;

export type Access = Pick<fs.Stats, 'uid' | 'gid' | 'mode'>;
/** `text` is in Latin-1, which keeps every byte of any encoding. */
export type ProjectFile = { readonly text: string; readonly access: Access };

export class Project implements Disposable {
  readonly #given: string;
  readonly #isRoot = process.geteuid?.() === 0;
  readonly #descriptor: number | undefined;
  /** Where possible, this leads to the opened directory even if someone renames it. */
  readonly #path: string;
  readonly #owner: Access;

  constructor(given: string) {
    this.#given = given;
    const path = resolve(given);
    if (given === '' || fs.statSync(path, { throwIfNoEntry: false })?.isDirectory() !== true)
      throw new UsageError(`"${given}" is not a directory; name the directory of your program`);
    if (this.#isRoot && fs.lstatSync(path).isSymbolicLink())
      throw new UsageError(`${given} is a symbolic link; under sudo, name its target`);
    const mayPin = this.#isRoot && fs.existsSync('/proc/self/fd');
    this.#descriptor = mayPin ? fs.openSync(path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK) : undefined;
    this.#path = mayPin ? `/proc/self/fd/${this.#descriptor}` : path;
    this.#owner = fs.statSync(this.#path);
  }

  /** The path to show. */
  pathOf(name: string): string {
    return join(this.#given, name);
  }

  /** The access of a new file. */
  accessWith(mode: number): Access {
    return { uid: this.#owner.uid, gid: this.#owner.gid, mode };
  }

  read(name: string): ProjectFile | undefined {
    let descriptor: number | undefined;
    try {
      descriptor = fs.openSync(join(this.#path, name), O_RDONLY | O_NOFOLLOW | O_NONBLOCK);
      const stats = fs.fstatSync(descriptor);
      if (!stats.isFile()) throw new Error('it is not a regular file');
      if (this.#isRoot && stats.nlink > 1) throw new Error('it has a second hard link');
      if (stats.size > fileBytesMax) throw new Error('it is larger than 4 MiB');
      return { text: fs.readFileSync(descriptor, 'latin1'), access: stats };
    } catch (error) {
      if (codeOf(error) === 'ENOENT') return undefined;
      const reason = codeOf(error) === 'ELOOP' ? 'it is a symbolic link' : this.#explain(error);
      throw new UsageError(`${this.pathOf(name)} cannot be used: ${reason}`);
    } finally {
      if (descriptor !== undefined) fs.closeSync(descriptor);
    }
  }

  /** Replaces the file in one step, so that a full disk or a crash leaves the old one. */
  write(name: string, { text, access }: ProjectFile): void {
    const partial = join(this.#path, `${name}.${randomUUID()}.tmp`);
    try {
      const descriptor = fs.openSync(partial, 'wx', 0o600);
      try {
        fs.writeFileSync(descriptor, text, 'latin1');
        this.#grant(descriptor, access);
        fs.fsyncSync(descriptor);
      } finally {
        fs.closeSync(descriptor);
      }
      fs.renameSync(partial, join(this.#path, name));
    } catch (error) {
      fs.rmSync(partial, { force: true });
      throw new CommandError(`${this.pathOf(name)} cannot be written: ${this.#explain(error)}`, {
        exitCode: exitCodes.otherError,
        code: 'OTHER',
      });
    }
  }

  /** Root acts as the owner here, who must be able to edit a new .gitignore. */
  ignoreInGit(name: string): void {
    const group = this.#isRoot ? process.getegid?.() : undefined;
    if (group === undefined) {
      ignoreInGit(this.#path, [name]);
      return;
    }
    try {
      process.setegid?.(this.#owner.gid);
      process.seteuid?.(this.#owner.uid);
      ignoreInGit(this.#path, [name]);
    } finally {
      process.seteuid?.(0);
      process.setegid?.(group);
    }
  }

  [Symbol.dispose](): void {
    if (this.#descriptor !== undefined) fs.closeSync(this.#descriptor);
  }

  #grant(descriptor: number, { uid, gid, mode }: Access): void {
    if (this.#isRoot) fs.fchownSync(descriptor, uid, gid);
    // The program may read a private file through its group.
    else if ((mode & 0o044) === 0o040) fs.fchownSync(descriptor, -1, gid);
    fs.fchmodSync(descriptor, mode & 0o666);
  }

  /** Node.js adds the path that it was given, which means nothing to the user. */
  #explain(error: unknown): string {
    return reasonOf(error).replace(/, \w+ '.*/s, '');
  }
}
