import { existsSync } from 'node:fs';
import { join } from 'node:path';

/** Returns the path of docs/, which every package has. It is two folders up in the source, and three in the build. */
export function findManual(): string {
  const inSource = join(import.meta.dirname, '../../docs');
  return existsSync(inSource) ? inSource : join(import.meta.dirname, '../../../docs');
}
