/** Which file system holds a path. Only Linux has these tables; elsewhere they are empty. */
import { readFileSync, realpathSync } from 'node:fs';
import { dirname } from 'node:path';

export type Mounts = {
  /** The mount points in use. */
  readonly mounted: readonly string[];
  /** The mount points of /etc/fstab. */
  readonly declared: readonly string[];
};

export function readMounts(): Mounts {
  return { mounted: readColumn('/proc/self/mountinfo', 4), declared: readColumn('/etc/fstab', 1) };
}

/** Returns the deepest of `points` that holds `path`, or `/`. The path is absolute, and need not exist. */
export function mountPointOf(path: string, points: readonly string[]): string {
  for (let at = existingPart(path); ; at = dirname(at)) {
    if (points.includes(at)) return at;
    if (at === dirname(at)) return '/';
  }
}

function existingPart(path: string): string {
  try {
    return realpathSync(path);
  } catch {
    return path === dirname(path) ? path : existingPart(dirname(path));
  }
}

/** Both tables write a space in a path as `\040`. */
function readColumn(table: string, column: number): readonly string[] {
  let text: string;
  try {
    text = readFileSync(table, 'utf8');
  } catch {
    return [];
  }
  return text
    .split('\n')
    .filter((line) => !/^\s*#/.test(line))
    .flatMap((line) => line.trim().split(/[ \t]+/)[column] ?? [])
    .map((path) =>
      path
        .replaceAll(/\\([0-7]{3})/g, (_, code: string) =>
          String.fromCodePoint(Number.parseInt(code, 8)),
        )
        .replace(/(?<=.)\/+$/, ''),
    );
}
