/** Reads the entries of any KV Connect server. The protocol has no snapshots across requests, expiries or queues. */
import { fieldsMax } from '../../api/index.ts';
import { pause, type Clock } from '../../base/clock.ts';
import { briefReasonOf } from '../../base/errors.ts';
import { SnapshotRead, SnapshotReadOutput } from '../../protos/gen/datapath.ts';
import { BoundedReader } from '../../protos/message-reader.ts';
import { requireNoDanglingBlob } from './blobs.ts';
import { invalidSource, TransferError } from './errors.ts';
import { encodings, rangeOf, shorten, type Entry, type Notes, type Pages } from './item.ts';
import { isFields, type Fields } from './ndjson/typed-reader.ts';

const pageEntries = 500;
/** A page of the largest entries, with a margin. */
const responseBytesMax = 40 * 1024 * 1024;
const responseMsMin = 30_000;
const attemptsMax = 5;
const firstBackoffMs = 200;
const readsDisabled = 2;

export type ConnectOptions = {
  readonly token: string;
  readonly prefix: Uint8Array;
  readonly timeoutMs: number;
  readonly clock: Clock;
  readonly notes: Notes;
};

export type ConnectRequest = {
  readonly url: URL;
  readonly headers: Readonly<Record<string, string>>;
};

export async function* readKvConnect(url: URL, options: ConnectOptions): Pages {
  let request = await exchangeMetadata(url, options);
  options.notes.add(
    'KV Connect transfers no expiry times or queued messages: the entries will not expire',
  );
  const [first, end] = rangeOf(options.prefix);
  for (let start = first; ;) {
    const body = SnapshotRead.encode({ ranges: [{ start, end, limit: pageEntries }] }).finish();
    const response = await post(request, body, options).catch(async (error: unknown) => {
      if (!(error instanceof TransferError) || error.code !== 'SOURCE_REFUSED') throw error;
      // The token of the data path expires.
      request = await exchangeMetadata(url, options);
      return await post(request, body, options);
    });
    const entries = decodeRead(response);
    const last = entries.at(-1);
    // A server may return fewer entries than the limit, so only an empty page is the end.
    if (last === undefined) return;
    if (Buffer.compare(last.key, start) < 0) throw notKvConnect('it returns keys out of order');
    if (start !== first) {
      options.notes.add(
        'KV Connect reads page by page: if the source was written to meanwhile, the entries are not from one state',
      );
    }
    yield entries.map(requireNoDanglingBlob);
    start = Buffer.concat([last.key, Buffer.of(0)]);
  }
}

async function exchangeMetadata(url: URL, options: ConnectOptions): Promise<ConnectRequest> {
  const headers = { authorization: `Bearer ${options.token}`, 'content-type': 'application/json' };
  const body = await post({ url, headers }, Buffer.from('{"supportedVersions":[1,2,3]}'), options);
  return parseMetadata(body, url);
}

/** Returns how to call `snapshot_read`, from the response of `url`. Throws `TransferError`. */
export function parseMetadata(body: Buffer, url: URL): ConnectRequest {
  let metadata: unknown;
  try {
    metadata = JSON.parse(body.toString());
  } catch {
    throw notKvConnect('its response is not JSON');
  }
  const { version, databaseId, token, endpoints } = fieldsOf(metadata);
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
  const endpoint = new URL(`${path.replace(/\/$/, '')}/snapshot_read`, url);
  if (endpoint.protocol !== 'https:' && endpoint.protocol !== url.protocol) {
    throw invalidSource(`it names an endpoint without TLS: ${shorten(endpoint.href)}`);
  }
  const database =
    version === 1
      ? { 'x-transaction-domain-id': databaseId }
      : { 'x-denokv-database-id': databaseId, 'x-denokv-version': String(version) };
  const common = { authorization: `Bearer ${token}`, 'content-type': 'application/x-protobuf' };
  return { url: endpoint, headers: { ...common, ...database } };
}

function fieldsOf(json: unknown): Fields {
  return isFields(json) ? json : {};
}

/** Retries network failures and overload. Like Deno, it follows no redirect. */
async function post(
  { url, headers }: ConnectRequest,
  body: Uint8Array,
  { clock, timeoutMs }: ConnectOptions,
): Promise<Buffer> {
  for (let attempt = 1; ; attempt += 1) {
    let reason: string;
    try {
      const signal = AbortSignal.timeout(Math.max(timeoutMs, responseMsMin));
      const response = await fetch(url, {
        method: 'POST',
        headers,
        body,
        signal,
        redirect: 'manual',
      });
      const bytes = await readBody(response);
      const { status } = response;
      if (status === 200) return bytes;
      reason = `it responded with status ${status}: ${shorten(bytes.toString().trim())}`;
      if (status === 401 || status === 403) throw new TransferError('SOURCE_REFUSED', reason);
      if (status < 500 && status !== 429) throw invalidSource(reason);
    } catch (error) {
      if (error instanceof TransferError) throw error;
      const cause = fieldsOf(error)['cause'] ?? error;
      reason = briefReasonOf(cause);
      if (/^UNABLE_TO_|SELF_SIGNED_CERT|^CERT_SIGNATURE/.test(String(fieldsOf(cause)['code']))) {
        const advice = "set NODE_EXTRA_CA_CERTS to the PEM file of the source's CA";
        throw new TransferError('SOURCE_UNREACHABLE', `${reason}; ${advice}`);
      }
    }
    if (attempt === attemptsMax) throw new TransferError('SOURCE_UNREACHABLE', reason);
    await pause(clock, firstBackoffMs * 2 ** (attempt - 1));
  }
}

async function readBody(response: Response): Promise<Buffer> {
  const body: AsyncIterable<Uint8Array> | null = response.body;
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of body ?? []) {
    bytes += chunk.length;
    if (bytes > responseBytesMax) throw notKvConnect('its response is too large');
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

function decodeRead(response: Uint8Array): readonly Entry[] {
  const malformed = 'its response to a read is malformed';
  let output: SnapshotReadOutput;
  try {
    output = SnapshotReadOutput.decode(new BoundedReader(response, fieldsMax));
  } catch {
    throw notKvConnect(malformed);
  }
  if (output.isDisabled || output.status === readsDisabled)
    throw new TransferError('SOURCE_UNREACHABLE', 'it has disabled reads');
  const range = output.ranges.at(-1);
  if (range === undefined) throw notKvConnect('its response to a read has no range');
  return range.entries.map(({ key, value: bytes, encoding: number, versionstamp }) => {
    const encoding = encodings[number];
    if (encoding === undefined) throw notKvConnect(malformed);
    return { kind: 'entry', key, value: { encoding, bytes }, versionstamp, expireAtMs: undefined };
  });
}

function notKvConnect(reason: string): TransferError {
  return invalidSource(`it is not a KV Connect server: ${reason}`);
}
