/**
 * The restart policy of `kvorum up`.
 *
 *            kill                    heal
 *   running ------> killed ------------------> running
 *      |  \__ died by itself: backing off ___/
 *      |
 *      +-- exited with a usage or corruption code: failed ---- heal ----> running
 *
 * A process that was killed on purpose stays dead until it is healed; a paused one until it is resumed.
 */
import { Backoff } from '../../base/backoff.ts';
import type { Clock, Timer } from '../../base/clock.ts';
import { reasonOf } from '../../base/errors.ts';
import { Wakeup } from '../../base/waits.ts';
import type { NodePlan, ProcessExit, Routes } from '../../tools/launcher/index.ts';
import { exitCodes } from '../exit-codes.ts';

/** After the exit, the methods do nothing. */
export interface NodeProcess {
  readonly pid: number | undefined;
  pause(): void;
  resume(): void;
  /** Asks for a graceful stop, which also ends a pause. */
  stop(): void;
  kill(): void;
  send(routes: Routes): void;
}

export interface NodeSpawner {
  /** Starts the node's process. `onExit` is called once, never before this returns. Throws if it can't be started. */
  spawn(plan: NodePlan, onExit: (exit: ProcessExit) => void): NodeProcess;
}

export type SupervisorEvent =
  | {
      readonly kind: 'died';
      readonly node: NodePlan;
      readonly exit: ProcessExit;
      readonly restartInMs: number;
    }
  | { readonly kind: 'gaveUp'; readonly node: NodePlan; readonly exit: ProcessExit }
  | { readonly kind: 'started'; readonly node: NodePlan; readonly pid: number | undefined }
  | { readonly kind: 'stopIsLate'; readonly node: NodePlan };

export type NodeState = 'running' | 'paused' | 'killed' | 'backingOff' | 'failed' | 'stopped';

const restartMs = { first: 500, max: 10_000 };
/** A process that ran this long counts as healthy, which resets the backoff. */
const healthyAfterMs = 30_000;
/** Grace period before the kill. The node's own stop timeout is a little shorter. */
const stopTimeoutMs = 12_000;

type Supervised = {
  readonly plan: NodePlan;
  state: NodeState;
  process: NodeProcess | undefined;
  startedAt: number;
  readonly backoff: Backoff;
  timer: Timer | undefined;
};

export class Supervisor {
  readonly #nodes: readonly Supervised[];
  readonly #clock: Clock;
  readonly #spawner: NodeSpawner;
  readonly #report: (event: SupervisorEvent) => void;
  #stopping = false;
  readonly #allStopped: Wakeup;

