/**
 * Like `preload.ts`, but `Deno.openKv(url)` returns this client's `Kv` with all its extensions. Options that Deno
 * ignores, such as `topic`, take effect here.
 */
import { withExtensions } from './preload/extended-kv.ts';
import { install, requireDenoKv } from './preload/install.ts';

install(requireDenoKv('kvorum/deno'), {
  entry: import.meta.url,
  adapt: withExtensions,
  takesOptions: true,
});
