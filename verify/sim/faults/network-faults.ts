/** Faults of links and of the messages on them. */
import { between, chance, pick } from '../seeded-random.ts';
import type { Host } from '../world/host.ts';
import type { FaultRates } from '../world/network.ts';
import { logUniform, later, victim } from './fault.ts';
import type { FaultKind, FaultContext } from './fault.ts';

type Link = readonly [from: number, to: number];

/** About two elections, so that responses arrive long after they are expected. */
const tailMsMax = 2500;
/** Less than the timeout of a request. */
const leftBehindMsMax = 1200;

export const networkFaults: readonly FaultKind[] = [
  { name: 'drop', weight: 2, inject: raiseShare('dropShare', 0.01, 0.3) },
  { name: 'double', weight: 2, inject: raiseShare('duplicateShare', 0.05, 0.5) },
  {
    name: 'delay',
    weight: 3,
    inject: (context) => {
      const tailShare = between(context.random, 0.01, 0.3);
      const tailMs = logUniform(context.random, 5, tailMsMax);
      return changeRates(context, { tailShare, tailMs }, { tailShare: 0 });
    },
  },
  { name: 'wrong-bits', weight: 2, inject: raiseShare('corruptShare', 0.05, 0.5) },
  {
    name: 'cut-one-way',
    weight: 3,
    inject: (context) => {
      const [from, to] = twoNumbers(context);
      return from === to ? undefined : blockFor(context, [[from, to]]);
    },
  },
  {
    name: 'cut-pair',
    weight: 4,
    inject: (context) => {
      const [a, b] = twoNumbers(context);
      return a === b ? undefined : blockFor(context, bothWays(a, b));
    },
  },
  {
    name: 'isolate',
    weight: 3,
    inject: (context) => {
      const { number } = victim(context);
      const others = context.cluster.hosts.map((host) => host.number).filter((it) => it !== number);
      const blocksIncoming = chance(context.random, 0.7);
      const blocksOutgoing = !blocksIncoming || chance(context.random, 0.7);
      return blockFor(
        context,
        others.flatMap((other) => [
          ...(blocksOutgoing ? [[number, other] as const] : []),
          ...(blocksIncoming ? [[other, number] as const] : []),
        ]),
      );
    },
  },
  {
    name: 'partition',
    weight: 3,
    inject: (context) => {
      const sides = context.cluster.hosts.map(() => chance(context.random, 0.5));
      return blockFor(
        context,
        allPairs(context).filter(([from, to]) => sides[from - 1] !== sides[to - 1]),
      );
    },
  },
  {
    name: 'bridge',
    weight: 3,
    inject: (context) => {
      // Two halves, and one host that reaches both.
      const { hosts } = context.cluster;
      const bridge = victim(context).number;
      const sides = hosts.map(() => chance(context.random, 0.5));
      return blockFor(
        context,
        allPairs(context).filter(
          ([from, to]) => from !== bridge && to !== bridge && sides[from - 1] !== sides[to - 1],
        ),
      );
    },
  },
  { name: 'left-behind', weight: 4, inject: leaveBehind },
  {
    name: 'reset',
    weight: 2,
    inject: (context) => {
      const [a, b] = twoNumbers(context);
      context.cluster.network.reset(a, b);
      return a === b ? undefined : `streams between n${a} and n${b} are reset`;
    },
  },
];

function raiseShare(name: keyof FaultRates, min: number, max: number): FaultKind['inject'] {
  return (context) =>
    changeRates(context, { [name]: between(context.random, min, max) }, { [name]: 0 });
}

function changeRates(
  context: FaultContext,
  change: Partial<FaultRates>,
  back: Partial<FaultRates>,
): string {
  const { network } = context.cluster;
  network.rates = { ...network.rates, ...change };
  const forMs = logUniform(context.random, 200, 8000);
  later(context, forMs, () => {
    network.rates = { ...network.rates, ...back };
  });
  const text = Object.entries(change)
    .map(([name, value]) => `${name} ${value.toFixed(2)}`)
    .join(', ');
  return `${text} for ${forMs.toFixed(0)} ms`;
}

/** Blocks each link in one direction, for `givenMs` or a random time. */
export function blockFor(
  context: FaultContext,
  links: readonly Link[],
  givenMs?: number,
): string | undefined {
  if (links.length === 0) return undefined;
  const { network } = context.cluster;
  const forMs = givenMs ?? logUniform(context.random, 50, 6000);
  for (const [from, to] of links) network.block(from, to);
  later(context, forMs, () => {
    for (const [from, to] of links) network.unblock(from, to);
  });
  const names = links.map(([from, to]) => `n${from}>n${to}`).join(' ');
  return `block ${names} for ${forMs.toFixed(0)} ms`;
}

/**
 * Blocks all traffic to one follower until the leader has compacted the entries that it lacks, then transfers
 * leadership. The follower's forwarded writes still arrive, so a snapshot hides their outcomes from it.
 */
function leaveBehind(context: FaultContext): string | undefined {
  const { cluster, random } = context;
  const { leader, network } = cluster;
  const followers = cluster.hosts.filter((host) => host !== leader);
  if (leader === undefined || followers.length === 0) return undefined;
  const { name, number } = pick(random, followers);
  const others = cluster.hosts.filter((host) => host.number !== number);
  for (const other of others) network.block(other.number, number);
  const end = cluster.scheduler.now + leftBehindMsMax;
  const comeBack = (): void => {
    for (const other of others) {
      network.unblock(other.number, number);
      network.reset(other.number, number);
    }
  };
  const poll = (): void => {
    const { lastIndex } = cluster.processOn(number)?.status() ?? { lastIndex: Infinity };
    const process = cluster.processOn(leader.number);
    const isNeeded = process !== undefined && process.firstIndex > lastIndex + 1;
    if (!isNeeded && cluster.scheduler.now < end) {
      later(context, 10, poll);
      return;
    }
    process?.transferLeadership();
    later(context, logUniform(random, 1, 100), comeBack);
  };
  poll();
  return `${name} receives nothing until it needs a snapshot and ${leader.name} has transferred leadership`;
}

function twoNumbers(context: FaultContext): readonly [number, number] {
  const other = pick(context.random, context.cluster.hosts).number;
  return [victim(context).number, other];
}

export function allPairs({ cluster }: FaultContext): readonly Link[] {
  return cluster.hosts.flatMap(({ number: from }) =>
    cluster.hosts
      .filter(({ number: to }) => to !== from)
      .map(({ number: to }) => [from, to] as const),
  );
}

/** Returns the links to and from `hosts`. */
export function linksOf(context: FaultContext, hosts: readonly Host[]): readonly Link[] {
  return allPairs(context).filter((link) => hosts.some(({ number }) => link.includes(number)));
}

export function bothWays(a: number, b: number): readonly Link[] {
  return [
    [a, b],
    [b, a],
  ];
}
