/** An Express server with sessions and limits of 100. Arguments: `main` or `web`, a token, and the endpoints. */
import express from 'express';
import { rateLimit } from 'express-rate-limit';
import session from 'express-session';
import { SessionStore } from '../../../../client/adapters/express-session.ts';
import { RateLimitStore } from '../../../../client/adapters/rate-limit.ts';

declare module 'express-session' {
  interface SessionData {
    user?: string;
  }
}

const [client, token = '', ...endpoints] = process.argv.slice(2);
const { openKv } = await (client === 'main'
  ? import('../../../../client/index.ts')
  : import('../../../../client/web.ts'));
const kv = openKv({ endpoints, token, timeoutMs: 60_000 });
// A window begins with its first request, so no test reaches its end.
const limit = { limit: 100, windowMs: 3_600_000 };

const app = express();
app.use(
  session({
    store: new SessionStore({ kv }),
    secret: 'test',
    resave: false,
    saveUninitialized: false,
  }),
);
app.get('/sign-in/:user', (request, _, next) => {
  request.session.user = request.params.user;
  next();
});
for (const algorithm of ['fixed', 'sliding'] as const) {
  const store = new RateLimitStore({ kv, algorithm });
  app.get(
    `/${algorithm}`,
    rateLimit({ ...limit, store, message: (request: express.Request) => request.session.user }),
  );
  for (const passOnStoreError of [false, true]) {
    const brief = new RateLimitStore({ kv, algorithm, timeoutMs: 200 });
    app.get(
      `/${algorithm}/${passOnStoreError ? 'open' : 'closed'}`,
      rateLimit({ store: brief, passOnStoreError }),
    );
  }
}
app.use((request, response) => response.send(request.session.user ?? 'nobody'));
const server = app.listen(0, '127.0.0.1', () => {
  process.stdout.write(`listening at http://127.0.0.1:${Object(server.address()).port}\n`);
});
