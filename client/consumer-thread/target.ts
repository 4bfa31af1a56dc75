/** A client's nodes and credentials, in a form that can be sent to another thread. */
import type { Clock } from '../../base/clock.ts';
import { Channel, type ChannelOptions } from '../transport/channel.ts';
import { ClusterPin, type KnownCluster } from '../transport/cluster-pin.ts';

const probeMs = 1000;

export type Target = ChannelOptions & {
  readonly endpoints: readonly string[];
  readonly cluster: KnownCluster;
};

export function channelsTo(target: Target, clock: Clock): (endpoint: string) => Channel {
  const pin = new ClusterPin(target.endpoints, { known: target.cluster });
  return (endpoint) => new Channel(endpoint, target, { clock, pin });
}

/** Returns whether the calling thread can connect to any of the nodes. */
export async function reaches(target: Target, clock: Clock): Promise<boolean> {
  const open = channelsTo(target, clock);
  for (const endpoint of target.endpoints) {
    const channel = open(endpoint);
    const isConnected = await channel.connect(clock.wall() + probeMs).catch(() => false);
    channel.close();
    if (isConnected) return true;
  }
  return false;
}
