/** The peers' part in the repair of a log (W-19). A node that waits for entries also offers those that it has. */
import type { ClusterId } from '../../base/brand.ts';
import { pause } from '../../base/clock.ts';
import { logLines } from '../../base/pinned-messages.ts';
import { fetchLogPart, logPartBytes } from '../../rpc/index.ts';
import type { EntryId } from '../../raft/index.ts';
import { DamagedLog, logDirectory, repairLog } from '../../storage/index.ts';
import type { DamagedLogError, LogPart, UnrepairableError } from '../../storage/index.ts';
import type { NodePorts, NodeSettings } from '../ports.ts';
import { leaderlessMsMax } from './rebuild.ts';

const retryMs = 500;
const reportMs = 60_000;
/** Rounds in which every peer that responds declines. Only a new identity can help then. */
const declinedRoundsMax = 10;

type Ask = Parameters<typeof repairLog>[2]['ask'];

export class LogRepair {
  readonly #waitMsMax: number;
  readonly #ports: NodePorts;
  #log: DamagedLog | undefined;

  constructor({ autoHeal }: Pick<NodeSettings, 'autoHeal'>, ports: NodePorts) {
    this.#waitMsMax = autoHeal ? Infinity : leaderlessMsMax;
    this.#ports = ports;
  }

  /** Returns undefined unless a repair is in progress. Offers no start, because this node sends no snapshot now. */
  readonly read = (index: number): LogPart | undefined => {
    const part = this.#log?.outline.partOf(index, this.#log.entriesFrom(index, logPartBytes));
    return part && { ...part, start: undefined };
  };

  /** Rejects with `UnrepairableError`, leaving the log as it is. */
  async run(damage: DamagedLogError, clusterId: ClusterId, checkpoint: EntryId): Promise<void> {
    const { dataDir, clock, logger, repairs, observer } = this.#ports;
    const { disk, identity, room } = dataDir;
    const { nodeId, incarnation } = identity;
    const [directory, owner] = [logDirectory(dataDir.directory), { clusterId, nodeId }];
    observer?.onRepair('log');
    const log = await DamagedLog.open(directory, owner, { disk, clock });
    if (log === undefined) throw damage.beyondRepair();
    logger.error({ err: damage }, logLines.logDamaged);
    this.#log = log;
    try {
      // The start copies the new segment once more (W-11).
      const keptBytesMax = room.budget.fileBytes / 2;
      const options = { directory, owner, incarnation, checkpoint, keptBytesMax };
      const ask = this.#askerOf(log, damage, clusterId);
      if (!(await repairLog(log, options, { disk, ask }))) throw damage.beyondRepair();
    } finally {
      this.#log = undefined;
      await log.close();
    }
    if (repairs !== undefined) repairs.count += 1;
    logger.warn({}, 'repaired the log');
  }

  #askerOf(log: DamagedLog, damage: DamagedLogError, clusterId: ClusterId): Ask {
    const { dataDir, dialer, clock, logger, signal, listen } = this.#ports;
    const { nodeId } = dataDir.identity;
    const members = new Map(
      log.outline.memberships.slice(-2).flatMap(({ membership }) => [...membership.members]),
    );
    members.delete(nodeId);
    const peers = [...members.values()].filter(({ isReplica }) => isReplica !== true);
    const deps = { clock, callPeer: dialer.callPeer };
    return async (index, choose) => {
      const lacks = (why: string): UnrepairableError =>
        damage.beyondRepair(`it needs entry ${index}, and ${why}`);
      if (peers.length === 0 || listen === undefined) throw lacks('has no peer');
      const endsAt = clock.monotonic() + this.#waitMsMax;
      for (let declinedRounds = 0, reportAt = 0; clock.monotonic() < endsAt;) {
        const responses = await Promise.all(
          peers.map(
            async ({ peerAddress: address }) =>
              await fetchLogPart({ address, clusterId, nodeId, index }, deps),
          ),
        );
        const parts = responses.filter((response) => typeof response === 'object');
        const result = choose(parts);
        if (result !== undefined) return result;
        declinedRounds =
          parts.length === 0 && responses.includes('declined') ? declinedRounds + 1 : 0;
        if (declinedRounds === declinedRoundsMax) throw lacks('its peers send it no entries');
        if (clock.monotonic() >= reportAt) {
          const waitsFor = `a member that has entry ${index}, which is damaged in its own log`;
          logger.error({ index, waitsFor }, 'keeping the damaged log until a peer has the entry');
          reportAt = clock.monotonic() + reportMs;
        }
        await pause(clock, retryMs);
        signal?.throwIfAborted();
      }
      throw lacks(`for ${leaderlessMsMax / 60_000} minutes no peer had that entry`);
    };
  }
}
