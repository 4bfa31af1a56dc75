/** A leader's report on its group: its fitness, the load of its databases, and the moves that it sends. */
import { regionOf } from '../../base/region.ts';
import { acquiredIn, isCompleteCopy, type groupWire as wire } from '../../storage/index.ts';
import type { GroupContext } from './context.ts';
import { redundancyOfVoters } from './fitness.ts';
import { servedUntilMs } from './kept-copy.ts';
import type { Mover } from './mover.ts';

/** A report lists this many of the busiest databases, and of the largest. */
const listedMax = 100;

/** Rates are averages over about this long. */
const smoothingMs = 10_000;
const sampleMsMin = 1000;

type Sample = { readonly count: number; readonly perSecond: number | undefined };

export class LoadReporter {
  readonly #context: GroupContext;
  readonly #mover: Mover;
  #samples = new Map<number, Sample>();
  #sampledAt = -Infinity;

  constructor(context: GroupContext, mover: Mover) {
    this.#context = context;
    this.#mover = mover;
  }

  report(): wire.IGroupReport {
    const { directory, locations, deps } = this.#context;
    const served = locations
      .map(({ database }) => database)
      .filter((each) => directory.serves(each));
    this.#sample(served);
    const unmeasured = served.filter((each) => deps.usage.usageOf(each).size === undefined);
    // The balancer waits for these. `refresh` never rejects.
    void deps.usage.refresh(unmeasured, 0);
    const loads = served.map((database) => ({
      database,
      writesPerSecond: Math.round(this.#samples.get(database)?.perSecond ?? 0),
      bytes: deps.usage.usageOf(database).size?.bytes ?? 0,
    }));
    const total = (field: 'writesPerSecond' | 'bytes'): number =>
      loads.reduce((sum, load) => sum + load[field], 0);
    const top = (field: 'writesPerSecond' | 'bytes'): typeof loads =>
      loads.toSorted((a, b) => b[field] - a[field]).slice(0, listedMax);
    const moving = locations.filter(
      ({ group, target }) => group === directory.ownNumber && target !== undefined,
    );
    const nextSteps = [...this.#mover.findNextSteps()];
    const kept = [...directory.ownerships].filter(([, held]) => isCompleteCopy(held));
    const { totalBytes, freeBytes, isTight } = deps.disk();
    return {
      leader: deps.name,
      version: directory.version,
      writesPerSecond: total('writesPerSecond'),
      bytes: total('bytes'),
      lacksSizes: unmeasured.length > 0,
      diskBytes: totalBytes,
      diskFreeBytes: freeBytes,
      isDiskTight: isTight || deps.node.fullDisks.length > 0,
      nowMs: Math.floor(this.#context.logTime),
      clusterVersion: deps.machine.clusterVersion,
      restoresLost: true,
      redundancy: this.#redundancy(),
      databases: [...new Set([...top('writesPerSecond'), ...top('bytes')])],
      moves: moving.map(({ database }) => ({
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

  #sample(databases: readonly number[]): void {
    const { clock, machine } = this.#context.deps;
    const elapsedMs = clock.monotonic() - this.#sampledAt;
    if (elapsedMs < sampleMsMin) return;
    const weight = 1 - Math.exp(-elapsedMs / smoothingMs);
    const samples = new Map<number, Sample>();
    for (const database of databases) {
      const { writes, messages } = machine.usage.countsOf(database);
      const [count, last] = [writes + messages, this.#samples.get(database)];
      const rate = last && (Math.max(0, count - last.count) * 1000) / elapsedMs;
      samples.set(database, {
        count,
        perSecond:
          rate === undefined ? undefined : weight * rate + (1 - weight) * (last?.perSecond ?? rate),
      });
    }
    this.#samples = samples;
    this.#sampledAt = clock.monotonic();
  }
}
