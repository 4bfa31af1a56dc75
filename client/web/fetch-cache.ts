/**
 * Keeps responses out of the caches that frameworks put into `fetch`, which store a POST too. `cache: 'no-store'` cannot be
 * the default: Next.js would make a static page dynamic, its `fetchCache` overrides that mode, and older workerd throws.
 */
import { kvMethods } from '../../api/methods.ts';
import { hexOf } from '../../base/byte-arrays.ts';

export const cacheModes = ['default', 'no-store', 'no-cache', 'reload', 'force-cache'] as const;
/** A cache mode of `fetch`: `default`, `no-store`, `no-cache`, `reload` or `force-cache`. */
export type CacheMode = (typeof cacheModes)[number];

/** The id of a cached request has twice its size, and must fit in a header. */
const cachedRequestBytesMax = 2048;

export function mayBeCached(path: string, request: Uint8Array, cache?: CacheMode): boolean {
  return (
    cache === 'force-cache' &&
    path === kvMethods.Get.path &&
    request.length <= cachedRequestBytesMax
  );
}

/**
 * Returns a header's value, which becomes part of a cache's key. A cached request repeats its body there, because
 * a cache that reads a body as UTF-8 would confuse different keys.
 */
export function requestId(request: Uint8Array, isCached: boolean): string {
  return hexOf(isCached ? request : crypto.getRandomValues(new Uint8Array(12)));
}

/**
 * Returns options for `fetch`. Next.js passes an `internal` request straight on. Otherwise it could store each response in
 * a file that nothing reads, and buffer a watch. That option is undocumented, so freshness rests on `requestId` alone.
 */
export function cacheOptions(isCached: boolean, cache?: CacheMode): object {
  const isForFramework = isCached || cache === 'no-store' || cache === 'no-cache';
  return { ...(cache && { cache }), ...(!isForFramework && { next: { internal: true } }) };
}
