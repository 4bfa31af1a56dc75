/**
 * The export `kvorum/web`: the same `Kv` over `fetch`, for short-lived processes in any runtime. The package ships it as
 * one file; see scripts/build-web.mjs.
 */
/// <reference lib="esnext.disposable" preserve="true" />
export { openKv } from './web/open-kv.ts';
export type { OpenKvOptions } from './web/open-kv.ts';
export * from './exports.ts';
