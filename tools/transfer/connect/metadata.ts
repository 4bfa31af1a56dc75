/** The response to KV Connect's metadata exchange, which says where and how to read. */
import { invalidSource, type TransferError } from '../errors.ts';
import { shorten } from '../item.ts';
import { isFields, type Fields } from '../ndjson/typed-reader.ts';

export const supportedVersions: readonly number[] = [1, 2, 3];

export type ConnectRequest = {
  readonly url: URL;
  readonly headers: Readonly<Record<string, string>>;
};

export type Metadata = ConnectRequest & {
  readonly databaseId: string;
  readonly isKvorum: boolean;
  /** Unix time. Infinite if the server gives none. */
  readonly expiresAtMs: number;
};

/** Returns how to call `snapshot_read`, from the response of `url`. Throws `TransferError`. */
export function parseMetadata(body: Buffer, url: URL): Metadata {
  let metadata: unknown;
  try {
    metadata = JSON.parse(body.toString());
  } catch {
    throw notKvConnect('its response is not JSON');
  }
  const { version, databaseId, token, endpoints, expiresAt, kvorum } = fieldsOf(metadata);
  const all: readonly unknown[] = Array.isArray(endpoints) ? endpoints : [];
  const path = all.map(fieldsOf).find(({ consistency }) => consistency === 'strong')?.['url'];
  const isValid =
    typeof version === 'number' &&
    typeof databaseId === 'string' &&
    typeof token === 'string' &&
    /^[ -~]*$/.test(token + databaseId) &&
    typeof path === 'string' &&
    URL.canParse(path, url.href);
  if (!isValid) throw notKvConnect('its metadata lacks a version, id, token or strong endpoint');
  if (!supportedVersions.includes(version))
    throw invalidSource(`it speaks version ${version} of KV Connect, which Kvorum does not know`);
  const database =
    version === 1
      ? { 'x-transaction-domain-id': databaseId }
      : { 'x-denokv-database-id': databaseId, 'x-denokv-version': String(version) };
  const common = { authorization: `Bearer ${token}`, 'content-type': 'application/x-protobuf' };
  const expiresAtMs = Date.parse(String(expiresAt));
  return {
    url: resolveSafely(`${path.replace(/\/$/, '')}/snapshot_read`, url),
    headers: { ...common, ...database },
    databaseId,
    isKvorum: kvorum !== undefined,
    expiresAtMs: Number.isNaN(expiresAtMs) ? Infinity : expiresAtMs,
  };
}

/** Refuses to go from TLS to plain text. */
export function resolveSafely(path: string, base: URL): URL {
  if (!URL.canParse(path, base.href)) throw notKvConnect(`it names no valid URL: ${shorten(path)}`);
  const url = new URL(path, base);
  if (url.protocol === 'https:' || url.protocol === base.protocol) return url;
  throw invalidSource(`it names an endpoint without TLS: ${shorten(url.href)}`);
}

export function fieldsOf(json: unknown): Fields {
  return isFields(json) ? json : {};
}

export function notKvConnect(reason: string): TransferError {
  return invalidSource(`it is not a KV Connect server: ${reason}`);
}
