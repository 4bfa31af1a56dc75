/** Finds out from outside what V8 knows from an object's internal slots, for objects of other realms too. */
import { classOf, isError, isGlobalInstance, lacksWebTags } from '../../base/realms.ts';
import { isResizable, viewFlags } from './format.ts';

/** A program can assign anything to these fields. */
export type AnyError = Readonly<Record<keyof Error, unknown>>;

/** An object that only inherits from `Error` is plain, as in V8, unless it has a cause: the client stores that as an error. */
export function isStoredAsError(value: object): value is AnyError {
  if (Symbol.toStringTag in value) return value instanceof Error;
  return classOf(value) === 'Error' || (value instanceof Error && Object.hasOwn(value, 'cause'));
}

/** Whether it is an object of the runtime, such as a `Promise` or a `URL`, that would be written as `{}`. */
export function hidesContents(value: object): boolean {
  const isUntagged = lacksWebTags && classOf(value) !== 'Object' && !isError(value);
  if (!(isUntagged || Symbol.toStringTag in value) || Object.keys(value).length > 0) return false;
  const name = classOf(value);
  if (isGlobalInstance(value, name)) return true;
  return /^(?:Intl|Temporal|WebAssembly)\.|^(?:Async)?Generator$|\bIterator\b/.test(name);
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
