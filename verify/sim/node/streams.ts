/** The peer dialer and peer server, on the simulated network. */
import { KvorumError } from '../../../base/errors.ts';
import { GrowingTimeouts } from '../../../base/timeouts.ts';
import { PeerRefusedError, PeerUnreachableError } from '../../../api/index.ts';
import type { CallPeer, DialPeer, StreamSink } from '../../../rpc/index.ts';
import type { Host } from '../world/host.ts';
import type { Network } from '../world/network.ts';
import type { StreamSide } from '../world/stream.ts';
import { hostNumberOf } from './addresses.ts';

type Accept = (sink: StreamSink) => {
  readonly onMessage: (bytes: Uint8Array) => Promise<void> | undefined;
  readonly onClose: () => void;
};

export type StreamHandlers = {
  readonly onMessage: (bytes: Uint8Array) => void;
  readonly onEnd: () => void;
};

type Caller = { readonly host: Host; readonly network: Network };

function reaches({ host: { number: from }, network }: Caller, address: string): boolean {
  const to = network.resolve(hostNumberOf(address));
  return (
    network.hostOf(to)?.isAlive === true &&
    !network.isBlocked(from, to) &&
    !network.isBlocked(to, from)
  );
}

/** Dials `n<number>:port`. `accept` returns undefined if nothing listens there. */
export function simulatedDial(
  caller: Caller,
  accept: (to: number, method: string, side: StreamSide) => StreamHandlers | undefined,
): DialPeer {
  const { host, network } = caller;
  return (address, method) => (handlers) => {
    const to = network.resolve(hostNumberOf(address));
    const side = network.stream(
      { from: host.number, to },
      {
        onMessage: handlers.onMessage,
        onEnd: (reason) => handlers.onEnd({ kind: 'lost', reason }),
      },
      (serverSide) => {
        const ends = accept(to, method, serverSide);
        if (ends !== undefined) return ends;
        serverSide.close();
        return { onMessage: () => undefined, onEnd: () => undefined };
      },
    );
    return { write: (bytes, onWritten) => side.write(bytes, onWritten), close: () => side.close() };
  };
}

/** Breaks the stream after `count` writes, which may still arrive. */
export function breakingAfter(count: number, dial: ReturnType<DialPeer>): ReturnType<DialPeer> {
  return (handlers) => {
    const stream = dial(handlers);
    let left = count;
    return {
      write: (bytes, onWritten) => {
        stream.write(bytes, onWritten);
        left -= 1;
        if (left !== 0) return;
        stream.close();
        handlers.onEnd({ kind: 'lost', reason: 'the stream broke' });
      },
      close: () => stream.close(),
    };
  };
}

/**
 * Serves a stream. While one message is being handled, later ones wait, as in a socket buffer. `onBug` gets unexpected
 * errors.
 */
export function acceptStream(
  side: StreamSide,
  accept: Accept,
  onBug: (error: unknown) => void,
): StreamHandlers {
  const waiting: Uint8Array[] = [];
  let isBusy = false;
  const session = accept({
    write: (bytes) => side.write(bytes, () => undefined),
    end: () => side.close(),
  });
  const takeNext = (): void => {
    const bytes = isBusy ? undefined : waiting.shift();
    if (bytes === undefined) return;
    const handled = session.onMessage(bytes);
    if (handled === undefined) {
      takeNext();
      return;
    }
    isBusy = true;
    handled.then(() => {
      isBusy = false;
      takeNext();
    }, onBug);
  };
  return {
    onMessage: (bytes) => {
      waiting.push(bytes);
      takeNext();
    },
    onEnd: () => {
      waiting.length = 0;
      session.onClose();
    },
  };
}

/** The first byte of a response, in place of a gRPC status. */
const ok = 0;
const refused = 1;
const failed = 2;

/** Makes each unary call on a stream of its own. */
export function simulatedCall(dialPeer: DialPeer, caller?: Caller): CallPeer {
  let timeouts: GrowingTimeouts | undefined;
  return async ({ address, method, bytes, timeoutMs, isDeadline }, clock) =>
    await new Promise((resolve, reject) => {
      const unreachable = (reason: string): void => reject(new PeerUnreachableError(reason));
      const stream = dialPeer(
        address,
        method,
        clock,
      )({
        onMessage: (message) => {
          timer.cancel();
          stream.close();
          const content = message.subarray(1);
          if (message[0] === ok) resolve(content);
          else if (message[0] === refused) reject(new PeerRefusedError(textOf(content)));
          else unreachable(textOf(content));
        },
        onEnd: ({ reason }) => {
          timer.cancel();
          unreachable(`${address}: ${reason}`);
        },
      });
      // As in production, the timeout grows once TCP has connected.
      const mayGrow = isDeadline !== true && caller !== undefined && reaches(caller, address);
      const growing = mayGrow ? (timeouts ??= new GrowingTimeouts(clock)) : undefined;
      const waitMs = growing?.get(address + method, timeoutMs) ?? timeoutMs;
      const timer = clock.after(waitMs, () => {
        growing?.grow(address + method, waitMs);
        stream.close();
        unreachable(`${address}: no response`);
      });
      stream.write(bytes, () => undefined);
    });
}

/** Serves a unary call. `onBug` gets unexpected errors. */
export function acceptCall(
  side: StreamSide,
  serve: (bytes: Uint8Array) => Promise<Uint8Array>,
  onBug: (error: unknown) => void,
): StreamHandlers {
  const respond = (kind: number, content: Uint8Array): void =>
    side.write(Uint8Array.from([kind, ...content]), () => undefined);
  return {
    onMessage: (bytes) => {
      serve(bytes).then(
        (content) => respond(ok, content),
        (error: unknown) => {
          if (!(error instanceof KvorumError)) onBug(error);
          else {
            const kind = error instanceof PeerRefusedError ? refused : failed;
            respond(kind, new TextEncoder().encode(error.message));
          }
        },
      );
    },
    onEnd: () => undefined,
  };
}

function textOf(bytes: Uint8Array): string {
  return new TextDecoder().decode(bytes);
}
