/** Requests to the console's server. Paths are relative to `/api`, and their JSON types are in its `types.ts` files. */
import type { ApiFailure, InputPlace } from '../../server/types.ts';
import { sentence } from '../components/format.ts';
import { sessionKey, setSessionKey } from './session-key.ts';

export class ApiError extends Error {
  override readonly name = 'ApiError';
  /** The HTTP status; 0 if there was no response, and 200 for a failure within a stream. */
  readonly status: number;
  readonly code: string;
  readonly at: InputPlace | undefined;

  constructor(status: number, { code, message, at }: ApiFailure['error']) {
    super(sentence(message));
    this.status = status;
    this.code = code;
    this.at = at;
  }
}

type Query = Readonly<Record<string, string | number | boolean | null | undefined>>;

/** `withQuery('/data', { db, limit: 50 })`. Leaves out what is null or undefined. */
export function withQuery(path: string, query: Query): string {
  const search = new URLSearchParams();
  for (const [name, value] of Object.entries(query)) {
    if (value !== undefined && value !== null) search.set(name, String(value));
  }
  return search.size === 0 ? path : `${path}?${search.toString()}`;
}

/** The address of a GET for a link, which cannot send the session's header. */
export function downloadUrl(path: string, query: Query): string {
  return withQuery(`/api${path}`, { ...query, session: sessionKey() });
}

type RequestOptions = { method?: string; body?: unknown; signal?: AbortSignal | undefined };

/** Throws an `ApiError` unless the status is 2xx. */
export async function request(path: string, options: RequestOptions): Promise<Response> {
  const { method = 'GET', body, signal = null } = options;
  const key = sessionKey();
  const response = await fetch(`/api${path}`, {
    method,
    headers: { 'Content-Type': 'application/json', 'Kvorum-Console-Key': key ?? '' },
    body: method === 'GET' ? null : JSON.stringify(body ?? {}),
    signal,
  }).catch((error: unknown) => {
    throw signal?.aborted === true ? error : noResponse(method);
  });
  if (response.ok) return response;
  // A login since this request began is still good.
  if (response.status === 401 && key === sessionKey()) setSessionKey(null);
  const failure = (await response.json().catch(() => null)) as Partial<ApiFailure> | null;
  // Any other body is that of a proxy, which got no response either.
  throw failure?.error ? new ApiError(response.status, failure.error) : noResponse(method);
}

function noResponse(method: string): ApiError {
  const problem = 'the console does not respond';
  return new ApiError(
    0,
    method === 'GET'
      ? { code: 'CONSOLE_STOPPED', message: problem }
      : { code: 'OUTCOME_UNKNOWN', message: `${problem}; the change may have been made` },
  );
}

async function json<Result>(path: string, options: RequestOptions): Promise<Result> {
  const response = await request(path, options);
  return (await response.json().catch(() => {
    throw noResponse(options.method ?? 'GET');
  })) as Result;
}

export const api = {
  get: async <Result>(path: string, signal?: AbortSignal): Promise<Result> =>
    await json(path, { signal }),
  post: async <Result>(path: string, body?: unknown): Promise<Result> =>
    await json(path, { method: 'POST', body }),
  put: async <Result>(path: string, body?: unknown): Promise<Result> =>
    await json(path, { method: 'PUT', body }),
  delete: async <Result>(path: string, body?: unknown): Promise<Result> =>
    await json(path, { method: 'DELETE', body }),
};
