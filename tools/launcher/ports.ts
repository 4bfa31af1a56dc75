/** Probes of TCP ports on loopback. */
import { createServer } from 'node:net';
import type { Server } from 'node:net';

const host = '127.0.0.1';

/** Binds `port`, or returns undefined if that fails. The server drops every connection. */
export async function tryListen(port: number): Promise<Server | undefined> {
  return await new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy());
    server.once('error', () => resolve(undefined));
    server.listen({ port, host, exclusive: true }, () => resolve(server));
  });
}

/** Returns those of `ports` that cannot be bound now. */
export async function findUsedPorts(ports: readonly number[]): Promise<readonly number[]> {
  const used: number[] = [];
  for (const port of ports) {
    const server = await tryListen(port);
    if (server === undefined) used.push(port);
    else await new Promise((resolve) => server.close(resolve));
  }
  return used;
}
