/** The client channel of watchers, change readers and blob readers, on `ClientStream`. */
import { asMonotonicMs } from '../../../base/brand.ts';
import { defaultAccess, pullMessages } from '../../../service/index.ts';
import type { ClientChannel } from '../../../client/core/index.ts';
import type { Host } from '../world/host.ts';
import { messagesOf, ClientStream, connectTo } from './client-stream.ts';
import type { ClientStreamDeps } from './client-stream.ts';
import { kvMethods } from '../../../api/index.ts';
import { decodeRequest, encodeResponse } from '../../../rpc/index.ts';

/** How long a node may take to find a blob. */
const blobDeadlineMs = 1500;

/** Returns a round-robin over all nodes, starting at `first` or a random one. */
export function nodesInTurn(
  deps: ClientStreamDeps,
  first?: Host,
): {
  readonly count: number;
  readonly current: () => ClientChannel;
  readonly moveOn: () => void;
} {
  const { cluster, random } = deps;
  let at = first ? cluster.hosts.indexOf(first) : Math.floor(random.next() * cluster.hosts.length);
  return {
    get count() {
      return cluster.hosts.length;
    },
    current: () => {
      const host = cluster.hosts[at % cluster.hosts.length];
      if (host === undefined) throw new Error('there are no nodes');
      return watchChannel(host, deps);
    },
    moveOn: () => void at++,
  };
}

function watchChannel(host: Host, deps: ClientStreamDeps): ClientChannel {
  return {
    endpoint: host.name,
    connect: async () => await connectTo(host, deps),
    unary: () => {
      throw new Error('this channel supports only streams');
    },
    stream: (path, request, { signal }) =>
      messagesOf(
        new ClientStream(host, deps, (process, gone) => {
          if (path === kvMethods.ReadBlob.path) {
            const deadline = asMonotonicMs(host.clock.monotonic() + blobDeadlineMs);
            const asked = decodeRequest(kvMethods.ReadBlob, request);
            return {
              messages: encodeParts(process.blobs.readBlob(asked, deadline, defaultAccess)),
            };
          }
          const call = { grant: defaultAccess };
          const messages = pullMessages(
            (sink) =>
              path === kvMethods.Changes.path
                ? process.changes.changes(decodeRequest(kvMethods.Changes, request), call, sink)
                : process.watches.watch(decodeRequest(kvMethods.Watch, request), call, sink),
            gone,
          );
          return { messages };
        }),
        signal,
      ),
    close: () => undefined,
  };
}

async function* encodeParts(
  parts: AsyncIterable<object>,
): AsyncGenerator<Uint8Array, void, undefined> {
  for await (const part of parts) yield encodeResponse(kvMethods.ReadBlob, part);
}
