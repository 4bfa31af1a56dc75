/** Closed-loop load over HTTP/1.1. */
import { connect } from 'node:net';
import { connect as connectTls, type SecureContext } from 'node:tls';

/** Sends one request after another on a raw socket, because `fetch` would cost more CPU than the servers. */
export async function drive(
  address: string,
  next: () => string | undefined,
  secureContext?: SecureContext,
): Promise<void> {
  const to = { host: '127.0.0.1', port: Number(address.split(':').at(-1)) };
  const socket = secureContext === undefined ? connect(to) : connectTls({ ...to, secureContext });
  socket.setNoDelay();
  await new Promise<void>((resolve, reject) => {
    let text = '';
    const send = (): void => {
      text = '';
      const request = next();
      if (request === undefined) resolve();
      else socket.write(request);
    };
    socket.on('connect', send).on('error', reject);
    socket.on('close', () => reject(new Error(`${address} closed the connection`)));
    socket.on('data', (bytes: Buffer) => {
      text += bytes.toString('latin1');
      const [head, length] = /^.*?Content-Length: (\d+).*?\r\n\r\n/s.exec(text) ?? [];
      const isWhole =
        head === undefined
          ? text.endsWith('\r\n0\r\n\r\n')
          : text.length >= head.length + Number(length);
      if (isWhole && text.startsWith('HTTP/1.1 200')) send();
      else if (isWhole) reject(new Error(`${address} responded: ${text}`));
    });
  }).finally(() => socket.destroy());
}
