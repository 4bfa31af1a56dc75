import type { NodeId } from '../base/brand.ts';
import type { Logger } from '../base/logger.ts';
import type { CoreEvent, ReadLeaseChange } from './core/ready.ts';
import type { ClockStatus } from '../base/node-state.ts';

export function logEvent(logger: Logger, event: CoreEvent, self: NodeId): void {
  switch (event.kind) {
    case 'roleChanged':
      logger.info({ role: event.role, term: event.term, reason: event.reason }, 'role changed');
      return;
    case 'leaderChanged':
      logger.info({ leader: event.leader, term: event.term }, 'leader changed');
      return;
    case 'membershipChanged':
      logger.info({ index: event.index, voters: event.membership.voters }, 'membership changed');
      return;
    case 'logTruncated':
      logger.info({ from: event.from }, 'log truncated');
      return;
    case 'snapshotInstalled':
      logger.info({ index: event.last.index, term: event.last.term }, 'installed a snapshot');
      return;
    case 'transferToPreferred':
      logger.info({ target: event.target }, 'transferring leadership to a preferred region');
      return;
    case 'transferFromSlowDisk':
      logger.warn(
        { target: event.target, syncMs: Math.round(event.syncMs) },
        'transferring leadership, because this disk is much slower than the others',
      );
      return;
    case 'transferFromLateApply':
      logger.warn(
        { target: event.target },
        'transferring leadership, because this node applies writes much later than another',
      );
      return;
    case 'transferAborted':
      logger.warn({ target: event.target, term: event.term }, 'leadership transfer timed out');
      return;
    case 'readLeaseChanged':
      logReadLease(logger, event.peer, event.change);
      return;
    case 'contradicted':
      // The loop throws `LogContradictedError` instead.
      return;
    case 'peerLostState': {
      const { peer, matchIndex, lastIndex } = event;
      logger.error(
        { peer, matchIndex, lastIndex },
        'a node lost entries that it acknowledged, so its disk was rolled back: remove the member and add a new one',
      );
      return;
    }
    case 'diverged': {
      const { node, index, hash, quorumHash } = event;
      logger.error(
        { node, index, hash, quorumHash },
        node === self
          ? 'the state of this node diverged from the quorum: it serves nothing until it is rebuilt'
          : 'the state of another node diverged from the quorum',
      );
      return;
    }
    case 'clockChanged':
      logClock(logger, event.clock);
      return;
    case 'stateDisputed':
      logger.error(
        { index: event.index, hashes: Object.fromEntries(event.hashes) },
        'the states of the nodes differ, and no quorum agrees',
      );
  }
}

function logReadLease(logger: Logger, peer: NodeId, change: ReadLeaseChange): void {
  switch (change) {
    case 'granted':
      logger.info({ peer }, 'granted a read lease: writes wait for this node');
      return;
    case 'released':
      logger.info({ peer }, 'a read lease was released');
      return;
    case 'lagging':
      logger.warn(
        { peer },
        'revoked the read lease of a node that lags: check its disk and its link',
      );
      return;
    case 'expired':
      logger.warn({ peer }, 'a read lease expired: writes no longer wait for this node');
  }
}

/** Logs the start or end of a clock alarm (N-2). */
function logClock(logger: Logger, clock: ClockStatus): void {
  switch (clock.kind) {
    case 'off':
      logger.error(
        { skewMs: clock.skewMs },
        'the wall clock of this node is skewed: it avoids leadership until the clock is corrected',
      );
      return;
    case 'disputed':
      logger.error(
        { spreadMs: clock.spreadMs },
        'the wall clocks of the voters differ, and no majority agrees',
      );
      return;
    case 'right':
      logger.info({ skewMs: clock.skewMs }, 'the wall clock of this node is back in sync');
      return;
    case 'unknown':
      logger.info({}, 'the wall clocks of the voters are no longer compared');
  }
}
