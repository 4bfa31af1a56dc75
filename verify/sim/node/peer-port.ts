/** A node's peer port. It opens before the node has a cluster, as a real one does. */
import { peerMethods } from '../../../rpc/index.ts';
import type { PeerService } from '../../../rpc/index.ts';
import type { Network } from '../world/network.ts';
import type { StreamSide } from '../world/stream.ts';
import { acceptCall, acceptStream } from './streams.ts';
import type { StreamHandlers } from './streams.ts';

/** Accepts a peer's stream for `method`. */
export type PeerPort = (method: string, side: StreamSide) => StreamHandlers;

type PortDeps = {
  readonly network: Network;
  readonly onSnapshotRequest: () => void;
  readonly onFatal: (error: unknown) => void;
};

export function peerPortOf(service: PeerService, deps: PortDeps): PeerPort {
  const { network, onFatal } = deps;
  const calls: Record<string, Parameters<typeof acceptCall>[1]> = {
    [peerMethods.join]: async (bytes) => await service.join(bytes),
    [peerMethods.hello]: async () => await Promise.resolve(service.hello()),
    [peerMethods.replica]: async (bytes) => await service.replica(bytes),
    [peerMethods.fetchRecord]: async (bytes) => await Promise.resolve(service.fetchRecord(bytes)),
  };
  const streams: Record<string, Parameters<typeof acceptStream>[1]> = {
    [peerMethods.forward]: (sink) => service.forward(sink),
    [peerMethods.dispatch]: (sink) => service.dispatch(sink),
    [peerMethods.groups]: (sink) => service.groups(sink),
    [peerMethods.relay]: (sink) => service.relay(sink),
    [peerMethods.probe]: (sink) => service.probe(sink),
    [peerMethods.fetchSnapshot]: (sink) => {
      deps.onSnapshotRequest();
      return service.fetchSnapshot(sink);
    },
    [peerMethods.snapshot]: (sink) => {
      const receiving = service.snapshot(sink);
      return {
        ...receiving,
        onMessage: (bytes) => receiving.onMessage(network.maybeCorruptChunk(bytes)),
      };
    },
  };
  return (method, side) => {
    const call = calls[method];
    if (call !== undefined) return acceptCall(side, call, onFatal);
    return acceptStream(side, streams[method] ?? ((sink) => service.exchange(sink)), onFatal);
  };
}
