/** Turns an HTTP request into the request of a method. Throws `InvalidRequestError`. */
import { owned } from '../../base/byte-arrays.ts';
import { InvalidRequestError, kvMethods } from '../../api/index.ts';
import { requireValid } from '../../api/wire/index.ts';
import { bearerOf } from '../../service/index.ts';
import type { BufferedResponse, HttpHead, HttpRequest } from '../http/http-port.ts';
import { jsonRoot, type JsonPath } from '../kvconnect/paths.ts';
import { textOf } from './body.ts';
import { Failure } from './failure.ts';
import { readParameters } from './inputs.ts';
import type { Steps } from './slicer.ts';
import { takesIdempotencyKey, type CommonQuery, type Route } from './route.ts';
import { routes } from './routes/table.ts';

const routesByPath = Map.groupBy<string, Route>(Object.values(routes), ({ path }) => path);
const noRoute = new Failure(
  404,
  'INVALID_REQUEST',
  `There is no such route. ${jsonRoot}/ has openapi.json, ${[...routesByPath.keys()].join(', ')}.`,
).toResponse();

export function findRoute({ method }: HttpHead, { name }: JsonPath): Route | BufferedResponse {
  const candidates = routesByPath.get(name);
  if (candidates === undefined) return noRoute;
  const wanted = method === 'HEAD' ? 'GET' : method;
  return (
    candidates.find(({ verb }) => verb === wanted) ?? wrongVerb(candidates.map(({ verb }) => verb))
  );
}

export function wrongVerb(verbs: readonly string[]): BufferedResponse {
  const allowed = verbs.join(', ').replace('GET', 'GET, HEAD');
  const message = `This route allows only ${allowed}. With curl, choose the method by -X.`;
  return new Failure(405, 'INVALID_REQUEST', message).toResponse([['allow', allowed]]);
}

/** Never throws. `readQuery` refuses `access_token` where it is not allowed. */
export function tokenOf({ header, query }: HttpHead): string | undefined {
  const authorization = header('authorization');
  if (authorization !== undefined) return bearerOf(authorization);
  // A token may have a plus, but no space.
  return new URLSearchParams(query).get('access_token')?.replaceAll(' ', '+');
}

export function readQuery(route: Route, { query, header }: HttpHead, path: JsonPath): CommonQuery {
  const given = new Map<string, string[]>();
  const add = (name: string, text: string): void => {
    if (given.get(name)?.push(text) === undefined) given.set(name, [text]);
  };
  const rest = escapeBytes(path.rest);
  if (rest !== '') {
    requireValid(route.rest !== undefined, () => `Nothing may follow /${route.path} in this path.`);
    requireValid(
      route.rest !== 'key' || !rest.endsWith('/'),
      'The key ends with a slash. To list a prefix, use /list. A URL ends at #, so write users/#42 as ?key=users/%2342.',
    );
    // A key's own escapes are those of a URL, and decoding them here would turn a%2Fb into two parts.
    const isKeyPath = (route.rest === 'key' || route.rest === 'prefix') && !rest.startsWith('[');
    add(route.rest, isKeyPath ? rest : unescape(rest));
  }
  for (const pair of query === undefined
    ? []
    : escapeBytes(query).replaceAll('+', ' ').split('&')) {
    const [name = ''] = pair.split('=', 1);
    if (pair !== '') add(unescape(name), unescape(pair.slice(name.length + 1)));
  }
  for (const database of [path.database, header('kvorum-database')]) {
    if (database !== undefined && given.get('database')?.[0] !== database)
      add('database', database);
  }
  return readParameters(route.query, given);
}

/** Returns the path of the method to call, and its request. What the route would ignore is refused. */
export function* readMessage(
  route: Route,
  query: CommonQuery,
  request: HttpRequest,
): Steps<{ path: string; bytes: Uint8Array }> {
  const { header } = request;
  const { method } = route;
  requireValid(
    route.isConditional ??
      (route.verb === 'GET' || (header('if-match') ?? header('if-none-match')) === undefined),
    'Only /keys takes If-Match and If-None-Match. Use the checks of /atomic.',
  );
  const text = textOf(request.body);
  let body: unknown;
  if (route.body === undefined) {
    requireValid(
      ['', '{}'].includes(text.trim()),
      'This route takes no body. Put its parameters in the query.',
    );
  } else if (text === '')
    requireValid(route.body.isOptional === true, 'The request needs a body of JSON.');
  else body = yield* route.body.fromJson(text, 'body');
  const message = route.request(query, body, request);
  const key = header('idempotency-key');
  if (key === undefined || method.retry !== 'write') {
    const bytes = method.request.encode(message).finish();
    return { path: method.path, bytes: route.waitMsMax ? owned(bytes) : bytes };
  }
  requireValid(takesIdempotencyKey(route), 'This route does not take an Idempotency-Key.');
  const idempotencyKey = Buffer.from(key.replace(/^"(.*)"$/, '$1'), 'latin1');
  return {
    path: kvMethods.AtomicOnce.path,
    bytes: method.request.encode({ idempotencyKey, ...message }).finish(),
  };
}

/** curl sends letters outside ASCII as they were typed, and a head is read as Latin-1. */
function escapeBytes(text: string): string {
  return text.replaceAll(/[\u0080-\u00ff]/g, (byte) => `%${byte.charCodeAt(0).toString(16)}`);
}

function unescape(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    throw new InvalidRequestError(
      `"${text}" in the URL is not percent-encoded UTF-8; write %25 for a literal %.`,
    );
  }
}
