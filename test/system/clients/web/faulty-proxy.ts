import { once } from 'node:events';
import { createServer, request as forward } from 'node:http';
import type { AddressInfo } from 'node:net';

/** Every fault but `notFound` comes after the node has executed the call. */
export const faults = [
  'notFound',
  'badGateway',
  'loginPage',
  'redirect',
  'reset',
  'truncated',
  'hung',
] as const;

export type FaultyProxy = { readonly url: string; readonly paths: string[]; close(): void };

/** Serves the node at `target()` beneath each fault's name, and unharmed beneath `/kv`. */
export async function startFaultyProxy(target: () => string): Promise<FaultyProxy> {
  const paths: string[] = [];
  const server = createServer((request, response) => {
    const { url = '', method, headers } = request;
    const [, fault, ...rest] = url.split('/');
    const page = (status: number) =>
      response
        .writeHead(status, {
          'content-type': 'text/html',
          'access-control-allow-origin': '*',
          'access-control-allow-headers': 'authorization, *',
          location: '/',
        })
        .end('<h1>A page</h1>');
    if (method !== 'POST') return void page(200);
    if (fault === 'notFound') return void page(404);
    const upstream = forward(
      `${target()}/${rest.join('/')}`,
      { method, headers, agent: false },
      (result) => {
        paths.push(url);
        if (fault === 'badGateway') page(502);
        if (fault === 'loginPage') page(200);
        if (fault === 'redirect') page(302);
        if (fault === 'reset') response.destroy();
        if (fault === 'kv') result.pipe(response.writeHead(result.statusCode ?? 0, result.headers));
        if (fault !== 'truncated') return;
        delete result.headers['content-length'];
        result.once('data', (bytes: Buffer) =>
          response.writeHead(200, result.headers).end(bytes.subarray(0, 7)),
        );
      },
    );
    request.pipe(upstream).on('error', () => response.destroy());
    return void response.on('close', () => upstream.destroy());
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { url, paths, close: () => server.close().closeAllConnections() };
}
