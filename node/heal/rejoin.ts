/** With `auto-heal`, a node without a cluster first looks for a running one, because it may have lost its disk. */
import { unlessFailed, type JoinedCluster, type PeerInfo } from '../../service/index.ts';
import { pause } from '../../base/clock.ts';
import type { Clock } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import { dialWaitMs } from '../../rpc/index.ts';
import type { Disk } from '../../storage/index.ts';

const retryMs = 200;
/** After this long, the node looks again: the cluster may be gone, or be a new one that has adopted this node. */
const joinMs = 2000;
const reportMs = 2000;
/** `join` may name a new cluster that is not up yet, while members of the old one still call. */
const callerWaitMs = 5 * 60_000;

type Options = {
  readonly configured: readonly string[];
  readonly mayBootstrap: boolean;
  /** No operator has told this node which cluster to join. */
  readonly isUnasked: boolean;
  readonly signal: AbortSignal;
};

type Deps = {
  readonly disk?: Disk;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly hello: (address: string) => Promise<Pick<PeerInfo, 'clusterId'>>;
  /** The address of the last node that expected a member here. The configured nodes may all be gone. */
  readonly caller: () => string | undefined;
  readonly isAdopted: () => boolean;
  /** Rejects with the reason of `signal` between two attempts. */
  readonly join: (members: readonly string[], signal: AbortSignal) => Promise<JoinedCluster>;
};

/** Returns undefined if the node is to take part in a bootstrap: every node that it knows of responds without a cluster. */
export async function joinRunningCluster(
  { configured, mayBootstrap, isUnasked, signal }: Options,
  deps: Deps,
): Promise<JoinedCluster | undefined> {
  const { clock, logger, hello, caller, isAdopted } = deps;
  const startedAt = clock.monotonic();
  let reportAt: number = startedAt;
  for (let round = 0; !isAdopted(); round++) {
    signal.throwIfAborted();
    // The missing volume may be mounted meanwhile.
    deps.disk?.requireInPlace?.();
    const hasWaited = clock.monotonic() - startedAt >= dialWaitMs;
    const mayFollow = isUnasked || clock.monotonic() - startedAt >= callerWaitMs;
    const addresses = [...new Set([configured, mayFollow ? (caller() ?? []) : []].flat())];
    const infos = await Promise.all(addresses.map(async (each) => await unlessFailed(hello(each))));
    const silent = addresses.filter((_, at) => infos[at] === undefined);
    // A caller does not count if the configured nodes have another cluster.
    const { clusterId } = infos.find((info) => info?.clusterId !== undefined) ?? {};
    const members = addresses.filter(
      (each, at) =>
        infos[at]?.clusterId !== undefined &&
        (configured.includes(each) || infos[at].clusterId === clusterId),
    );
    const member = members[round % members.length];
    if (member !== undefined) {
      const joined = await joinBriefly(member, signal, deps);
      if (joined !== undefined) return joined;
    } else if (mayBootstrap && silent.length === 0) {
      if (hasWaited) return undefined;
    } else if (clock.monotonic() >= reportAt) {
      reportAt = clock.monotonic() + reportMs;
      if (mayBootstrap && !silent.some((each) => configured.includes(each)))
        logger.warn(
          { nodes: silent.join(', '), waitsFor: 'a node that expected a member at its address' },
          'waiting for a node that expected a member here; if its cluster is gone, restart this node',
        );
      else if (mayBootstrap)
        logger.info(
          { nodes: silent.join(', '), waitsFor: 'all nodes of --initial-cluster to appear' },
          'waiting for nodes to appear',
        );
      else
        logger.info(
          {
            reason: 'no member responds',
            waitsFor:
              'a running cluster to join, because its data directory is empty and it may not bootstrap',
          },
          'waiting to join the cluster',
        );
    }
    await pause(clock, retryMs);
  }
  return undefined;
}

async function joinBriefly(
  member: string,
  signal: AbortSignal,
  { clock, join, isAdopted }: Deps,
): Promise<JoinedCluster | undefined> {
  const turn = new AbortController();
  const endsAt = clock.monotonic() + joinMs;
  const check = (): void => {
    if (signal.aborted || isAdopted() || clock.monotonic() >= endsAt) turn.abort();
    else timer = clock.after(retryMs, check);
  };
  let timer = clock.after(0, check);
  try {
    return await join([member], turn.signal);
  } catch (error) {
    if (error === turn.signal.reason || isAdopted()) return undefined;
    throw error;
  } finally {
    timer.cancel();
  }
}
