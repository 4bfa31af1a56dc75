/**
 * Preloaded into the nodes of `kvorum up`. It acts only when a socket connects or a message arrives, so traffic without a
 * route runs at full speed. A change closes the connections that it affects, and the node dials them again.
 */
import { readSync } from 'node:fs';
import type { Socket } from 'node:net';
import { redirectConnections } from './redirects.ts';
import { pauseMessage, routesVariable, wakeDescriptor } from './routes.ts';
import type { Routes } from './routes.ts';

// oxlint-disable-next-line node/no-process-env, typescript/no-unsafe-type-assertion -- set by the supervisor
let routes = JSON.parse(process.env[routesVariable] ?? '{}') as Routes;
/** The open outgoing sockets, and the port that each asked for. */
const dialed = new Map<Socket, number>();

redirectConnections((port, socket) => {
  dialed.set(socket, port);
  socket.once('close', () => dialed.delete(socket));
  return routes[port];
});

process.on('message', (message: Routes | typeof pauseMessage) => {
  if (message === pauseMessage) readSync(wakeDescriptor, Buffer.alloc(1));
  else reroute(message);
});
// The channel must not keep the process alive.
process.channel?.unref();

function reroute(changed: Routes): void {
  const before = routes;
  routes = changed;
  for (const [socket, port] of dialed) {
    if (before[port] !== changed[port]) socket.destroy();
  }
}
