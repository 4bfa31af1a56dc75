/** Reads from any KV Connect server, through outages and changes of its endpoints (F-1). Reads may run concurrently. */
import { setMaxListeners } from 'node:events';
import { fieldsMax } from '../../../api/index.ts';
import { reasonOf } from '../../../base/errors.ts';
import type { EnvironmentAgent } from '../../../net/proxy/index.ts';
import { SnapshotRead, SnapshotReadOutput } from '../../../protos/gen/datapath.ts';
import { BoundedReader } from '../../../protos/message-reader.ts';
import { invalidSource, TransferError } from '../errors.ts';
import { encodings, type Entry, type ReadCost } from '../item.ts';
import { notKvConnect, parseMetadata, resolveSafely, supportedVersions } from './metadata.ts';
import type { ConnectRequest, Metadata } from './metadata.ts';
import { Outage, type OutageOptions } from './outage.ts';
import { post, type Response } from './post.ts';

const silenceMsMin = 30_000;
const redirectsMax = 10;
/** Metadata is renewed this long before it expires, or after half of a shorter life. */
const renewalMarginMs = 60_000;
/** The protocol has no status for an expired token. So a refusal is final only if new metadata gets it too. */
const refusalsMax = 3;
const readStatuses = { success: 1, disabled: 2 };
/** Deno Deploy counts each read in units of this size. */
const readUnitBytes = 4096;

export type ServerOptions = OutageOptions & {
  readonly token: string;
  readonly timeoutMs: number;
  /** Has the proxy variables. */
  readonly environment?: Readonly<Record<string, string | undefined>>;
};

export type Range = { readonly start: Uint8Array; readonly end: Uint8Array };

type Session = Metadata & { readonly renewsAtMs: number };

export class ConnectServer {
  readonly cost: ReadCost = { entries: 0, bytes: 0, readUnits: 0 };
  readonly #url: URL;
  readonly #options: ServerOptions;
  readonly #outage: Outage;
  readonly #closed = new AbortController();
  #session: Session | undefined;
  #exchange: Promise<Session> | undefined;
  #databaseId: string | undefined;
  #agent: EnvironmentAgent | undefined;

