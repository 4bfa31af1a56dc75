/** Aims faults and requests at the steps of a move and at relayed commits, which are too short for chance to find. */
import type { Random } from '../../../base/random.ts';
import type { LogWrite } from '../../../raft/index.ts';
import { logUniform, type FaultKind } from '../faults/fault.ts';
import {
  groupCrash,
  groupDeaf,
  groupFaults,
  groupMembers,
  groupOutage,
  groupPartition,
  groupReset,
} from '../faults/group-faults.ts';
import type { FaultSchedule } from '../faults/schedule.ts';
import { chance, pick, pickWeighted, streamOf } from '../seeded-random.ts';
import type { Host } from '../world/host.ts';
import { commandOf, stepNames, stepOf, type Step } from './steps.ts';
import type { Tenant } from './tenant.ts';
import type { World } from './world.ts';

export class Ambush {
  readonly #world: World;
  readonly #faults: FaultSchedule;
  readonly #tenants: readonly Tenant[];
  readonly #random: Random;
  /** A run has faults at a few steps only, or no move would reach the later ones. */
  readonly #steps: ReadonlySet<string>;
  /** In some runs, the source never hears of an activation, and must stay sealed (Z-5). */
  #activationsUntilOutage: number;
  /** In some runs, senders crash in the middle of a copy (Z-21). */
  readonly #interruptsCopies: boolean;

  constructor(faults: FaultSchedule, tenants: readonly Tenant[], world: World) {
    const random = streamOf(world.seed, 'ambush');
    this.#world = world;
    this.#faults = faults;
    this.#tenants = tenants;
    this.#random = random;
    this.#steps = new Set([
      pick(random, ['seal', 'activate']),
      ...stepNames.filter(() => chance(random, 0.25)),
    ]);
    this.#activationsUntilOutage = chance(streamOf(world.seed, 'silent target'), 0.1)
      ? 3
      : Infinity;
    this.#interruptsCopies = chance(streamOf(world.seed, 'interrupted copies'), 0.4);
  }

  /** The step may yet be lost. */
  onWriteIssued(host: Host, { entries }: LogWrite): void {
    const process = this.#world.cluster.processOn(host.number);
    for (const entry of entries) {
      const command = commandOf(entry);
      if (command?.kind === 'atomic' && command.session !== undefined)
        this.#maybeLoseResponse(host);
      const step = stepOf(command);
      if (step === undefined || process === undefined) continue;
      if (this.#leads(host)) {
        this.#maybeInject(step, host);
        if (step.name === 'seal' || step.name === 'leave') this.#race(step, host, []);
      } else if (
        step.name === 'seal' &&
        process.status().holdsReadLease &&
        chance(this.#random, 0.2)
      )
        this.#inject(groupDeaf, step, host, 0);
    }
  }

  /** The step is committed, and other nodes may not know it yet. */
  onApplied(step: Step, host: Host): void {
    const { cluster } = this.#world;
    this.#maybeInject(step, host);
    if (step.name === 'copy' && this.#interruptsCopies && chance(this.#random, 0.15))
      this.#crashSender(step);
    if (step.name !== 'activate') return;
    this.#activationsUntilOutage -= 1;
    if (this.#activationsUntilOutage === 0) this.#faults.aim(groupOutage, host);
    this.#race(
      step,
      host,
      cluster.hosts.filter((each) => cluster.groupOf(each) !== cluster.groupOf(host)),
    );
  }

  #crashSender(step: Step): void {
    const { cluster } = this.#world;
    const sender = cluster.hosts.find(
      (host) =>
        this.#leads(host) &&
        cluster.processOn(host.number)?.stateMachine.catalog.directory.ownershipOf(step.database)
          .state === 'leaving',
    );
    if (sender === undefined) return;
    // The changed key of this write is lost with the sender.
    this.#race(step, sender, []);
    this.#inject(groupCrash, step, sender, logUniform(this.#random, 1, 20));
  }

  #race({ database }: Step, host: Host, readers: readonly Host[]): void {
    const tenant = this.#tenants.find(({ calls }) => calls.model.number === database);
    if (chance(this.#random, 0.6))
      this.#world.cluster.scheduler.after(0, () => tenant?.race(host, readers));
  }

  /** Makes a relay repeat a commit that will be applied (Z-17). */
  #maybeLoseResponse(host: Host): void {
    if (this.#leads(host) && chance(this.#random, 0.15))
      this.#world.cluster.scheduler.after(0, () => this.#faults.aim(groupReset, host));
  }

  #maybeInject(step: Step, host: Host): void {
    const random = this.#random;
    const isFrequent = step.name === 'copy' || step.name === 'clear';
    if (!this.#steps.has(step.name) || !chance(random, isFrequent ? 0.03 : 0.15)) return;
    const others = this.#world.cluster.hosts.filter((each) => each !== host && this.#leads(each));
    const victim = others.length > 0 && chance(random, 0.4) ? pick(random, others) : host;
    this.#inject(
      this.#world.cluster.hasLogRot && chance(random, 0.3)
        ? groupMembers
        : pickWeighted(random, groupFaults),
      step,
      victim,
      chance(random, 0.5) ? 0 : logUniform(random, 0.1, 3),
    );
  }

  #inject(kind: FaultKind, { name }: Step, host: Host, delayMs: number): void {
    const { cluster, count } = this.#world;
    cluster.scheduler.after(delayMs, () => {
      if (!this.#faults.aim(kind, host)) return;
      if (kind === groupCrash) count(`${name} crashes`);
      if (kind === groupPartition) count(`${name} partitions`);
    });
  }

  #leads({ number }: Host): boolean {
    return this.#world.cluster.processOn(number)?.leadership().role === 'leader';
  }
}
