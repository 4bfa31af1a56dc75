/** A signed-in client of a console that listens on a port. */
import type { LoginResponse } from '../../../../tools/console/server/session/types.ts';

export type Call = <Body>(path: string, body?: unknown, method?: string) => Promise<Body>;

/** Follows the printed link, and returns the headers of the session's requests. */
export async function openSession(loginUrl: string): Promise<Record<string, string>> {
  const { origin, hash } = new URL(loginUrl);
  const json = { 'content-type': 'application/json' };
  const secret = new URLSearchParams(hash.slice(1)).get('secret');
  const login = await fetch(`${origin}/api/session`, {
    method: 'POST',
    headers: json,
    body: JSON.stringify({ secret }),
  });
  if (!login.ok) throw new Error(await login.text());
  const { key } = (await login.json()) as LoginResponse;
  const cookie = login.headers.get('set-cookie')?.split(';')[0] ?? '';
  return { ...json, cookie, 'kvorum-console-key': key };
}

/** A call with a body is a POST by default; either resolves to the JSON of the response. */
export async function signIn(loginUrl: string): Promise<Call> {
  const { origin } = new URL(loginUrl);
  const headers = await openSession(loginUrl);
  return async <Body>(path: string, body?: unknown, method = 'POST') => {
    const post = body === undefined ? {} : { method, body: JSON.stringify(body) };
    return (await (await fetch(`${origin}${path}`, { headers, ...post })).json()) as Body;
  };
}
