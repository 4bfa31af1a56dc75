/** The values that every client writes and reads, in either runtime. */
import { Buffer } from 'node:buffer';
import { inspect } from 'node:util';

type Database = {
  set(key: string[], value: unknown): Promise<unknown>;
  get(key: string[]): Promise<{ value: unknown }>;
};

export const writers = ['deno', 'npm', 'kvorum in Deno', 'kvorum in Node'] as const;

const values = {
  plain: { text: '€', numbers: [1.5, 2n ** 70n], map: new Map([[new Date(0), new Set([/a/])]]) },
  bytes: Uint8Array.of(1, 2),
  views: { doubles: Float64Array.of(0.5), salt: Buffer.from('salt') },
};

export async function writeValues(kv: Database, writer: (typeof writers)[number]): Promise<void> {
  for (const [name, value] of Object.entries(values)) await kv.set([writer, name], value);
}

/** Returns `writer: name` for each value that throws when read. Throws if a value has changed. */
export async function findUnreadable(kv: Database): Promise<string[]> {
  const unreadable = [];
  for (const writer of writers) {
    for (const [name, value] of Object.entries(values)) {
      const entry = await kv.get([writer, name]).catch(() => undefined);
      if (entry === undefined) unreadable.push(`${writer}: ${name}`);
      else if (show(entry.value) !== show(value)) throw new Error(`changed: ${show(entry.value)}`);
    }
  }
  return unreadable;
}

/** A Buffer may come back as a `Uint8Array`. */
function show(value: unknown): string {
  if (value instanceof Uint8Array) return value.join();
  const parts: [string, unknown][] = Object.entries(value as object);
  return inspect(
    parts.map(([name, part]) => [name, part instanceof Uint8Array ? show(part) : part]),
    { depth: 9 },
  );
}
