/** What the terminal's keys do, other than quitting. Faults hit the leader. */
import { pause } from '../../base/clock.ts';
import type { Clock } from '../../base/clock.ts';
import type { ControlAction, Controls } from '../../console/index.ts';
import type { ClusterView } from '../../doctor/index.ts';
import { formatView } from '../cli/cluster/status.ts';
import { describeFault } from './screen.ts';
import type { LeaderFault } from './screen.ts';

/** How long and how often `up` polls for a new leader after a fault. */
const successorTimeoutMs = 10_000;
const successorPollMs = 50;

export type KeyDeps = {
  readonly controls: Controls;
  readonly clock: Clock;
  readonly view: () => Promise<ClusterView>;
  readonly print: (text: string) => void;
  readonly isStopping: () => boolean;
  /** What to print if the nodes do not show their status. */
  readonly refusal: string;
  readonly color: boolean;
};

export async function onKey(key: string, deps: KeyDeps): Promise<void> {
  switch (key) {
    case 'k':
      return await injectLeaderFault('kill', deps);
    case 'p':
      return await injectLeaderFault('pause', deps);
    case 'c':
      return await injectLeaderFault('cut off', deps);
    case 'l':
      return await toggleLoad(deps);
    case 's':
      return await showStatus(deps);
    case 'h': {
      const result = await deps.controls.act({ action: 'heal' });
      return deps.print('done' in result ? result.done : result.problem);
    }
    default:
  }
}

async function injectLeaderFault(fault: LeaderFault, deps: KeyDeps): Promise<void> {
  const { controls, print } = deps;
  const view = await deps.view();
  const name = view.leader?.name;
  if (name === undefined) {
    const noLeader = 'there is no leader now; press h to heal, or wait for an election';
    return print(view.refusal === undefined ? noLeader : deps.refusal);
  }
  const action: ControlAction = { action: fault === 'cut off' ? 'partition' : fault, node: name };
  const result = await controls.act(action);
  if ('problem' in result) return print(result.problem);
  const { nodes } = controls.state();
  const connected = nodes.filter((node) => node.process === 'running' && !node.isPartitioned);
  const hasQuorum = connected.length > nodes.length / 2;
  print(describeFault({ fault, name, hasQuorum }));
  if (hasQuorum) await announceSuccessor(name, deps);
}

async function announceSuccessor(formerLeader: string, deps: KeyDeps): Promise<void> {
  const { clock } = deps;
  const deadline = clock.monotonic() + successorTimeoutMs;
  while (!deps.isStopping() && clock.monotonic() < deadline) {
    const { leader } = await deps.view();
    if (leader !== undefined && leader.name !== formerLeader) {
      return deps.print(`${leader.name} leads now`);
    }
    await pause(clock, successorPollMs);
  }
}

async function toggleLoad({ controls, print }: KeyDeps): Promise<void> {
  const { isLoadOn } = controls.state();
  if (!isLoadOn) print('clients write and read from now on; press l to end them');
  await controls.act({ action: isLoadOn ? 'load-off' : 'load-on' });
}

async function showStatus(deps: KeyDeps): Promise<void> {
  const view = await deps.view();
  const { nodes } = deps.controls.state();
  const notRunning = nodes
    .filter(({ process }) => process !== 'running')
    .map(({ name, process }) => `${name} is ${process}`);
  const cutOff = nodes.filter((node) => node.isPartitioned).map(({ name }) => `${name} is cut off`);
  const isRefused = view.refusal !== undefined && view.leader === undefined;
  const table = isRefused ? deps.refusal : formatView(view, { color: deps.color });
  deps.print([table, ...notRunning, ...cutOff].join('\n'));
}
