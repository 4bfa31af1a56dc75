/** What the terminal's keys do, other than quitting. Letters inject faults into the leader, and digits into a region. */
import { pause } from '../../base/clock.ts';
import type { Clock } from '../../base/clock.ts';
import type { ControlAction, Controls } from '../../tools/console/index.ts';
import type { ClusterView } from '../../tools/doctor/index.ts';
import type { NodePlan } from '../../tools/launcher/index.ts';
import { formatView } from '../cluster/status.ts';
import { regionsOf } from './region-screen.ts';
import { describeFault, noMajority } from './screen.ts';
import type { LeaderFault } from './screen.ts';

/** How long and how often `up` polls for a new leader after a fault. */
const successorTimeoutMs = 10_000;
const successorPollMs = 50;

export type KeyDeps = {
  readonly controls: Controls;
  /** The nodes of the group that the key acts on. */
  readonly plans: readonly NodePlan[];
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
      if (/^[1-9]$/.test(key)) await toggleRegion(key, deps);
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
  const hasQuorum = findMajority(deps) !== undefined;
  print(describeFault({ fault, name, hasQuorum }));
  if (hasQuorum) await announceSuccessor(name, deps);
}

async function toggleRegion(key: string, deps: KeyDeps): Promise<void> {
  const { controls, print } = deps;
  const region = regionsOf(deps.plans)[Number(key) - 1];
  const { isolatedRegions } = controls.state();
  if (region === undefined || isolatedRegions === undefined) return;
  const isCutOff = isolatedRegions.includes(region);
  const result = await controls.act({
    action: isCutOff ? 'reconnect-region' : 'isolate-region',
    region,
  });
  if ('problem' in result) return print(result.problem);
  if (isCutOff) return print(result.done);
  const majority = findMajority(deps);
  const undo = `press ${key} to reconnect it`;
  if (majority === undefined) return print(`${result.done}; ${noMajority}; ${undo}`);
  print(`${result.done}; ${undo}`);
  const leader = (await deps.view()).leader?.name;
  if (leader !== undefined && !majority.includes(leader)) await announceSuccessor(leader, deps);
}

/** Returns the nodes that run and reach each other, if they are a majority. An isolated region may be one. */
function findMajority({ controls, plans }: KeyDeps): readonly string[] | undefined {
  const { nodes, isolatedRegions = [] } = controls.state();
  const own = nodes.filter(({ name }) => plans.some((plan) => plan.name === name));
  const able = own.filter((node) => node.process === 'running' && !node.isPartitioned);
  const sideOf = (name: string): string | undefined => {
    const { region } = plans.find((plan) => plan.name === name) ?? {};
    return isolatedRegions.find((isolated) => isolated === region);
  };
  return [undefined, ...isolatedRegions]
    .map((side) => able.map(({ name }) => name).filter((name) => sideOf(name) === side))
    .find((names) => names.length > own.length / 2);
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
  const { nodes, isolatedRegions = [] } = deps.controls.state();
  const notRunning = nodes
    .filter(({ process }) => process !== 'running')
    .map(({ name, process }) => `${name} is ${process}`);
  const partitioned = nodes.filter((node) => node.isPartitioned).map(({ name }) => name);
  const cutOff = [...isolatedRegions, ...partitioned].map((name) => `${name} is cut off`);
  const isRefused = view.refusal !== undefined && view.leader === undefined;
  const table = isRefused ? deps.refusal : formatView(view, { color: deps.color });
  deps.print([table, ...notRunning, ...cutOff].join('\n'));
}
