/** The small JSON files in which the timers remember their last run. */
import { mkdir, rename, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { readTextFile, type FileInput } from '../input/text.ts';

/** The `typeof` of each field. A final `?` also allows its absence. */
export type Shape<Value> = { readonly [Field in keyof Value]-?: string };

export function hasShape<Value>(value: unknown, shape: Shape<Value>): value is Value {
  if (typeof value !== 'object' || value === null) return false;
  return Object.entries<string>(shape).every(([name, type]) => {
    const field: unknown = Reflect.get(value, name);
    return field === undefined ? type.endsWith('?') : typeof field === type.replace('?', '');
  });
}

/** A file that is missing or damaged counts as none, because the checks must go on. */
export async function readState<Value>(
  path: string,
  shape: Shape<Value>,
  input: FileInput,
): Promise<Value | undefined> {
  try {
    const value: unknown = JSON.parse(await readTextFile(path, input));
    return hasShape(value, shape) ? value : undefined;
  } catch {
    return undefined;
  }
}

/** A full disk or a kill leaves the old content. */
export async function writeState(path: string, value: object): Promise<void> {
  await mkdir(dirname(path), { recursive: true, mode: 0o700 });
  await writeFile(`${path}.new`, JSON.stringify(value), { mode: 0o600 });
  await rename(`${path}.new`, path);
}
