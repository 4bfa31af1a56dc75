/** `GET /metrics`. A POST to the same path opens the database named `metrics`, so it passes through. */
import { bearerOf } from '../../service/index.ts';
import { lineResponse } from './http-port.ts';
import type { BufferedResponse, HttpHead, HttpRoutes } from './http-port.ts';

export type MetricsRouteDeps = {
  /** `denied`: the token is valid, but for something else. */
  readonly authorize: (token: string) => 'granted' | 'denied' | 'unknown';
  readonly scrape: () => Promise<{ readonly contentType: string; readonly text: string }>;
};

const needed = "the token in this node's metrics-token-file, or an admin token";
const rejections = {
  missing: lineResponse(401, `Send the header "Authorization: Bearer TOKEN" with ${needed}.`),
  unknown: lineResponse(401, `This node does not know the token. Metrics need ${needed}.`),
  denied: lineResponse(403, `The token only opens one database. Metrics need ${needed}.`),
};

export function withMetrics(routes: HttpRoutes, deps: MetricsRouteDeps): HttpRoutes {
  const { admit, handler } = routes;
  const scrape = async (): Promise<BufferedResponse> => {
    const { contentType, text: body } = await deps.scrape();
    return { status: 200, contentType, body: Buffer.from(body) };
  };
  return {
    ...routes,
    admit: (head) => {
      if (!isScrape(head)) return admit(head);
      const token = bearerOf(head.header('authorization') ?? '');
      const decision = token === undefined ? 'missing' : deps.authorize(token);
      return decision === 'granted' ? 'authenticated' : rejections[decision];
    },
    handler: (request) => (isScrape(request) ? scrape() : handler(request)),
  };
}

function isScrape(head: HttpHead): boolean {
  return head.path === '/metrics' && (head.method === 'GET' || head.method === 'HEAD');
}
