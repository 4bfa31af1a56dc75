/**
 * V8's format has a view's whole buffer. If the view covers only a part, the rest is other data of the program, such as
 * the pool of small Buffers in Node.js. So a client replaces such views before it serializes a value.
 */
import { isA } from '../../base/realms.ts';
import { isInBounds } from './built-ins.ts';
import { viewTypes } from './format.ts';

export type Trim = (view: ArrayBufferView) => ArrayBufferView;

/** False for a view that no serializer accepts, so that the serializer still throws. */
export function isPartial(view: ArrayBufferView): boolean {
  const { buffer } = view;
  return view.byteLength < buffer.byteLength && isA(buffer, 'ArrayBuffer') && isInBounds(view);
}

/** A Buffer gets its memory from a pool, so the program never means to share that memory. */
export function isBuffer(view: ArrayBufferView): boolean {
  return 'readUInt8' in view;
}

/**
 * Returns the replacement for each partial view among a value's `objects`. Views of one buffer still share a buffer, which
 * has only their bytes. A buffer stays as it is if the value holds that buffer, or a view of all of it.
 */
export function trimmerOf(objects: Iterable<object>): Trim {
  const held = new Set<object>();
  const parts = new Map<object, ArrayBufferView[]>();
  for (const item of objects) {
    if (!ArrayBuffer.isView(item)) held.add(item);
    else if (isBuffer(item)) continue;
    else if (!isPartial(item)) held.add(item.buffer);
    else if (parts.get(item.buffer)?.push(item) === undefined) parts.set(item.buffer, [item]);
  }
  const trimmed = new Map(
    [...parts].flatMap(([buffer, all]) => (held.has(buffer) ? [] : pack(all))),
  );
  // A getter may return a view that was not among the objects.
  return (view) =>
    held.has(view.buffer) ? view : (trimmed.get(view) ?? pack([view])[0]?.[1] ?? view);
}

/** Pairs each view of one buffer with its copy in a new buffer. Of the gaps, only zeros for alignment remain. */
function pack(views: readonly ArrayBufferView[]): [ArrayBufferView, ArrayBufferView][] {
  const alignment = views.reduce((most, view) => Math.max(most, widthOf(view)), 1);
  let [end, dropped] = [0, 0];
  const placed = views
    .toSorted((a, b) => a.byteOffset - b.byteOffset)
    .map((view) => {
      const gap = Math.max(0, view.byteOffset - end);
      dropped += gap - (gap % alignment);
      end = Math.max(end, view.byteOffset + view.byteLength);
      return { view, offset: view.byteOffset - dropped };
    });
  const memory = new Uint8Array(end - dropped);
  return placed.map(({ view, offset }) => {
    memory.set(new Uint8Array(view.buffer, view.byteOffset, view.byteLength), offset);
    // This getter knows the type of a subclass, and of another realm's array.
    const name: unknown = Reflect.get(Uint8Array.prototype, Symbol.toStringTag, view);
    const View = viewTypes.find((Type) => Type.name === name) ?? DataView;
    return [view, new View(memory.buffer, offset, view.byteLength / widthOf(view))];
  });
}

function widthOf(view: ArrayBufferView): number {
  return Number(Reflect.get(view, 'BYTES_PER_ELEMENT') ?? 1);
}
