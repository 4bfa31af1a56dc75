/** A real OpenID provider on loopback, with a sign-in by the authorization code flow. */
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import * as http from 'node:http';
import * as https from 'node:https';
import { json } from 'node:stream/consumers';
import { Provider } from 'oidc-provider';
import { freePorts } from './free-ports.ts';

const app = { client_id: 'app', redirect_uri: 'http://127.0.0.1/callback' };
const verifier = 'a'.repeat(43);

/** With `tls`, a self-signed certificate and its key, the provider serves HTTPS. */
export async function openIdProvider(tls?: { readonly cert: Buffer; readonly key: Buffer }) {
  const [port] = await freePorts(1);
  const issuer = `${tls ? 'https' : 'http'}://127.0.0.1:${port}`;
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
    server = (tls ? https.createServer(tls) : http.createServer()).on(
      'request',
      provider.callback(),
    );
    await once(server.listen(port, '127.0.0.1'), 'listening');
  }

  /** Fills in the provider's forms as a browser would, and returns an access token for `resource`. */
  async function signIn(login, resource) {
    const cookies = new Map();
    const visit = async (path, form?) => {
      // `fetch` would need the certificate among the CAs of the whole process.
      const request = (tls ? https : http).request(new URL(path, issuer), {
        method: form ? 'POST' : 'GET',
        headers: {
          cookie: [...cookies.values()].join('; '),
          'content-type': 'application/x-www-form-urlencoded',
        },
        agent: false,
        ca: tls?.cert,
      });
      const [response] = await once(request.end(new URLSearchParams(form).toString()), 'response');
      for (const cookie of response.headers['set-cookie'] ?? [])
        cookies.set(cookie.split('=')[0], cookie.split(';')[0]);
      if (response.headers.location === undefined) return await json(response);
      return response.resume().headers.location;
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
