/** One HTTP request to a KV Connect server. Only silence ends the request, so a slow link gets all the time it needs (F-2). */
import { abortable } from '../../../base/abortable-fetch.ts';
import type { Clock } from '../../../base/clock.ts';
import { briefReasonOf } from '../../../base/errors.ts';
import { startTimeout } from '../../../base/timeouts.ts';
import type { EnvironmentAgent } from '../../../net/proxy/index.ts';
import { TransferError } from '../errors.ts';
import { shorten } from '../item.ts';
import { fieldsOf, notKvConnect, type ConnectRequest } from './metadata.ts';

/** A full page of the largest entries, with a margin. */
const responseBytesMax = 72 * 1024 * 1024;

export type Response = {
  /** 0 if no whole response has arrived. */
  readonly status: number;
  readonly body: Buffer;
  /** What went wrong, unless the status is 200. */
  readonly reason: string;
  readonly location?: string | null;
  readonly retryAfterMs?: number;
};

type Options = {
  readonly clock: Clock;
  readonly silenceMs: number;
  readonly signal: AbortSignal;
  /** Undefined for a direct request. */
  readonly proxy?: EnvironmentAgent | undefined;
};

type Head = {
  readonly status: number;
  readonly headers: Headers;
  readonly body: AsyncIterable<Uint8Array> | null;
};

/** Rejects only if a retry cannot help. */
export async function post(
  request: ConnectRequest,
  body: Uint8Array,
  { clock, silenceMs, signal, proxy }: Options,
): Promise<Response> {
  signal.throwIfAborted();
  const end = new AbortController();
  const onAbort = (): void => end.abort(signal.reason);
  const onSilence = (): void => end.abort(new Error(`it was silent for ${silenceMs / 1000} s`));
  let timer = startTimeout(clock, silenceMs, onSilence);
  signal.addEventListener('abort', onAbort);
  try {
    const response = await send(request, body, { proxy, signal: end.signal });
    const chunks: Uint8Array[] = [];
    let length = 0;
    for await (const chunk of response.body ?? []) {
      timer.cancel();
      timer = startTimeout(clock, silenceMs, onSilence);
      length += chunk.length;
      if (length > responseBytesMax) throw notKvConnect('its response is too large');
      chunks.push(chunk);
    }
    const [{ status }, bytes] = [response, Buffer.concat(chunks)];
    const text = status === 200 ? '' : shorten(bytes.toString('utf8', 0, 4096).trim());
    return {
      status,
      body: bytes,
      reason: `it responded with status ${status}: ${text}`,
      location: response.headers.get('location'),
      retryAfterMs: parseRetryAfter(response.headers, clock),
    };
  } catch (error) {
    signal.throwIfAborted();
    if (error instanceof TransferError) throw error;
    const cause: unknown = end.signal.reason ?? fieldsOf(error)['cause'] ?? error;
    const reason = briefReasonOf(cause);
    if (/^UNABLE_TO_|SELF_SIGNED_CERT|^CERT_SIGNATURE/.test(String(fieldsOf(cause)['code']))) {
      const advice = "set NODE_EXTRA_CA_CERTS to the PEM file of the source's CA";
      throw new TransferError('SOURCE_UNREACHABLE', `${reason}; ${advice}`);
    }
    return { status: 0, body: Buffer.alloc(0), reason };
  } finally {
    timer.cancel();
    signal.removeEventListener('abort', onAbort);
  }
}

/** `fetch` speaks HTTP/2 too, but takes no agent. */
async function send(
  { url, headers }: ConnectRequest,
  body: Uint8Array,
  { proxy, signal }: Pick<Options, 'proxy' | 'signal'>,
): Promise<Head> {
  const options = { method: 'POST', headers: { ...headers, 'user-agent': 'kvorum' }, signal };
  if (proxy === undefined)
    return await fetch(url, { ...options, body, redirect: 'manual', ...abortable });
  const response = await proxy.send(url, options, body);
  const fields = Object.entries(response.headers).map(([name, value]): [string, string] => [
    name,
    String(value),
  ]);
  return { status: response.statusCode ?? 0, headers: new Headers(fields), body: response };
}

/** The header has seconds, or a time on the server's clock. */
function parseRetryAfter(headers: Headers, clock: Clock): number {
  const text = headers.get('retry-after') ?? '';
  if (/^\d+(?:\.\d+)?$/.test(text)) return Number(text) * 1000;
  const nowMs = Date.parse(headers.get('date') ?? '') || clock.wall();
  return Math.max(0, Date.parse(text) - nowMs) || 0;
}
