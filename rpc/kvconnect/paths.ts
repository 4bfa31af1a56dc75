/**
 * The paths of the metadata exchange: `/` opens the token's own database, and `/NAME` or `/db/NAME` the one named. All
 * databases share one data path, on which a header has the database's id, so no name can collide with a route.
 *
 * Beneath `/v2/eventual` the same paths serve eventual reads. They need their own URL, because Deno does not send the
 * consistency of a read.
 */
import type { HttpHead } from '../http/http-port.ts';

export const dataPath = '/v2';
const eventualRoot = `${dataPath}/eventual`;
export const eventualDataPath = `${eventualRoot}${dataPath}`;
export const jsonRoot = `${dataPath}/json`;

/** Wider than the valid names, so that a mistyped one gets the error about databases. */
const namedPath = /^(?:\/db)?\/(?<name>[^/]{1,128})\/?$/;
/** Path segments only. Excludes `//host`, which would send the client and its token to another host. */
const validPrefix = /^(?:\/[\w.~%!$&'()*+=:@-]+)*\/?$/;
const prefixCharactersMax = 1024;

export function isEventual(path: string): boolean {
  return path === eventualRoot || path.startsWith(`${eventualRoot}/`);
}

/** Returns the path without the prefix for eventual reads. */
export function plainPathOf(path: string): string {
  return isEventual(path) ? path.slice(eventualRoot.length) || '/' : path;
}

/** Returns the database that a metadata exchange names in its path; undefined for any other request. */
export function databaseNameOf({ method, path, header }: HttpHead): string | undefined {
  if (method !== 'POST' || header('content-type')?.startsWith('application/json') !== true) {
    return undefined;
  }
  return namedPath.exec(plainPathOf(path))?.groups?.['name'];
}

/**
 * Returns true if the preload asks to ignore a path that cannot be a name, such as `/databases/ID/connect`. A name is
 * never ignored: the response would tell whether it exists, or a program would empty the wrong database.
 */
export function hasIgnoredPath({ method, path, header }: HttpHead): boolean {
  const isAsked = method === 'POST' && header('kvorum-identify') === 'any-path';
  return (
    isAsked &&
    header('authorization') !== undefined &&
    path.startsWith('/') &&
    path !== '/' &&
    !isEventual(path) &&
    !namedPath.test(path)
  );
}

/**
 * Returns `target` relative to the URL that the client opened, so that the client keeps its node or proxy and its
 * path prefix. `https://host/kv` without a final slash loses the prefix, unless the proxy sends `X-Forwarded-Prefix`.
 */
export function locateDataPath(path: string, prefix: string | undefined, target: string): string {
  const isUsable =
    prefix !== undefined &&
    prefix !== '' &&
    prefix.length <= prefixCharactersMax &&
    validPrefix.test(prefix);
  if (isUsable) return `${prefix.replace(/\/$/, '')}${target}`;
  return '../'.repeat(path.split('/').length - 2) + target.slice(1);
}

/** The JSON API may follow a database's URL too, with or without its final slash. */
const jsonPath = /^(?:(?:\/db)?\/([^/]{1,128}))??\/?\/v2\/json(?:$|\/([^/]*)\/?(.*))/;

export type JsonPath = {
  readonly database: string | undefined;
  /** The first segment beneath `jsonRoot`. */
  readonly name: string;
  readonly rest: string;
};

export function parseJsonPath(path: string): JsonPath {
  const [, database, name = '', rest = ''] = jsonPath.exec(path) ?? [];
  return { database, name, rest };
}

/** Returns true for a request to the JSON API. */
export function isJsonCall(head: HttpHead): boolean {
  return jsonPath.test(head.path) && !hasIgnoredPath(head);
}

/** A call may follow a database's URL, because a client cannot tell a name in it from a proxy's prefix. */
const webCallPath =
  /^(?:\/v2\/eventual)?(?:(?:\/db)?\/([^/]{1,128}))?\/v2(\/kvorum\.(?:kv|queue|index)\..*)/;

/** Returns the gRPC path of a gRPC-Web call, and the database that its URL names. */
export function parseWebCall(path: string): { method: string; database: string | undefined } {
  const [, database, method = ''] = webCallPath.exec(path) ?? [];
  return { method, database };
}

/** Returns true for a gRPC-Web call of the KV or Queue service. */
export function isWebCall({ method, path }: HttpHead): boolean {
  return method === 'POST' && webCallPath.test(path);
}
