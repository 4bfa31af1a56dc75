/** Node.js decodes arguments as UTF-8, and silently turns any other byte into U+FFFD. */
import { isUtf8 } from 'node:buffer';
import { existsSync, readFileSync } from 'node:fs';

/** True if an argument was changed in this way. Only Linux shows the original bytes, at `path`. */
export function hasGarbledArgument(args: readonly string[], path = '/proc/self/cmdline'): boolean {
  return (
    args.some((arg) => arg.includes('\uFFFD')) && existsSync(path) && !isUtf8(readFileSync(path))
  );
}
