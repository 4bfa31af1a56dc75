/** Finds out from outside what V8 knows from an object's internal slots, for objects of other realms too. */
import { classOf, isError, isGlobalInstance, lacksWebTags, toObject } from '../../base/realms.ts';
import { isResizable, viewFlags } from './format.ts';

/** A program can assign anything to these fields. */
export type AnyError = Readonly<Record<keyof Error, unknown>>;

/** An object that only inherits from `Error` is plain, as in V8. */
export function isStoredAsError(value: object): value is AnyError {
  return Symbol.toStringTag in value ? value instanceof Error : classOf(value) === 'Error';
}

/** The tags of classes that are no globals. A polyfill has the same tag. */
const hiddenTags =
  /^(?:Intl|Temporal|WebAssembly)\.|^(?:(?:Async)?Generator|KeyObject)$|\bIterator\b/;
const json: { readonly isRawJSON?: (value: unknown) => boolean } = toObject(JSON);

/**
 * The rule by which every client refuses an object: one of the runtime or of a polyfill, such as a `Promise` or a `URL`,
 * would be written as `{}`. Raw JSON would become an ordinary object. Ask only about a type that V8's format lacks.
 */
export function hidesContents(value: object): boolean {
  const prototype: unknown = Object.getPrototypeOf(value);
  if (prototype === Object.prototype) return false;
  if (prototype === null && json.isRawJSON?.(value) === true) return true;
  const isUntagged = lacksWebTags && classOf(value) !== 'Object' && !isError(value);
  if (!(isUntagged || Symbol.toStringTag in value) || Object.keys(value).length > 0) return false;
  const name = classOf(value);
  return isGlobalInstance(value, name) || hiddenTags.test(name);
}

/** False if the buffer is detached, or has shrunk below the view. */
export function isInBounds(view: ArrayBufferView): boolean {
  return succeeds(() =>
    'length' in view ? Uint8Array.prototype.at.call(view, 0) : view.byteLength,
  );
}

/** Only a resize shows whether a view tracks the length of its buffer. The buffer is restored afterwards. */
export function flagsOf(view: ArrayBufferView, itemBytes: number): number {
  const { buffer, byteOffset, byteLength } = view;
  if (!isResizable(buffer)) return 0;
  const saved = new Uint8Array(buffer).slice();
  const end = byteOffset + byteLength;
  const canGrow = end + itemBytes <= buffer.maxByteLength;
  buffer.resize(canGrow ? end + itemBytes : Math.max(0, end - itemBytes));
  const tracksLength = isInBounds(view) && view.byteLength !== byteLength;
  buffer.resize(saved.length);
  new Uint8Array(buffer).set(saved);
  return viewFlags.resizable | (tracksLength ? viewFlags.tracksLength : 0);
}

function succeeds(action: () => unknown): boolean {
  try {
    action();
    return true;
  } catch {
    return false;
  }
}
