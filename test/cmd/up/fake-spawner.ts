/** Fake processes. The test sees their orders and decides when they exit. */
import type { NodePlan, ProcessExit, Routes } from '../../../tools/launcher/index.ts';
import type { NodeProcess, NodeSpawner } from '../../../cmd/up/supervisor.ts';

type Spawned = {
  readonly name: string;
  readonly launch: NodePlan['launch'];
  readonly orders: string[];
  readonly messages: Routes[];
  readonly end: (exit: ProcessExit) => void;
};

export class FakeSpawner implements NodeSpawner {
  readonly spawned: Spawned[] = [];
  /** Thrown instead of starting anything. */
  failure: Error | undefined;
  readonly #obeys: boolean;

  /** With `obeys`, processes exit at once when they are stopped or killed. */
  constructor(options: { readonly obeys: boolean }) {
    this.#obeys = options.obeys;
  }

  spawn(plan: NodePlan, onExit: (exit: ProcessExit) => void): NodeProcess {
    if (this.failure !== undefined) throw this.failure;
    const orders: string[] = [];
    const messages: Routes[] = [];
    this.spawned.push({ name: plan.name, launch: plan.launch, orders, messages, end: onExit });
    return {
      pid: 1_000 + this.spawned.length,
      send: (routes) => messages.push(routes),
      pause: () => orders.push('pause'),
      resume: () => orders.push('resume'),
      stop: () => {
        orders.push('stop');
        if (this.#obeys) onExit({ code: 0, signal: null });
      },
      kill: () => {
        orders.push('kill');
        if (this.#obeys) onExit({ code: null, signal: 'SIGKILL' });
      },
    };
  }

  /** The newest process of a node. */
  get(name: string): Spawned {
    const found = this.spawned.findLast((process) => process.name === name);
    if (found === undefined) throw new Error(`${name} was never started`);
    return found;
  }

  countOf(name: string): number {
    return this.spawned.filter((process) => process.name === name).length;
  }
}
