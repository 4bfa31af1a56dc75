import type { Route } from '../route.ts';
import { checkRoutes } from './checks.ts';
import { indexRoutes } from './indexes.ts';
import { queueRoutes } from './queues.ts';
import { readRoutes } from './reads.ts';
import { scheduleRoutes } from './schedules.ts';
import { issuerRoutes } from './issuers.ts';
import { signingKeyRoutes } from './signing-keys.ts';
import { streamRoutes } from './streams.ts';
import { writeRoutes } from './writes.ts';

/** Every route of the JSON API, by the id of its operation. */
export const routes: Readonly<Record<string, Route>> = {
  ...readRoutes,
  ...writeRoutes,
  ...checkRoutes,
  ...streamRoutes,
  ...queueRoutes,
  ...scheduleRoutes,
  ...indexRoutes,
  ...signingKeyRoutes,
  ...issuerRoutes,
};
