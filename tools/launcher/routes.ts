/** How a supervisor pauses a running node, and changes where its connections go. routes-preload.ts is the node's side. */
import type { NodeLaunch } from './plan.ts';

/** Maps a port that the node dials to the local port that it reaches instead. Other ports are reached directly. */
export type Routes = Readonly<Record<number, number>>;

export const routesVariable = 'KVORUM_UP_ROUTES';

/** After this IPC message, the node blocks until the pipe at `wakeDescriptor` has a byte or closes. */
export const pauseMessage = 'pause';
export const wakeDescriptor = 4;

/** Starts a node with `routes`. To change them later, send it the new ones as an IPC message. */
export function launchWithRoutes(routes: Routes): NodeLaunch {
  return {
    nodeArgs: ['--import', new URL('routes-preload.js', import.meta.url).href],
    environment: { [routesVariable]: JSON.stringify(routes) },
  };
}
