/**
 * One client's access link: 400 kbit/s each way, and a round trip of a second. Unlike the launcher's `Link`, it has one
 * rate for all connections, which take turns packet by packet.
 */
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import type { AddressInfo, Server, Socket } from 'node:net';

const bytesPerMs = 50;
const delayMs = 500;
const packetBytes = 1400;
const tickMs = 50;
/** A late tick makes up for at most this much time. */
const burstMs = 1000;
/** Per connection and direction. Beyond it the sender is not read. */
const queuedPacketsMax = 48;

type Flow = { readonly from: Socket; readonly to: Socket; readonly packets: (Buffer | 'end')[] };

class Direction {
  /** Those with packets, in the order of their turns. */
  readonly #flows = new Set<Flow>();
  #budget = 0;

  carry(from: Socket, to: Socket): void {
    const flow: Flow = { from, to, packets: [] };
    const queue = (packet: Buffer | 'end'): void => {
      if (flow.packets.push(packet) > queuedPacketsMax) from.pause();
      this.#flows.add(flow);
    };
    from.on('data', (bytes: Buffer) => {
      for (let at = 0; at < bytes.length; at += packetBytes)
        queue(bytes.subarray(at, at + packetBytes));
    });
    from.on('error', () => undefined).on('close', () => queue('end'));
  }

  advance(elapsedMs: number): void {
    this.#budget = Math.min(this.#budget, 0) + Math.min(elapsedMs, burstMs) * bytesPerMs;
    for (const flow of this.#flows) {
      if (this.#budget <= 0) return;
      const { from, to, packets } = flow;
      const packet = packets.shift();
      this.#flows.delete(flow);
      if (packet === undefined || to.destroyed) continue;
      this.#flows.add(flow);
      this.#budget -= packet.length;
      if (packets.length < queuedPacketsMax) from.resume();
      setTimeout(() => (packet === 'end' ? to.destroySoon() : to.write(packet)), delayMs);
    }
  }
}

export class SlowLink implements Disposable {
  readonly #up = new Direction();
  readonly #down = new Direction();
  readonly #servers: Server[] = [];
  readonly #sockets: Socket[] = [];
  #tickedMs = performance.now();
  readonly #timer = setInterval(() => {
    const elapsedMs = performance.now() - this.#tickedMs;
    this.#tickedMs += elapsedMs;
    this.#up.advance(elapsedMs);
    this.#down.advance(elapsedMs);
  }, tickMs);

  /** Returns the port that leads to the local port `target` through this link. */
  async reach(target: number): Promise<number> {
    const server = createServer({ noDelay: true }, (near) => {
      const far = connect({ host: '127.0.0.1', port: target, noDelay: true });
      this.#sockets.push(near, far);
      this.#up.carry(near, far);
      this.#down.carry(far, near);
    });
    this.#servers.push(server);
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return (server.address() as AddressInfo).port;
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
    for (const server of this.#servers) server.close();
    for (const socket of this.#sockets) socket.destroy();
  }
}
