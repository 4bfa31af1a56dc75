/** The codec of V8's serialization format, in which Deno KV stores JavaScript values. It runs in any runtime. */
export { Budget } from './budget.ts';
export { hidesContents, isStoredAsError } from './built-ins.ts';
export { deserialize, deserializeOrThrow } from './deserialize.ts';
export {
  arrayIndexMax,
  buffersMark,
  errorsByTag,
  errorTypes,
  indexGapMax,
  makeSparse,
  tags,
  toCommonVersion,
  viewFlags,
  viewsByTag,
  viewTypes,
} from './format.ts';
export { denoRecord, NodeBuffer, readHostObject } from './host-objects.ts';
export { isPartial, trimmerOf, type Trim } from './partial-views.ts';
export { notPlain, readPlain } from './plain-reader.ts';
export { writePlain } from './plain-writer.ts';
export { PortableValues } from './portable.ts';
export { ScalarReader } from './scalar-reader.ts';
export { serialize, serializeOwnBytes } from './serialize.ts';
export { check, damaged, Unreadable } from './unreadable.ts';
