/** Counts a node's stored records, to find what cleanup has missed and no read would show. */
import type { KvStateMachine } from '../../../storage/index.ts';
import type { KvModel } from './model/kv-model.ts';
import { readWhole } from './read-whole.ts';

type KeySpace = { readonly name: string; readonly prefix: string; readonly expected: number };

const largeBytesMin = 2048;

/** The prefixes are those of docs/internals/formats.md. */
function keySpacesOf(model: KvModel, index: number): readonly KeySpace[] {
  const { owned } = model.blobs;
  const live = model.keys.filter((key) => model.latest(key).value !== undefined);
  const remembered = model.idempotency.countAt(index);
  return [
    { name: 'entries', prefix: 'd', expected: live.length },
    { name: 'expiry index keys', prefix: 'e', expected: remembered },
    { name: 'idempotency keys', prefix: 'i', expected: remembered },
    { name: 'indexes', prefix: 'n', expected: model.indexes.all.length },
    { name: 'index pointers', prefix: 'p', expected: countPointers(model) },
    { name: 'range tombstones', prefix: 'r', expected: 0 },
    { name: 'blobs', prefix: 'bb', expected: owned.length },
    { name: 'blob chunks', prefix: 'bc', expected: owned.flat().length },
    { name: 'blob owners', prefix: 'bo', expected: owned.length },
    { name: 'blob timers', prefix: 'bt', expected: 0 },
  ];
}

/** A large entry has one more record in each index that it is in. A failed index has none. */
function countPointers(model: KvModel): number {
  const { indexes } = model;
  return indexes.all
    .filter(({ state }) => state === 'ready')
    .flatMap((index) => {
      const keys = indexes.entriesOf(index).map(([, key]) => key);
      const large = keys.filter((key) => String(model.latest(key).value).length >= largeBytesMin);
      return keys.concat([...new Set(large)]);
    }).length;
}

/** Describes each key space that differs from the model. Call it in the node's process, once all timers have passed. */
export async function findLeftovers(
  machine: Pick<KvStateMachine, 'openView'>,
  model: KvModel,
): Promise<readonly string[]> {
  return await readWhole(machine, async (view) => {
    const found: string[] = [];
    for (const { name, prefix, expected } of keySpacesOf(model, view.appliedIndex)) {
      const scan = view.scanStored({ start: prefix, end: `${prefix}\xff` });
      const { length } = await scan.next({ countMax: Infinity, bytesMax: Infinity });
      await scan.close();
      if (length !== expected) found.push(`${length} ${name} instead of ${expected}`);
    }
    return found;
  });
}
