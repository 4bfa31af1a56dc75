/** Reads paths. A shell expands `~` in an argument, but not after `--flag=`, in quotes or in a file. */
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';

/** Replaces a leading `~` with the home directory, unless the path exists as written: it may hold a node's data. */
export function expandHome(path: string): string {
  return /^~(?:[/\\]|$)/.test(path) && !existsSync(path) ? join(homedir(), path.slice(1)) : path;
}