  constructor(url: URL, options: ServerOptions) {
    this.#url = url;
    this.#options = options;
    this.#outage = new Outage(options);
    setMaxListeners(0, this.#closed.signal);
  }

  /** Like `read`, rejects with `TransferError`. */
  async findDatabaseId(): Promise<string> {
    return (await this.#currentSession()).databaseId;
  }

  /** True if the source is behind a proxy, and has said through that proxy that it is no Kvorum. */
  async isForeignBehindProxy(): Promise<boolean> {
    const proxy = await this.#proxyFor(this.#url);
    return proxy !== undefined && !(await this.#currentSession()).isKvorum;
  }

  /** Returns the first entries of the range, from a strong read. The limit halves at each failure, and the last is returned too. */
  async read(range: Range, wanted: number): Promise<{ entries: Entry[]; limit: number }> {
    for (let [limit, refusals] = [wanted, 0]; ;) {
      await this.#outage.wait(this.#closed.signal);
      const session = await this.#currentSession();
      const request = SnapshotRead.encode({ ranges: [{ ...range, limit }] }).finish();
      const response = await this.#post(session, request);
      const result = response.status === 200 ? decodeRead(response.body, range) : response.reason;
      if (typeof result !== 'string') {
        this.#outage.onSuccess();
        this.#count(result);
        return { entries: result, limit };
      }
      const isRefusal = response.status !== 200 && !isTemporary(response);
      // By a clock that is ahead, all metadata has expired when it arrives.
      const hasExpired =
        session.renewsAtMs < session.expiresAtMs &&
        session.expiresAtMs <= this.#options.clock.wall();
      if (isRefusal && !hasExpired) refusals += 1;
      if (refusals === refusalsMax) throw refusalOf(response);
      if (response.status !== 429) {
        // The database may have moved to another endpoint.
        if (this.#session === session) this.#session = undefined;
        if (response.status !== 200) limit = Math.ceil(limit / 2);
      }
      this.#outage.onFailure(result, response.retryAfterMs);
    }
  }

  /** Fails the reads in flight. */
  close(): void {
    this.#closed.abort();
    this.#agent?.destroy();
  }

  async #currentSession(): Promise<Session> {
    if (this.#session && this.#options.clock.wall() < this.#session.renewsAtMs)
      return this.#session;
    this.#exchange ??= this.#exchangeMetadata().finally(() => (this.#exchange = undefined));
    return await this.#exchange;
  }

  async #exchangeMetadata(): Promise<Session> {
    const { token, clock } = this.#options;
    const body = Buffer.from(JSON.stringify({ supportedVersions }));
    for (let [url, redirects] = [this.#url, 0]; ;) {
      await this.#outage.wait(this.#closed.signal);
      const hasToken = url.origin === this.#url.origin;
      const authorization = hasToken && { authorization: `Bearer ${token}` };
      const headers = {
        'content-type': 'application/json',
        'kvorum-identify': '1',
        ...authorization,
      };
      const response = await this.#post({ url, headers }, body);
      const { status, location } = response;
      if (status === 200) {
        const metadata = parseMetadata(response.body, url);
        if ((this.#databaseId ??= metadata.databaseId) !== metadata.databaseId)
          throw new TransferError('SOURCE_CHANGED', 'the URL now leads to another database');
        const marginMs = Math.min(renewalMarginMs, (metadata.expiresAtMs - clock.wall()) / 2);
        return (this.#session = { ...metadata, renewsAtMs: metadata.expiresAtMs - marginMs });
      }
      if (status >= 300 && status < 400 && typeof location === 'string') {
        if ((redirects += 1) > redirectsMax) throw invalidSource('it redirects in a circle');
        url = resolveSafely(location, url);
      } else if (isTemporary(response)) {
        this.#outage.onFailure(response.reason, response.retryAfterMs);
        [url, redirects] = [this.#url, 0];
      } else {
        const advice = `the source redirects to ${url.origin}${url.pathname}, and the token goes to no other origin; use that URL if you trust it`;
        throw refusalOf(response, hasToken ? undefined : advice);
      }
    }
  }

  async #post(request: ConnectRequest, body: Uint8Array): Promise<Response> {
    const { clock, timeoutMs } = this.#options;
    const silenceMs = Math.max(timeoutMs, silenceMsMin);
    const [proxy, { signal }] = [await this.#proxyFor(request.url), this.#closed];
    const response = await post(request, body, { clock, silenceMs, signal, proxy });
    this.#outage.hasResponded ||= response.status !== 0;
    return response;
  }

  async #proxyFor(url: URL): Promise<EnvironmentAgent | undefined> {
    const proxies = await import('../../../net/proxy/index.ts');
    const { environment = {} } = this.#options;
    this.#agent ??= new proxies.EnvironmentAgent(environment, { keepAlive: true });
    try {
      return this.#agent.hasProxyFor(url) ? this.#agent : undefined;
    } catch (error) {
      throw new TransferError('SOURCE_UNREACHABLE', reasonOf(error));
    }
  }

  #count(entries: readonly Entry[]): void {
    const bytes = bytesOfEntries(entries);
    this.cost.entries += entries.length;
    this.cost.bytes += bytes;
    this.cost.readUnits += Math.max(1, Math.ceil(bytes / readUnitBytes));
  }
}

export function bytesOfEntries(entries: readonly Entry[]): number {
  return entries.reduce((sum, { key, value }) => sum + key.length + value.bytes.length, 0);
}

function isTemporary({ status }: Response): boolean {
  return status === 0 || status === 408 || status === 429 || status >= 500;
}

function refusalOf({ status, reason }: Response, advice?: string): TransferError {
  return status === 401 || status === 403
    ? new TransferError('SOURCE_REFUSED', reason, advice)
    : new TransferError('INVALID_SOURCE', reason, advice);
}

/** Returns the entries, or why the read must be repeated with new metadata. */
function decodeRead(response: Uint8Array, { start, end }: Range): Entry[] | string {
  const malformed = 'its response to a read is malformed';
  let output: SnapshotReadOutput;
  try {
    output = SnapshotReadOutput.decode(new BoundedReader(response, fieldsMax));
  } catch {
    throw notKvConnect(malformed);
  }
  if (output.isDisabled || output.status === readStatuses.disabled) return 'it has disabled reads';
  const range = output.ranges.at(-1);
  if (range === undefined || output.status > readStatuses.success) throw notKvConnect(malformed);
  if (!output.isStrong) return 'it marks its reads as not strongly consistent';
  const [first = { key: start }, last = { key: start }] = [range.entries[0], range.entries.at(-1)];
  if (Buffer.compare(first.key, start) < 0 || Buffer.compare(last.key, first.key) < 0)
    throw notKvConnect('it returns keys out of order');
  if (Buffer.compare(last.key, end) >= 0) throw notKvConnect('it returns keys beyond the range');
  return range.entries.map(({ key, value: bytes, encoding: number, versionstamp }) => {
    const encoding = encodings[number];
    if (encoding === undefined) throw notKvConnect(malformed);
    return { kind: 'entry', key, value: { encoding, bytes }, versionstamp, expireAtMs: undefined };
  });
}