  constructor(
    plans: readonly NodePlan[],
    deps: {
      readonly clock: Clock;
      readonly spawner: NodeSpawner;
      readonly report: (event: SupervisorEvent) => void;
    },
  ) {
    this.#clock = deps.clock;
    this.#allStopped = new Wakeup(deps.clock);
    this.#spawner = deps.spawner;
    this.#report = deps.report;
    this.#nodes = plans.map((plan) => ({
      plan,
      state: 'stopped',
      process: undefined,
      startedAt: 0,
      backoff: new Backoff(restartMs),
      timer: undefined,
    }));
  }

  start(): void {
    for (const node of this.#nodes) this.#spawn(node);
  }

  /** By name, in plan order. */
  get states(): ReadonlyMap<string, NodeState> {
    return new Map(this.#nodes.map(({ plan, state }) => [plan.name, state]));
  }

  /** Kills a running or paused node, which then stays down. Returns false if it is not running. */
  kill(name: string): boolean {
    const node = this.#find(name);
    if (node?.process === undefined || this.#stopping) return false;
    node.state = 'killed';
    node.process.kill();
    return true;
  }

  /** Freezes a node. Returns false if it is not running. */
  pause(name: string): boolean {
    const node = this.#find(name);
    if (node?.state !== 'running' || this.#stopping) return false;
    node.state = 'paused';
    node.process?.pause();
    return true;
  }

  /** Returns false if the node is not paused. */
  resume(name: string): boolean {
    const node = this.#find(name);
    if (node?.state !== 'paused' || this.#stopping) return false;
    node.state = 'running';
    node.process?.resume();
    return true;
  }

  /** Starts the node, after killing its process if it has one. */
  restart(name: string): boolean {
    const node = this.#find(name);
    if (node === undefined || this.#stopping) return false;
    if (node.process === undefined) {
      this.#spawn(node);
      return true;
    }
    const isDying = node.state === 'killed' || node.state === 'backingOff';
    // In this state, it is started as soon as the process has exited.
    node.state = 'backingOff';
    if (!isDying) node.process.kill();
    return true;
  }

  /** Resumes paused nodes, restarts dead ones, and returns their names. */
  heal(): readonly string[] {
    return this.#nodes
      .filter(({ state }) => state !== 'running')
      .map(({ plan }) => plan.name)
      .filter((name) => this.resume(name) || this.restart(name));
  }

  /** Stops all nodes gracefully, kills those that take too long, and waits for them. Idempotent. */
  async stop(): Promise<void> {
    if (!this.#stopping) {
      this.#stopping = true;
      for (const node of this.#nodes) this.#askToStop(node);
    }
    if (this.#nodes.every(({ process }) => process === undefined)) return;
    await this.#allStopped.wait();
  }

  killAll(): void {
    this.#stopping = true;
    for (const node of this.#nodes) {
      node.timer?.cancel();
      node.process?.kill();
    }
  }

  #spawn(node: Supervised): void {
    node.timer?.cancel();
    node.timer = undefined;
    node.state = 'running';
    node.startedAt = this.#clock.monotonic();
    try {
      node.process = this.#spawner.spawn(node.plan, (exit) => {
        this.#onExit(node, exit);
      });
    } catch (error) {
      // For example, its log cannot be opened. That must not take the other nodes down.
      const reason = reasonOf(error);
      this.#onExit(node, { code: null, signal: null, reason });
      return;
    }
    this.#report({ kind: 'started', node: node.plan, pid: node.process.pid });
  }

  #onExit(node: Supervised, exit: ProcessExit): void {
    const wasKilled = node.state === 'killed';
    const healAtOnce = node.state === 'backingOff';
    node.process = undefined;
    node.timer?.cancel();
    if (this.#stopping) {
      node.state = 'stopped';
      if (this.#nodes.every(({ process }) => process === undefined)) this.#allStopped.wake();
      return;
    }
    if (wasKilled) return;
    if (healAtOnce) {
      this.#spawn(node);
      return;
    }
    if (exit.code === exitCodes.usage || exit.code === exitCodes.corruption) {
      node.state = 'failed';
      this.#report({ kind: 'gaveUp', node: node.plan, exit });
      return;
    }
    this.#restartLater(node, exit);
  }

  #restartLater(node: Supervised, exit: ProcessExit): void {
    const ranMs = this.#clock.monotonic() - node.startedAt;
    if (ranMs >= healthyAfterMs) node.backoff.reset();
    const restartInMs = node.backoff.next();
    node.state = 'backingOff';
    this.#report({ kind: 'died', node: node.plan, exit, restartInMs });
    node.timer = this.#clock.after(restartInMs, () => {
      this.#spawn(node);
    });
  }

  #askToStop(node: Supervised): void {
    node.timer?.cancel();
    if (node.process === undefined) {
      node.state = 'stopped';
      return;
    }
    node.process.stop();
    node.timer = this.#clock.after(stopTimeoutMs, () => {
      this.#report({ kind: 'stopIsLate', node: node.plan });
      node.process?.kill();
    });
  }

  #find(name: string): Supervised | undefined {
    return this.#nodes.find(({ plan }) => plan.name === name);
  }
}
