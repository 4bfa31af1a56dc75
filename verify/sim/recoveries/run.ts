/** A run with groups in which the operator is the source of faults: rounds of random steps, a repair by the manual, an audit. */
import { reasonOf } from '../../../base/errors.ts';
import { advisesStop } from '../../../base/pinned-messages.ts';
import type { Entry } from '../../../raft/index.ts';
import type { Applied } from '../../../storage/index.ts';
import { drawRecoveryPlan } from '../groups/plan.ts';
import { clusterIdIn } from '../groups/replay-checker.ts';
import { GroupSimulation, type GroupRunOptions } from '../groups/simulation.ts';
import type { RunResult } from '../result.ts';
import { chance, exponential, pick, pickWeighted, streamOf } from '../seeded-random.ts';
import { ignoreCallError } from '../workload/single-call.ts';
import type { Host } from '../world/host.ts';
import { Clients } from './clients.ts';
import { Commands } from './commands.ts';
import type { StepContext } from './context.ts';
import { LossModel } from './model.ts';
import { findTwoOwners, sitesInContact } from './owners.ts';
import { Sites } from './sites.ts';
import {
  bootOldSite,
  create,
  drawSteps,
  hasBackups,
  hasWrongClocks,
  listedDatabases,
  restoreOwnerless,
  takeCopies,
  type Step,
} from './steps.ts';

/** A run has one round for this many of its `seconds`. */
const secondsPerRound = 5;
const stepsPerRound = 10;
const retryMs = 500;
/** Time for a pull of the directory, or a survey. */
const contactMs = 3000;

export class RecoveryRun {
  readonly #context: StepContext;
  readonly #roundCount: number;
  readonly #steps: readonly Step[];

