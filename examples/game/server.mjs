/** The backend. It serves the page, signs each player's token, takes guesses and runs the job. */
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { openKv, OutcomeUnknownError } from 'kvorum';
import { signToken } from 'kvorum/token';
import { nameOf, signIn, signOut } from './accounts.mjs';
import { announceWin, guess, rightsOf, setUp } from './game.mjs';

const { env } = process;
for (const name of ['KV_ENDPOINTS', 'KV_URLS', 'KV_TOKEN', 'KV_SIGNING_KEY'])
  if (!env[name]) throw new Error(`${name} is not set: see the game's README.md`);
const database = env.KV_DATABASE ?? 'game';
const expireIn = Number(env.GAME_TOKEN_SECONDS ?? 300) * 1000;
const host = env.GAME_HOST ?? '127.0.0.1';
const port = Number(env.GAME_PORT ?? 4700);

const kv = await openKv({
  endpoints: env.KV_ENDPOINTS,
  database,
  token: env.KV_TOKEN,
});
await setUp(kv);

const files = {
  'GET /': ['./index.html', 'text/html'],
  'GET /style.css': ['./style.css', 'text/css'],
  'GET /page.mjs': ['./page.mjs', 'text/javascript'],
  'GET /kvorum-web.js': ['kvorum/web', 'text/javascript'],
};

const api = {
  async 'POST /api/sign-in'({ body: { name, password }, setSession }) {
    if (typeof name !== 'string' || !/^[^\s\p{C}]{1,20}$/u.test(name))
      throw new Refusal(400, 'A name has 1 to 20 characters, and no spaces.');
    if (typeof password !== 'string' || password.length < 8)
      throw new Refusal(400, 'A password has at least 8 characters.');
    const session = await signIn(kv, name.normalize(), password);
    if (session === null) throw new Refusal(403, 'This name is taken, and has another password.');
    setSession(session);
  },
  async 'POST /api/sign-out'({ session, body: { player }, setSession }) {
    await requirePlayer(session, player);
    await signOut(kv, session);
    setSession('');
  },
  async 'POST /api/me'({ session }) {
    return { name: await nameOf(kv, session), endpoints: env.KV_URLS };
  },
  async 'POST /api/token'({ session, body: { player } }) {
    await requirePlayer(session, player);
    const claims = { database, subject: player, expireIn, ...rightsOf(player) };
    return { token: await signToken(env.KV_SIGNING_KEY, claims) };
  },
  async 'POST /api/guess'({ session, body: { player, number } }) {
    if (!Number.isInteger(number)) throw new Refusal(400, 'Guess a whole number.');
    await requirePlayer(session, player);
    return await guess(kv, player, number);
  },
};

/** An error whose message the player may see. */
class Refusal extends Error {
  constructor(status, message) {
    super(message);
    this.status = status;
  }
}

/** `player` is the name that the page shows. All tabs share one cookie, so the session may be another player's by now. */
async function requirePlayer(session, player) {
  const name = await nameOf(kv, session);
  if (name === null || name !== player) throw new Refusal(401, 'Sign in first.');
}

/** Only after `OutcomeUnknownError` may the failed call have written anything. */
function explain(error) {
  if (error instanceof OutcomeUnknownError)
    return new Refusal(504, 'The database did not respond. The request may have taken effect.');
  if (kv.connection.state === 'offline') return new Refusal(503, 'The database is not available.');
  return new Refusal(500, 'The server could not finish the request.');
}

async function respond(request, response) {
  const { method, url, headers } = request;
  const route = `${method} ${url.split('?')[0]}`;
  if (route in files) {
    const [file, type] = files[route];
    const content = await readFile(new URL(import.meta.resolve(file)));
    response.writeHead(200, { 'content-type': type }).end(content);
    return;
  }
  if (!(route in api)) throw new Refusal(404, 'Not found.');

  // A page of another origin cannot send this content type, so it cannot act with the player's cookie.
  const isSmallJson =
    headers['content-type'] === 'application/json' && headers['content-length'] <= 1000;
  const body = isSmallJson && (await json(request).catch(() => null));
  if (!body) throw new Refusal(400, 'Send JSON of at most 1,000 bytes.');

  const session = /(?:^|; )game=(\w+)/.exec(headers.cookie ?? '')?.[1] ?? '';
  const secure = headers.origin?.startsWith('https:') ? '; Secure' : '';
  const setSession = (value) =>
    response.setHeader('set-cookie', `game=${value}; HttpOnly; SameSite=Strict${secure}`);
  sendJson(response, 200, await api[route]({ body, session, setSession }));
}

function sendJson(response, status, body = {}) {
  response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
}

const server = createServer((request, response) => {
  respond(request, response).catch((error) => {
    if (!(error instanceof Refusal)) console.error(error);
    const { status, message } = error instanceof Refusal ? error : explain(error);
    sendJson(response, status, { error: message });
  });
});
await once(server.listen(port, host), 'listening');
console.log(`Play at http://${host}:${port}`);

await kv.listenQueue(announceWin, { topic: 'wins' });
