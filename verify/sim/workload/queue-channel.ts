/** The client channel of queue consumers, on `ClientStream`. */
import { defaultAccess } from '../../../service/index.ts';
import type { ClientChannel } from '../../../client/core/index.ts';
import type { Host } from '../world/host.ts';
import { messagesOf, ClientStream, connectTo } from './client-stream.ts';
import type { ClientStreamDeps } from './client-stream.ts';

function unsupported(): never {
  throw new Error('consumers only listen');
}

/** Opens a channel to the node on `host`. It breaks permanently when `lost` is aborted. */
export function queueChannel(host: Host, lost: AbortSignal, deps: ClientStreamDeps): ClientChannel {
  return {
    endpoint: host.name,
    connect: async () => !lost.aborted && (await connectTo(host, deps)),
    unary: unsupported,
    stream: unsupported,
    openBidi: (_path, signal) => {
      const stream = new ClientStream(host, deps, ({ queues }, gone) => {
        const session = queues.listen({ grant: defaultAccess, signal: gone });
        return { messages: session.messages(), take: (message) => session.take(message) };
      });
      return {
        messages: messagesOf(stream, AbortSignal.any([signal, lost])),
        send: (message) => stream.send(message),
      };
    },
    close: () => undefined,
  };
}
