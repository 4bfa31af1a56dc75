/**
 * Monitors a node whose damaged state was set aside, until it has a new state or no leader has appeared to send one.
 */
import type { Clock } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import { repeat } from '../../base/loop.ts';
import type { RaftNode } from '../../raft/index.ts';
import type { Disk } from '../../storage/index.ts';
import { UnrepairableError } from '../../storage/index.ts';
import type { NodeSettings } from '../ports.ts';

const intervalMs = 200;
/** Longer than a host takes to boot, because a peer with an intact state may need this node's vote. */
export const leaderlessMsMax = 10 * 60_000;

type RebuildDeps = {
  readonly node: Pick<RaftNode<unknown>, 'lacksState' | 'ageMs' | 'leadership'>;
  readonly disk: Pick<Disk, 'removeDirectory'>;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly onFatal: (error: unknown) => void;
};

/**
 * Removes the `damaged` states once the new state has caught up with a leader. Returns a function that stops the
 * monitoring. With `autoHeal`, the node waits for a leader without end.
 */
export function followRebuild(
  damaged: readonly string[],
  deps: RebuildDeps,
  { autoHeal }: Pick<NodeSettings, 'autoHeal'>,
): () => Promise<void> {
  const { node, disk, clock, logger } = deps;
  let leaderSeenAt = clock.monotonic();
  const poll = async (): Promise<number> => {
    if (!node.lacksState && node.ageMs() !== undefined) {
      try {
        for (const path of damaged) await disk.removeDirectory(path);
        logger.info({}, 'the state is rebuilt');
      } catch (error) {
        logger.warn({ err: error }, 'could not remove an old state');
      }
      return Infinity;
    }
    if (autoHeal || !node.lacksState || node.leadership().leader !== undefined)
      leaderSeenAt = clock.monotonic();
    if (clock.monotonic() - leaderSeenAt >= leaderlessMsMax) throw noLeader(damaged);
    return intervalMs;
  };
  return repeat(deps, poll, damaged.length > 0 ? intervalMs : Infinity).stop;
}

function noLeader(damaged: readonly string[]): UnrepairableError {
  return new UnrepairableError(
    `the state is damaged, and for ${leaderlessMsMax / 60_000} minutes there was no leader to send a new one. The damaged state is kept ` +
      `in ${damaged.join(', ')}. Start the node again when the others run; if their states are damaged too, see "The state is ` +
      `damaged" in docs/operations/runbook.md.`,
  );
}
