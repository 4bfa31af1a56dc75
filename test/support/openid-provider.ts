/** A real OpenID provider on loopback, with a sign-in by the authorization code flow. */
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { Provider } from 'oidc-provider';
import { freePorts } from './free-ports.ts';

const app = { client_id: 'app', redirect_uri: 'http://127.0.0.1/callback' };
const verifier = 'a'.repeat(43);

export async function openIdProvider() {
  const [port] = await freePorts(1);
  const issuer = `http://127.0.0.1:${port}`;
  let server;
  const stop = async () => {
    if (!server?.listening) return;
    server.close().closeAllConnections();
    await once(server, 'close');
  };

  /** Signs with the first of the keys, and publishes all. */
  async function start(...keys) {
    await stop();
    const provider = new Provider(issuer, {
      clients: [
        {
          client_id: app.client_id,
          redirect_uris: [app.redirect_uri],
          token_endpoint_auth_method: 'none',
        },
      ],
      jwks: { keys: keys.map(({ privateKey }) => JSON.parse(privateKey)) },
      cookies: { keys: ['a secret for cookies'] },
      features: {
        resourceIndicators: {
          getResourceServerInfo: (_, audience) => ({
            scope: 'kv',
            audience,
            accessTokenFormat: 'jwt',
          }),
        },
      },
    });
    server = createServer(provider.callback());
    await once(server.listen(port, '127.0.0.1'), 'listening');
  }

  /** Fills in the provider's forms as a browser would, and returns an access token for `resource`. */
  async function signIn(login, resource) {
    const cookies = new Map();
    const visit = async (path, form?) => {
      const response = await fetch(new URL(path, issuer), {
        ...(form && { method: 'POST', body: new URLSearchParams(form) }),
        headers: { cookie: [...cookies.values()].join('; '), connection: 'close' },
        redirect: 'manual',
      });
      for (const cookie of response.headers.getSetCookie())
        cookies.set(cookie.split('=')[0], cookie.split(';')[0]);
      return response.headers.get('location') ?? (await response.json());
    };
    const code_challenge = createHash('sha256').update(verifier).digest('base64url');
    const query = {
      ...app,
      resource,
      response_type: 'code',
      scope: 'openid kv',
      code_challenge,
      code_challenge_method: 'S256',
    };
    let next = await visit(`/auth?${new URLSearchParams(query).toString()}`);
    for (const form of [{ prompt: 'login', login, password: 'any' }, { prompt: 'consent' }])
      next = await visit(await visit(next, form));
    const code = new URL(next).searchParams.get('code');
    return (
      await visit('/token', {
        ...app,
        resource,
        code,
        grant_type: 'authorization_code',
        code_verifier: verifier,
      })
    ).access_token;
  }

  return { issuer, start, stop, signIn };
}
