// The routes. Hono runs in all three runtimes.
import { Hono } from 'hono';
import { getCookie, setCookie } from 'hono/cookie';
import { streamSSE } from 'hono/streaming';
import { addNote, listNotes, nameOf, noteCount, signIn, watchLatest } from './kv.mjs';

export const address = { hostname: '127.0.0.1', port: Number(Deno.env.get('PORT') ?? 8000) };
export const app = new Hono();

app.post('/sign-in/:name', async (c) => {
  setCookie(c, 'session', await signIn(c.req.param('name')), { httpOnly: true, sameSite: 'Lax' });
  return c.body(null, 204);
});

app.post('/notes', async (c) => {
  const name = await nameOf(getCookie(c, 'session') ?? '');
  if (name === null) return c.text('sign in first\n', 401);
  return c.json(await addNote(name, await c.req.text()), 201);
});

app.get('/notes', async (c) => c.json(await listNotes()));
app.get('/count', async (c) => c.json(await noteCount()));

app.get('/latest', (c) =>
  streamSSE(c, async (events) => {
    const changes = watchLatest().getReader();
    events.onAbort(() => changes.cancel());
    for (let next = await changes.read(); !next.done; next = await changes.read())
      await events.writeSSE({ data: JSON.stringify(next.value[0].value) });
  }),
);
