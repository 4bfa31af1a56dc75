/** The codec of V8's serialization format, in which Deno KV stores JavaScript values. It runs in any runtime. */
export { Budget } from './budget.ts';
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
  viewTypes,
} from './format.ts';
export { denoRecord, NodeBuffer, readHostObject } from './host-objects.ts';
export { notPlain, readPlain } from './plain-reader.ts';
export { PortableValues } from './portable.ts';
export { ScalarReader } from './scalar-reader.ts';
export { serialize } from './serialize.ts';
export { check, damaged, Unreadable } from './unreadable.ts';