  constructor(options: GroupRunOptions) {
    const world = new GroupSimulation(options, drawRecoveryPlan(options.seed), {
      onApplied: (...applied) => this.#onApplied(...applied),
    });
    const [sites, model] = [new Sites(world), new LossModel(world)];
    this.#roundCount = Math.ceil(options.seconds / secondsPerRound);
    this.#steps = drawSteps(options.seed);
    this.#context = {
      world,
      sites,
      model,
      random: streamOf(options.seed, 'recovery steps'),
      commands: new Commands(sites, model, world),
      clients: new Clients(model, world),
      copies: [],
    };
  }

  async run(): Promise<RunResult> {
    const { world, sites } = this.#context;
    await world.start();
    await world.finish('the groups do not form a cluster', this.#form());
    for (let round = 0; round < this.#roundCount; round += 1) {
      for (let step = 0; step < stepsPerRound && this.#isSound; step += 1)
        await world.finish('a step hangs', this.#takeStep());
      if (this.#isSound) await this.#repair();
      if (this.#isSound) await this.#audit();
    }
    if (this.#isSound) await this.#gather();
    if (this.#isSound) await this.#audit();
    if (hasBackups(world.seed))
      for (const { latest } of sites.current) if (latest) await world.checkReplay(latest.host);
    return world.result;
  }

  get #isSound(): boolean {
    return this.#context.world.findings.first === undefined;
  }

  async #form(): Promise<void> {
    const { world, sites, commands } = this.#context;
    while (hasBackups(world.seed) && !(await commands.startBackup()))
      await world.cluster.scheduler.sleep(retryMs);
    for (const site of sites.current.slice(1)) {
      while (!(await commands.add(site))) await world.cluster.scheduler.sleep(retryMs);
      await create(this.#context, site.group);
    }
    takeCopies(this.#context, sites.current);
    await world.cluster.scheduler.sleep(retryMs);
  }

  async #takeStep(): Promise<void> {
    const { world, random, clients, model } = this.#context;
    await pickWeighted(random, this.#steps).take(this.#context);
    // The clients of a database that is gone keep calling too.
    for (const databases of [listedDatabases(this.#context), model.databases]) {
      world.spawn(
        clients.attempt(pick(random, databases), chance(random, 0.25) ? 'read' : 'write'),
      );
      await world.cluster.scheduler.sleep(exponential(random, 120));
    }
  }

  /** Follows the manual. Old machines keep running, unless a command says to stop them. */
  async #repair(): Promise<void> {
    const { world, random, sites, commands, clients, model } = this.#context;
    const findProblem = (): string | undefined => findTwoOwners(sites, model.databases);
    world.cluster.trace(undefined, () => 'operator: the repair begins');
    world.cluster.heal();
    await world.until(() => (clients.pendingCount > 0 ? 'a call hangs' : undefined));
    await world.until(findProblem, 'two owners');
    await this.#insist(async () => {
      if (await commands.reconnect()) return undefined;
      if (advisesStop(commands.refusal))
        for (const site of sites.all) if (site.status !== 'current') sites.powerOff(site);
      return commands.refusal;
    });
    if (chance(random, 0.5)) {
      bootOldSite(this.#context, false);
      await world.runFor(retryMs);
    }
    const old = sitesInContact(sites).filter(({ status }) => status === 'former');
    if (old.length > 0) await world.runFor(contactMs);
    await world.until(findProblem, 'two owners');
    for (const site of old) site.status = 'told';
  }

  /** Every database must take a write again, and all of them together must show what no step gave up. */
  async #audit(): Promise<void> {
    const { sites, commands, clients, model } = this.#context;
    const hosts = sites.current.flatMap((site) => site.hosts);
    await this.#insist(async () => {
      await commands.forceOwnerless();
      await restoreOwnerless(this.#context);
      await commands.forceOwnerless('--empty');
      const found = new Set<string>();
      for (const database of listedDatabases(this.#context)) {
        const way = { hosts, name: commands.listedNameOf(database) };
        try {
          await clients.write(database, way);
          for (const key of await clients.read(database, way)) found.add(key);
        } catch (error) {
          ignoreCallError(error);
          return `${database.name} is not served after the repair: ${reasonOf(error)}`;
        }
      }
      model.audit(found);
      return undefined;
    });
    for (const site of sites.current) site.rewoundTo = Infinity;
  }

  /** Moves every database to one group, where any ids or slots that two histories have given out twice collide. */
  async #gather(): Promise<void> {
    const { world, sites, commands, random } = this.#context;
    // No database leaves a group whose log time is ahead (Z-7).
    const { cluster } = world;
    const aheadMs = Math.max(...cluster.hosts.map((host) => host.latestWallMs - host.clock.wall()));
    if (hasWrongClocks(world.seed)) cluster.skipWallTime(Math.ceil(aheadMs));
    const last = pick(random, sites.current);
    await this.#insist(async () => {
      const away = listedDatabases(this.#context).filter((database) => {
        const location = commands.locationOf(database);
        return location?.group !== last.group || location.target !== undefined;
      });
      for (const database of away) await commands.move(database, last);
      return away[0] && `the move of ${away[0].name} does not end`;
    });
  }

  /** Repeats `attempt` until it returns no problem. */
  async #insist(attempt: () => Promise<string | undefined>): Promise<void> {
    const { world } = this.#context;
    let problem: string | undefined = 'a command hangs';
    const repeat = async (): Promise<void> => {
      for (let waitMs = retryMs; (problem = await attempt()) !== undefined; waitMs += retryMs) {
        const text = problem;
        world.cluster.trace(undefined, () => text);
        await world.cluster.scheduler.sleep(waitMs);
      }
    };
    if (this.#isSound) world.spawn(repeat());
    await world.until(() => problem);
  }

  #onApplied(host: Host, entries: readonly Entry[], results: readonly Applied[]): void {
    const { world, sites, model } = this.#context;
    const site = sites.siteOf(host);
    const process = world.cluster.processOn(host.number);
    if (site === undefined || process === undefined) return;
    const state = process.stateMachine;
    site.clusterId = clusterIdIn(process);
    for (const [position, entry] of entries.entries()) {
      const applied = results[position];
      if (applied === undefined || entry.index <= (site.latest?.index ?? 0)) continue;
      site.latest = { host, state, index: entry.index };
      const hash = state.hashAt(entry.index);
      if (!site.states.has(hash))
        site.states.set(hash, Math.min(world.cluster.scheduler.now, site.rewoundTo));
      model.onApplied(site, state, entry, applied);
    }
  }
}
