/** Damages serialized values, and keeps those that a user may store. */
import * as fc from 'fast-check';
import { PortableValues, serialize, tags, Unreadable } from '../../../api/values/index.ts';
import { observe, values } from './samples.ts';

/** Without resizable buffers and huge sparse arrays, and with too few containers for references to multiply. */
export const modestValues = values.filter((parts) => {
  const seen = new Map<object, number>();
  observe(parts, seen);
  return (
    parts.length < 10 &&
    ![...seen.keys()].some((part) =>
      Array.isArray(part) ? part.length > 1000 : Reflect.get(part, 'resizable') === true,
    )
  );
});

const byte = fc.oneof(
  fc.nat(4),
  fc.nat(255),
  fc.constantFrom(...Buffer.from(Object.values(tags).join(''), 'latin1')),
);
const edit = fc.tuple(fc.nat(), fc.nat(1), fc.array(byte, { maxLength: 2 }));

export async function acceptedMutants(seed: number, numRuns: number): Promise<Uint8Array[]> {
  const edits = await fc.sample(edit, { seed, numRuns: 4001 });
  const accepted: Uint8Array[] = [];
  let next = 0;
  for (const value of (await fc.sample(values, { seed, numRuns })).flat()) {
    let bytes = serialize(value);
    for (let step = 0; step < 12 && bytes.length < 300; step += 1) {
      const [at, removed, added] = edits[next++ % edits.length] ?? [0, 0, []];
      if (removed + added.length === 0) continue;
      const damaged = Array.from(bytes).toSpliced(at % bytes.length, removed, ...added);
      try {
        bytes = new PortableValues().require(Uint8Array.from(damaged));
        accepted.push(bytes);
      } catch (error) {
        if (!(error instanceof Unreadable)) throw error;
      }
    }
  }
  return accepted;
}
