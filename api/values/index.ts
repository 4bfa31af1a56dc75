/** The codec of V8's serialization format, in which Deno KV stores JavaScript values. It runs in any runtime. */
export { Budget } from './budget.ts';
export { deserialize, deserializeOrThrow } from './deserialize.ts';
export { errorTypes, indexGapMax, makeSparse, toCommonVersion, viewTypes } from './format.ts';
export { NodeBuffer, readHostObject } from './host-objects.ts';
export { serialize } from './serialize.ts';
export { Unreadable } from './unreadable.ts';
