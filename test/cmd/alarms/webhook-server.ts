/** A webhook on loopback, which keeps what it receives. */
import { once } from 'node:events';
import { createServer, type IncomingHttpHeaders, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';

type Received = { method: string; url: string; headers: IncomingHttpHeaders; body: string };

export class WebhookServer {
  /** With another status than 200, it keeps nothing. */
  status = 200;
  readonly received: Received[] = [];
  readonly #server: Server = createServer((request, response) => {
    const { method = '', url = '', headers } = request;
    void text(request).then((body) => {
      if (this.status === 200) this.received.push({ method, url, headers, body });
      return response.writeHead(this.status, { location: '/moved', connection: 'close' }).end();
    });
  });

  static async start(): Promise<WebhookServer> {
    const webhook = new WebhookServer();
    await once(webhook.#server.listen(0, '127.0.0.1'), 'listening');
    return webhook;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /** Returns the bodies since the last call. */
  take(method = 'POST'): readonly string[] {
    const all = this.received.splice(0);
    this.received.push(...all.filter((each) => each.method !== method));
    return all.filter((each) => each.method === method).map(({ body }) => body);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#server[Symbol.asyncDispose]();
  }
}
