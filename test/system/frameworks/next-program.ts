/** The files of a Next.js program: those of the guide, and a page for each way to render and cache. */
import { guideFiles } from './web-program.ts';

const clients = `import { openKv } from 'kvorum/web';
export const open = (options) =>
  openKv({ endpoints: process.env.KV_URL, token: process.env.KV_TOKEN, timeoutMs: 60000, ...options });`;

const imports = (client: string) =>
  `import { headers } from 'next/headers'; import { redirect } from 'next/navigation'; import ${client === 'getKv()' ? "{ getKv } from '../../lib/main-kv'" : "{ open } from '../../lib/clients'"};`;

/** Shows `result` between brackets. */
const page = (
  client: string,
  config = '',
  result = "(await kv.get(['price'])).value",
) => `${imports(client)}
${config && `export const ${config};`}
export default async function Page() {
  const kv = await ${client};
  return <p>{'[[' + ${result} + ']]'}</p>;
}`;

const route = (client: string, config: string) => `${imports(client)}
export const ${config};
export async function GET() {
  const kv = await ${client};
  return new Response('[[' + (await kv.get(['price'])).value + ']]');
}`;

/** After `headers()`, the route is dynamic, and its `fetch` is still cached. */
const perRequest = (options = '') => `(await headers(), open(${options}))`;
const dynamic = "dynamic = 'force-dynamic'";
const forceCache = "fetchCache = 'force-cache'";
const noStore = "open({ cache: 'no-store' })";

export const freshRoutes = {
  'default-cache/page': page(perRequest(), "fetchCache = 'default-cache'"),
  'force-cache/page': page(perRequest(), forceCache),
  'only-cache/page': page(perRequest(), "fetchCache = 'only-cache'"),
  'no-store/page': page(noStore),
  'main/page': page('getKv()', dynamic),
  'handler/route': route(perRequest(), forceCache),
  'edge/route': route(perRequest(), "runtime = 'edge'"),
  'main-handler/route': route('getKv()', dynamic),
};

const otherRoutes = {
  layout: 'export default ({ children }) => <html><body>{children}</body></html>;',
  'static/page': page('open()', "dynamic = 'error'"),
  'main-static/page': page('getKv()'),
  'regenerated/page': page('open()', 'revalidate = 1'),
  'twice/page': page(
    perRequest(),
    forceCache,
    "[(await kv.get(['n'])).value, (await kv.increment(['n'])).value, (await kv.get(['n'])).value]",
  ),
  'no-store-write/page': page(noStore, '', "(await kv.increment(['renders'])).value"),
  'signed-out/page': page("open({ token: () => redirect('/static') })", dynamic),
  'visible/page': page(
    perRequest('{ fetch: (url, { next, ...init }) => fetch(url, init) }'),
    forceCache,
  ),
  // The two keys differ only in a byte that is not UTF-8.
  'cached/page': page(
    perRequest("{ cache: 'force-cache' }"),
    '',
    "[(await kv.get([1])).value, (await kv.get([1.5])).value, (await kv.increment(['uncached'])).value]",
  ),
};

const middleware = `import { middleware as ofGuide } from './guide-middleware'; import { handle } from './handler'; import { kv } from './lib/kv';
export const config = { matcher: ['/likes', '/middleware/:path*'] };
export function middleware(request) {
  if (EdgeRuntime !== 'edge-runtime') throw new Error('not in the sandbox');
  return request.method === 'POST' ? handle(kv, request) : ofGuide(request);
}`;

export function nextProgram(version: string): Record<string, string> {
  const files = guideFiles();
  const config = version.startsWith('14.')
    ? '{ experimental: { serverComponentsExternalPackages: ofGuide.serverExternalPackages } }'
    : // By default the build asks a registry whether Next.js needs an upgrade.
      '{ ...ofGuide, experimental: { agentUpgrade: false } }';
  const routes = Object.entries({ ...freshRoutes, ...otherRoutes });
  return {
    ...files,
    ...Object.fromEntries(routes.map(([name, code]) => [`app/${name}.js`, code])),
    'lib/clients.js': clients,
    'guide-middleware.js': files['middleware.js'] ?? '',
    'middleware.js': middleware,
    'guide-config.js': files['next.config.js'] ?? '',
    'next.config.js': `import ofGuide from './guide-config.js'; export default ${config};`,
  };
}
