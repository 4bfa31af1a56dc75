/** Reads the entries of any KV Connect server. The protocol has no snapshots across requests, expiries or queues. */
import { pause, type Clock } from '../../base/clock.ts';
import { briefReasonOf } from '../../base/errors.ts';
import { FieldReader, fieldBytes, writeBytes, writeTagged } from '../../api/wire/index.ts';
import { requireNoDanglingBlob } from './blobs.ts';
import { invalidSource, TransferError } from './errors.ts';
import { encodings, rangeOf, shorten, type Entry, type Notes, type Pages } from './item.ts';

const pageEntries = 500;
/** A page of the largest entries, with a margin. */
const responseBytesMax = 40 * 1024 * 1024;
const responseMsMin = 30_000;
const attemptsMax = 5;
const firstBackoffMs = 200;

export type ConnectOptions = {
  readonly token: string;
  readonly prefix: Uint8Array;
  readonly timeoutMs: number;
  readonly clock: Clock;
  readonly notes: Notes;
};

type Request = { readonly url: URL; readonly headers: Readonly<Record<string, string>> };

export async function* readKvConnect(url: URL, options: ConnectOptions): Pages {
  let request = await exchangeMetadata(url, options);
  options.notes.add(
    'KV Connect transfers no expiry times or queued messages: the entries will not expire',
  );
  const [first, end] = rangeOf(options.prefix);
  for (let start = first; ;) {
    const body = encodeRead(start, end);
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

/** Returns how to call `snapshot_read`. */
async function exchangeMetadata(url: URL, options: ConnectOptions): Promise<Request> {
  const headers = { authorization: `Bearer ${options.token}`, 'content-type': 'application/json' };
  const body = await post({ url, headers }, Buffer.from('{"supportedVersions":[1,2,3]}'), options);
  let metadata: unknown;
  try {
    metadata = JSON.parse(body.toString());
  } catch {
    throw notKvConnect('its response is not JSON');
  }
  const [version, databaseId, token, endpoints] = [
    'version',
    'databaseId',
    'token',
    'endpoints',
  ].map((name) => fieldOf(metadata, name));
  const all: readonly unknown[] = Array.isArray(endpoints) ? endpoints : [];
  const path = fieldOf(
    all.find((each) => fieldOf(each, 'consistency') === 'strong'),
    'url',
  );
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

function fieldOf(json: unknown, name: string): unknown {
  return Reflect.get(new Object(json), name);
}

/** Retries network failures and overload. Like Deno, it follows no redirect. */
async function post(
  { url, headers }: Request,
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
      reason = briefReasonOf(fieldOf(error, 'cause') ?? error);
    }
    if (attempt === attemptsMax) throw new TransferError('SOURCE_UNREACHABLE', reason);
    await pause(clock, firstBackoffMs * 2 ** (attempt - 1));
  }
}

async function readBody(response: Response): Promise<Buffer> {
  const body: AsyncIterable<Uint8Array> | null = response.body;
  const pieces: Uint8Array[] = [];
  let bytes = 0;
  for await (const piece of body ?? []) {
    bytes += piece.length;
    if (bytes > responseBytesMax) throw notKvConnect('its response is too large');
    pieces.push(piece);
  }
  return Buffer.concat(pieces);
}

/** A `SnapshotRead` of one range. */
function encodeRead(start: Uint8Array, end: Uint8Array): Uint8Array {
  const rangeBytes = fieldBytes(start.length) + fieldBytes(end.length) + 3;
  const message = Buffer.alloc(fieldBytes(rangeBytes));
  let at = writeTagged(message, 0, 0x0a, rangeBytes);
  at = writeBytes(message, writeBytes(message, at, 0x0a, start), 0x12, end);
  writeTagged(message, at, 0x18, pageEntries);
  return message;
}

/** Decodes a `SnapshotReadOutput`. */
function decodeRead(bytes: Uint8Array): readonly Entry[] {
  const [rangesField, disabledField, statusField, statusDisabled] = [1, 2, 8, 2];
  let entries: Entry[] | undefined;
  let isDisabled = false;
  try {
    const output = new FieldReader(bytes);
    for (let field = output.next(); field !== 0; field = output.next()) {
      if (field === rangesField) entries = decodeRange(output.message());
      else if (field === disabledField) isDisabled = output.bool() || isDisabled;
      else if (field === statusField) isDisabled = output.int32() === statusDisabled || isDisabled;
      else output.skip();
    }
  } catch {
    throw notKvConnect('its response to a read is malformed');
  }
  if (isDisabled) throw new TransferError('SOURCE_UNREACHABLE', 'it has disabled reads');
  if (entries === undefined) throw notKvConnect('its response to a read has no range');
  return entries;
}

function decodeRange(range: FieldReader): Entry[] {
  const entries: Entry[] = [];
  for (let field = range.next(); field !== 0; field = range.next()) {
    if (field === 1) entries.push(decodeEntry(range.message()));
    else range.skip();
  }
  return entries;
}

function decodeEntry(entry: FieldReader): Entry {
  let key: Uint8Array = new Uint8Array();
  let bytes = key;
  let encoding;
  for (let field = entry.next(); field !== 0; field = entry.next()) {
    if (field === 1) key = entry.bytes();
    else if (field === 2) bytes = entry.bytes();
    else if (field === 3) encoding = encodings[entry.int32()];
    else entry.skip();
  }
  if (encoding === undefined) throw new RangeError('unknown value encoding');
  return { kind: 'entry', key, value: { encoding, bytes }, expireAtMs: undefined };
}

function notKvConnect(reason: string): TransferError {
  return invalidSource(`it is not a KV Connect server: ${reason}`);
}
