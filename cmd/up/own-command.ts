import { existsSync } from 'node:fs';
import { delimiter, dirname, join, resolve } from 'node:path';
import { typedWord } from '../../base/typed-word.ts';

type Place = {
  /** The path of the archive's command, if this is the archive. */
  readonly launcher: string | undefined;
  /** The directory of the package or the checkout. */
  readonly root: string;
  readonly cwd: string;
  /** The variable `PATH`. */
  readonly path: string | undefined;
};

/** Returns how to type `kvorum` in another terminal. Outside a project that has Kvorum, npx would fetch someone else's package. */
export function findOwnCommand({ launcher, root, cwd, path = '' }: Place): string {
  if (launcher !== undefined) return typedWord(launcher);
  if (isInProject(resolve(cwd), resolve(root))) return 'npx kvorum';
  // npm adds these directories to the PATH of this process only.
  const isGlobal = path
    .split(delimiter)
    .some((folder) => !folder.includes('node_modules') && existsSync(join(folder, 'kvorum')));
  return isGlobal ? 'kvorum' : `node ${typedWord(join(root, 'bin', 'kvorum.js'))}`;
}

function isInProject(directory: string, root: string): boolean {
  if (directory === root || existsSync(join(directory, 'node_modules', 'kvorum'))) return true;
  return dirname(directory) !== directory && isInProject(dirname(directory), root);
}
