import { readdirSync, readlinkSync } from 'node:fs';

/** Lists this process's open files whose path begins with `path`. Needs /proc. */
export function openFilesBelow(path: string): readonly string[] {
  return readdirSync('/proc/self/fd')
    .map((name) => {
      try {
        return readlinkSync(`/proc/self/fd/${name}`);
      } catch {
        // The descriptor of the listing itself.
        return '';
      }
    })
    .filter((target) => target.startsWith(path));
}
