/** The client of queue consumers, on `ClientStream`. */
import { defaultAccess } from '../../../service/index.ts';
import { QueueClient, type ClientChannel } from '../../../client/core/index.ts';
import type { Host } from '../world/host.ts';
import { clientClock } from './client-channel.ts';
import { messagesOf, ClientStream, connectTo } from './client-stream.ts';
import type { ClientStreamDeps } from './client-stream.ts';

/** A consumer starts over when no node has served it for this long. */
const listenTimeoutMs = 20_000;

function unsupported(): never {
  throw new Error('consumers only listen');
}

/** Its connections break when the signal that `lost` returns is aborted, and it opens none until `lost` returns another. */
export function queueClient(
  hosts: readonly Host[],
  lost: () => AbortSignal,
  deps: ClientStreamDeps,
): QueueClient {
  return new QueueClient(
    { endpoints: hosts.map(({ name }) => name), timeoutMs: listenTimeoutMs },
    {
      admin: { call: unsupported },
      clock: clientClock(deps.cluster.scheduler),
      openChannel: (endpoint) => {
        const host = hosts.find(({ name }) => name === endpoint);
        if (host === undefined) throw new Error(`unknown endpoint ${endpoint}`);
        return queueChannel(host, lost, deps);
      },
    },
  );
}

function queueChannel(host: Host, lost: () => AbortSignal, deps: ClientStreamDeps): ClientChannel {
  return {
    endpoint: host.name,
    connect: async () => !lost().aborted && (await connectTo(host, deps)),
    unary: unsupported,
    stream: unsupported,
    openBidi: (_path, signal) => {
      const stream = new ClientStream(host, deps, ({ queues }, gone) => {
        const session = queues.listen({ grant: defaultAccess, signal: gone });
        return { messages: session.messages(), take: (message) => session.take(message) };
      });
      return {
        messages: messagesOf(stream, AbortSignal.any([signal, lost()])),
        send: (message) => stream.send(message),
      };
    },
    close: () => undefined,
  };
}
