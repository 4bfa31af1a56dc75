/** The console as a function from request to response: guards first, then the areas, then the pages. */
import { Hono } from 'hono';
import type { Backend } from './backend.ts';
import { backupRoutes } from './backups/routes.ts';
import { catalogRoutes } from './catalog/routes.ts';
import { clusterRoutes } from './cluster/routes.ts';
import { connectRoutes } from './connect/routes.ts';
import { dataRoutes } from './data/routes.ts';
import { ApiError, describeFailure } from './errors.ts';
import { allowHosts, isWrite, sameOriginOnly, secureResponses } from './guards.ts';
import { historyRoutes } from './history/routes.ts';
import { indexRoutes } from './indexes/routes.ts';
import { issuerRoutes } from './issuers/routes.ts';
import { pageRoutes } from './pages.ts';
import { queueRoutes } from './queues/routes.ts';
import { scheduleRoutes } from './queues/schedule-routes.ts';
import { requireSession, sessionRoutes } from './session/routes.ts';
import { Sessions } from './session/sessions.ts';
import { signingKeyRoutes } from './signing-keys/routes.ts';

export type AppOptions = {
  readonly secret: string;
  /** The names by which browsers reach the console, besides localhost and IP addresses. */
  readonly allowedHosts: readonly string[];
  /** The directory of the built UI. */
  readonly publicDirectory: string;
  readonly version: string;
};

/** `close` ends the sessions, their streams and the polling. The backend stays open. */
export function createApp(
  backend: Backend,
  options: AppOptions,
): { readonly app: Hono; readonly close: () => void } {
  const sessions = new Sessions(backend.clock);
  const closing = new AbortController();
  const api = new Hono()
    .use(sameOriginOnly)
    .route('/session', sessionRoutes(backend, { ...options, sessions }))
    .use(requireSession(sessions))
    .route('/cluster', clusterRoutes(backend, closing.signal))
    .route('/connect', connectRoutes(backend))
    .route('/data', dataRoutes(backend))
    .route('/history', historyRoutes(backend, closing.signal))
    .route('/indexes', indexRoutes(backend))
    .route('/queues', queueRoutes(backend))
    .route('/schedules', scheduleRoutes(backend))
    .route('/catalog', catalogRoutes(backend))
    .route('/signing-keys', signingKeyRoutes(backend))
    .route('/issuers', issuerRoutes(backend))
    .route('/backups', backupRoutes(backend, closing.signal))
    .all('*', noSuchRoute);
  const app = new Hono()
    .use(secureResponses, allowHosts(options.allowedHosts))
    .route('/api', api)
    .route('/', pageRoutes(options.publicDirectory))
    .all('*', noSuchRoute)
    .onError((error, c) => {
      const { status, body } = describeFailure(error, { isWrite: isWrite(c) });
      return c.json(body, status);
    });
  const close = (): void => {
    sessions.close();
    closing.abort();
  };
  return { app, close };
}

function noSuchRoute(): never {
  throw new ApiError(404, 'NOT_FOUND', 'there is no such route');
}
