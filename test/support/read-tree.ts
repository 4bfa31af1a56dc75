import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Tree } from './tidy-rules.ts';

const root = join(import.meta.dirname, '../..');
const ignored = new Set(['node_modules', 'dist', '.git', '.tmp', 'kvorum-data', 'coverage']);

/** The text of the repository's files by path. A quick test cannot rely on git for the list. */
export function readTree(): Tree {
  const files = readdirSync(root, { recursive: false, withFileTypes: true })
    .filter(({ name }) => !ignored.has(name))
    .flatMap((top) =>
      top.isDirectory()
        ? readdirSync(join(root, top.name), { recursive: true, withFileTypes: true })
            .filter((file) => file.isFile())
            .map((file) => join(file.parentPath, file.name).slice(root.length + 1))
        : [top.name],
    );
  return new Map(files.map((path) => [path, readFileSync(join(root, path), 'utf8')]));
}
