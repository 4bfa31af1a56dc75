/**
 * The metadata exchange, which gives a client the data path's URL, version and token. It needs no leader and no quorum,
 * because a client that gets no response here fails to open the database.
 */
import type { WallMs } from '../../base/brand.ts';
import { InvalidRequestError } from '../../api/index.ts';
import { dataPath, eventualDataPath, isEventual, locateDataPath } from './paths.ts';
import { metadataMs, metadataRequestBytesMax } from './limits.ts';

/** In order of preference. */
const versions: readonly number[] = [3, 2];

/** Throws `InvalidRequestError`. */
export function negotiateVersion(body: Uint8Array): number {
  const supported = supportedVersions(body);
  if (supported === undefined) {
    throw new InvalidRequestError(
      'The server requires at least protocol version 2. Use Deno 1.38.0 or newer.',
    );
  }
  const version = versions.find((known) => supported.includes(known));
  if (version === undefined) {
    throw new InvalidRequestError(
      'The server could not negotiate a protocol version. The server requires protocol version 2 or 3.',
    );
  }
  return version;
}

/** Returns the client's list, unknown versions included; undefined if there is none. */
function supportedVersions(body: Uint8Array): readonly unknown[] | undefined {
  if (body.length > metadataRequestBytesMax) return undefined;
  let parsed: unknown;
  try {
    parsed = JSON.parse(new TextDecoder().decode(body));
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
  if (typeof parsed !== 'object' || parsed === null) return undefined;
  const list: unknown = 'supportedVersions' in parsed ? parsed.supportedVersions : undefined;
  return Array.isArray(list) ? list : undefined;
}

/** What a node adds for a client that sends the header `kvorum-identify`. `database` is the name in the path. */
export type NodeIdentity = {
  readonly clusterId: string;
  readonly latestClusterVersion: number;
  readonly clusterVersion: number | undefined;
  readonly database: string | undefined;
};

/** Unless asked for `kvorum`, emits only the properties that all clients know, because some reject others. */
export function encodeMetadata(metadata: {
  readonly version: number;
  readonly databaseId: string;
  readonly token: string;
  readonly now: WallMs;
  /** The header `X-Forwarded-Prefix`. */
  readonly prefix?: string | undefined;
  /** The path of the request. */
  readonly path?: string;
  readonly kvorum?: NodeIdentity | undefined;
}): Uint8Array {
  const { version, databaseId, token, now, prefix, path = '/', kvorum } = metadata;
  // Kvorum's client sends the consistency of each read.
  const target = isEventual(path) && kvorum === undefined ? eventualDataPath : dataPath;
  return Buffer.from(
    JSON.stringify({
      version,
      databaseId,
      // Deno uses no endpoint that is called eventual. Each response says whether it is strong.
      endpoints: [{ url: locateDataPath(path, prefix, target), consistency: 'strong' }],
      token,
      expiresAt: new Date(now + metadataMs).toISOString(),
      kvorum,
    }),
  );
}
