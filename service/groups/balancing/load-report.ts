/** A leader's report on its group: its fitness, the load of its databases, and the moves that it sends. */
import { regionOf } from '../../../base/region.ts';
import { acquiredIn, isCompleteCopy, type groupWire as wire } from '../../../storage/index.ts';
import type { GroupContext } from '../context.ts';
import { redundancyOfVoters } from './fitness.ts';
import { servedUntilMs } from '../moves/kept-copy.ts';
import { LoadTable } from './load-table.ts';
import type { Mover } from '../moves/mover.ts';

export class LoadReporter {
  readonly #context: GroupContext;
  readonly #mover: Mover;
  readonly #loads: LoadTable;

  constructor(context: GroupContext, mover: Mover) {
    this.#context = context;
    this.#mover = mover;
    this.#loads = new LoadTable(context);
  }

  reportFitness(): wire.IGroupReport {
    const { directory, deps } = this.#context;
    const { totalBytes, freeBytes, isTight } = deps.disk();
    return {
      leader: deps.name,
      version: directory.version,
      diskBytes: totalBytes,
      diskFreeBytes: freeBytes,
      isDiskTight: isTight || deps.node.fullDisks.length > 0,
      nowMs: Math.floor(this.#context.logTime),
      clusterVersion: deps.machine.clusterVersion,
      // Release 0.6.0 restores no lost database into a group without this.
      restoresLost: true,
      redundancy: this.#redundancy(),
    };
  }

  report(): wire.IGroupReport {
    const { directory, locations, unsettled, deps } = this.#context;
    const loads = this.#loads;
    loads.update();
    const leaving = locations.moving
      .filter(({ group }) => group === directory.ownNumber)
      .map(({ database }) => database);
    const nextSteps = [...this.#mover.findNextSteps()];
    const kept = unsettled
      .map((database) => [database, directory.ownershipOf(database)] as const)
      .filter(([, held]) => isCompleteCopy(held));
    return {
      ...this.reportFitness(),
      writesPerSecond: Math.round(loads.totals.writesPerSecond),
      bytes: loads.totals.bytes,
      lacksSizes: loads.lacksSizes,
      databases: loads.list(leaving),
      moves: leaving.map((database) => ({
        totalEntries: deps.usage.usageOf(database).size?.entries,
        ...this.#mover.progressOf(database),
      })),
      mustSurrender: nextSteps.some(
        ([, nextStep]) => nextStep === 'surrender' || nextStep === 'contest',
      ),
      missing: nextSteps.flatMap(([database, nextStep]) =>
        nextStep === 'missing' ? [database] : [],
      ),
      copies: kept.filter(([, { state, asideMs }]) => state === 'departed' && asideMs === 0).length,
      kept: kept.map(([database, held]) => ({
        database,
        ownedEpoch: acquiredIn(held),
        sealedMs: servedUntilMs(this.#context, database),
        keptUntilMs: held.asideMs === 0 ? 0 : held.asideMs + deps.limits.asideMs,
      })),
    };
  }

  /** Leaves out the databases that this group does not serve. */
  async measure({ databases, waitMs }: wire.Measure): Promise<readonly wire.IMeasuredDatabase[]> {
    const { usage, machine } = this.#context.deps;
    await usage.refresh(databases, waitMs);
    return databases
      .filter((database) => this.#context.directory.serves(database))
      .map((database) => {
        const { size, ...counts } = usage.usageOf(database, { withResults: true });
        return {
          database,
          quota: machine.usage.quotaOf(database),
          size: size && { ...size, measuredMs: Math.floor(size.measuredMs) },
          ...counts,
        };
      });
  }

  #redundancy(): wire.Redundancy {
    const { membership, impairedVoters } = this.#context.deps;
    const { voters, members, placement } = membership();
    const replicas = [...members.values()].filter(({ isReplica }) => isReplica === true);
    return {
      ...redundancyOfVoters(voters.flatMap((id) => members.get(id) ?? [])),
      impairedVoters: impairedVoters(),
      replicaRegions: [...new Set(replicas.map((replica) => regionOf(replica)))],
      leaseRegions: placement?.readLeaseRegions ?? [],
    };
  }
}
