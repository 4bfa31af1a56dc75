/** A member of the counted cluster. It has its log and state in memory, and no sockets. */
import { kvMethods } from '../../../api/index.ts';
import type { Clock } from '../../../base/clock.ts';
import { silentLogger } from '../../../base/logger.ts';
import type { Random } from '../../../base/random.ts';
import type { ClientConnection } from '../../../net/index.ts';
import { DataDirectory, defaultSettings, OpenResources, startNode } from '../../../node/index.ts';
import { ClientServices, InProcessServer, peerMethods } from '../../../rpc/index.ts';
import type { DialPeer, PeerService, StreamSink } from '../../../rpc/index.ts';
import { embeddedGuard } from '../../../service/index.ts';
import { MemoryDisk, MemoryEngine } from '../../../storage/index.ts';
import { acceptCall, acceptStream, simulatedCall } from '../../../verify/sim/node/streams.ts';
import type { StreamHandlers } from '../../../verify/sim/node/streams.ts';

export type Accept = (method: string, sink: StreamSink) => StreamHandlers | undefined;
export type Member = { readonly isLeader: () => boolean; readonly connect: () => ClientConnection };

type Ports = {
  readonly clock: Clock;
  readonly random: Random;
  readonly dialPeer: DialPeer;
  readonly listen: (accept: Accept) => void;
};

const stats = { directoryBytes: () => Promise.resolve(0), memoryBytes: () => 0, cpuUs: () => 0 };
const calls = ['hello', 'adopt'] as const;
const streams = ['exchange', 'forward', 'probe', 'dispatch'] as const;

function rethrow(error: unknown): never {
  throw error;
}

function accepting(service: PeerService): Accept {
  return (method, sink) => {
    const side = { write: sink.write, close: () => undefined };
    const call = calls.find((name) => peerMethods[name] === method);
    if (call) return acceptCall(side, async (bytes) => await service[call](bytes), rethrow);
    const stream = streams.find((name) => peerMethods[name] === method);
    return stream && acceptStream(side, () => service[stream](sink), rethrow);
  };
}

/** A member's peer address is its name, with a port. */
export async function startMember(
  name: string,
  names: readonly string[],
  { clock, random, dialPeer, listen }: Ports,
): Promise<Member> {
  const opened = new OpenResources();
  const shared = { clock, random, logger: silentLogger, opened, disk: new MemoryDisk() };
  const engine = { openEngine: () => Promise.resolve(new MemoryEngine()), isSalvaged: false };
  const dataDir = await DataDirectory.load({ directory: '/node', name }, engine, shared);
  const initialCluster = new Map(names.map((each) => [each, `${each}:4514`]));
  const parts = await startNode(
    {
      ...defaultSettings,
      name,
      version: 'counted',
      peerAddress: `${name}:4514`,
      grpcAddress: `${name}:4513`,
      admission: { kind: 'bootstrap', initialCluster },
    },
    {
      ...shared,
      dataDir,
      stats,
      dialer: { dialPeer, callPeer: simulatedCall(dialPeer) },
      listen: (service) => listen(accepting(service)),
      onFatal: rethrow,
    },
  );
  const {
    gateway,
    requests,
    streams: { watches: watch, lists, changes, queues },
  } = parts;
  const guard = embeddedGuard(() => gateway.state, parts.tokenTime);
  const deps = { gateway, requests, watch, lists, changes, queues, guard, clock, onBug: rethrow };
  const { handlers, pipelines } = new ClientServices(deps);
  handlers.set(kvMethods.Pipeline.path, pipelines.handler);
  const server = new InProcessServer({ clock, handlers });
  return { isLeader: () => parts.node.leaderTerm !== undefined, connect: () => server.connect() };
}
