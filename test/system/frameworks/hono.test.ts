/** Runs the guide's Hono program with the packed `kvorum-web`, in the oldest and the newest workerd that the guide names. */
import { createServer } from 'node:https';
import { join } from 'node:path';
import { build } from 'esbuild';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Kv } from '../../../client/index.ts';
import { root } from '../clients/client-process.ts';
import { freePorts } from '../../support/free-ports.ts';
import { findWorkerd } from '../../support/runtimes.ts';
import { Authority } from '../../support/tls/authority.ts';
import { identity } from '../../support/tls/identities.ts';
import { Project, setUpMsMax } from './project.ts';
import {
  handlerResults,
  socketResults,
  guide,
  guideFiles,
  post,
  startDatabase,
  startServer,
  writeHandler,
  type Closers,
} from './web-program.ts';

const [, oldestRelease, oldestDate = ''] =
  /workerd ([\d.]+), compatibility date ([\d-]+)/.exec(guide) ?? [];

/** Follows the guide's program, and shares its `app` and `kv`. */
const moreRoutes = `import { handle } from './handler.js';
async function write(c, options, url = new URL(c.env.KV_URL)) {
  const own = await openKv(url, { token: c.env.KV_TOKEN, ...options });
  return c.json(await own.set(['a'], 1).catch(({ outcome, message }) => ({ outcome, message })));
}
app.post('/handler/*', (c) => handle(kv, c.req.raw));
app.post('/options', async (c) => write(c, await c.req.json(), c.req.query('url')));
app.post('/save', async (c) => {
  const saves = [1, 2, 3].map((value) => kv.set(['note'], value));
  return c.json((await Promise.all([kv.get(['note']), ...saves]))[0].value);
});
app.post('/abandon', (c) => c.json(Boolean(kv.set(['note'], 3))));
app.post('/global', (c) => write(c, { fetch }));
app.post('/binding', (c) =>
  write(c, { fetch: (url, init) => c.env.KVORUM.fetch(url, init) }, new URL('/', c.req.url)));`;

const config = (
  date: string,
  url: string,
  nodeUrl: string,
) => `using Workerd = import "/workerd/workerd.capnp";
const config :Workerd.Config = (
  services = [
    (name = "main", worker = (compatibilityDate = "${date}",
      modules = [(name = "bundle.js", esModule = embed "bundle.js")],
      bindings = [(name = "KV_URL", fromEnvironment = "KV_URL"), (name = "KV_TOKEN", fromEnvironment = "KV_TOKEN"),
        (name = "KVORUM", service = "node")])),
    (name = "node", external = (address = "${new URL(nodeUrl).host}", http = ())),
    (name = "internet", network = (allow = ["127.0.0.1/32"], tlsOptions = (trustedCertificates = [embed "ca.pem"])))],
  sockets = [(name = "http", address = "${new URL(url).host}", http = (), service = "main")]);`;

const project = new Project();

beforeAll(async () => {
  await project.install('kvorum-web', `workerd@${oldestRelease}`);
  project.write({
    'ca.pem': String(identity.cert),
    'worker.js': `${guideFiles()['worker.js']}${moreRoutes}`,
  });
  await writeHandler(project);
  await build({
    entryPoints: [project.file('worker.js')],
    outfile: project.file('bundle.js'),
    bundle: true,
    format: 'esm',
    nodePaths: [join(root, 'node_modules')],
  });
}, setUpMsMax);
afterAll(() => project.remove());

describe.each([
  { release: 'oldest', date: oldestDate, hasCache: false },
  { release: 'newest', date: oldestDate, hasCache: false },
  { release: 'newest', date: '2026-12-01', hasCache: true },
])('the $release workerd, with the date $date', ({ release, date, hasCache }) => {
  const closers: Closers = [];
  let kv: Kv, url: string;

  beforeAll(async () => {
    const { env, ...database } = await startDatabase(closers);
    kv = database.kv;
    url = `http://127.0.0.1:${(await freePorts(1))[0]}`;
    project.write({ 'config.capnp': config(date, url, env.KV_URL) });
    const command = findWorkerd(release === 'oldest' ? project.path : root);
    await startServer(project, { command, args: ['serve', 'config.capnp'], url, env }, closers);
  });
  afterAll(async () => {
    for (const close of closers.toReversed()) await close();
  });

  test('concurrent requests share the client that an earlier request opened', async () => {
    const numbers = Array.from({ length: 20 }, (_, at) => at + 1);
    const counts = await Promise.all(numbers.map(() => post(`${url}/likes/tea`)));
    expect(new Set(counts)).toEqual(new Set(numbers));
    expect(await (await fetch(`${url}/likes/tea`)).json()).toBe(20);
  });

  test('calls keep their order across requests, and pass those of a request that has ended', async () => {
    await post(`${url}/abandon`);
    const saves = await Promise.all([1, 2, 3].map(() => post(`${url}/save`)));
    expect(saves).toEqual([3, 3, 3]);
  });

  test('each method and value is as with sockets', async () => {
    expect(await handlerResults(`${url}/handler`)).toEqual(await socketResults(kv));
  });

  test.each(['global', 'binding'])('the option fetch takes a %s', async (path) => {
    expect(await post(`${url}/${path}`)).toMatchObject({ ok: true });
  });

  test('the error for an untrusted certificate names a setting that works', async () => {
    const untrusted = await (await Authority.create('other')).issue();
    for (const [certificate, text] of [
      [untrusted, 'trustedCertificates'],
      [identity, 'HTTP status 404'],
    ] as const) {
      const [port] = await freePorts(1);
      const server = createServer(certificate, (_, response) => response.writeHead(404).end());
      server.listen(port, '127.0.0.1');
      closers.push(() => server.close());
      const failure = () =>
        post(`${url}/options?url=https://127.0.0.1:${port}`, {
          timeoutMs: 3000,
        });
      // The last attempt may time out before it fails, and then has no cause to name.
      await expect.poll(failure).toHaveProperty('message', expect.stringContaining(text));
    }
  });

  const write = (cache: string) => post(`${url}/options`, { cache, timeoutMs: setUpMsMax });

  test('a cache mode that the runtime lacks fails at once, and says what to do', async () => {
    const refusal = {
      outcome: 'not-applied',
      message: expect.stringContaining('omit the option cache') as unknown,
    };
    expect(await write('no-store')).toMatchObject(hasCache ? { ok: true } : refusal);
    expect(await write('force-cache')).toMatchObject(refusal);
  });
});
