// Follows the relative imports of the compiled modules and declarations. Paths are relative to dist/.
import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';

export const dist = join(import.meta.dirname, '../../dist');

/** Returns the modules that a compiled module imports, or the declarations that a declaration imports. */
function importsOf(path) {
  if (path.startsWith('bundle/')) return [];
  const extension = path.endsWith('.d.ts') ? '.d.ts' : '.js';
  const text = readFileSync(join(dist, path), 'utf8');
  return [...text.matchAll(/\b(?:from\s*|import\s*\(?)['"](\.[^'"]+)\.[jt]s['"]/g)].map(
    ([, name]) => posix.join(path, '..', name + extension),
  );
}

export function withImports(paths) {
  const all = new Set(paths);
  // The iteration includes the paths that are added during it.
  for (const path of all) for (const next of importsOf(path)) all.add(next);
  return all;
}
