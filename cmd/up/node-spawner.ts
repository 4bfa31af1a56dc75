/** The supervisor's port to real processes. */
import { LocalProcess, nodeCommand } from '../../tools/launcher/index.ts';
import type { NodePlan, ProcessExit } from '../../tools/launcher/index.ts';
import type { NodeProcess, NodeSpawner } from './supervisor.ts';

export class ProcessSpawner implements NodeSpawner {
  readonly #program: string;

  /** `entryPath` is the compiled `kvorum` command. */
  constructor(options: { readonly entryPath: string }) {
    this.#program = options.entryPath;
  }

  spawn({ args, logPath, launch }: NodePlan, onExit: (exit: ProcessExit) => void): NodeProcess {
    const command = nodeCommand(args, { program: this.#program, nodeArgs: launch?.nodeArgs });
    const environment = launch?.environment;
    const child = new LocalProcess(command, { kind: 'supervised', logPath, environment, onExit });
    return {
      pid: child.pid,
      send: (routes) => child.send(routes),
      pause: () => child.pause(),
      resume: () => child.resume(),
      stop: () => child.dismiss(),
      // Node.js maps this one signal to what Windows has.
      kill: () => child.signal('SIGKILL'),
    };
  }
}
