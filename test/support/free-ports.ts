/**
 * Ports for the processes of tests. They lie below the ephemeral range, and each test process has its own block, so
 * nothing takes a node's port while the node is down.
 *
 * A process claims a block by listening on its first port. Vitest's worker ids would not do, because they are sometimes
 * shared.
 */
import { findUsedPorts, planNodes, tryListen } from '../../tools/launcher/index.ts';

const firstPort = 11_000;
const blocks = 24;
/** All blocks end below the ports of `kvorum chaos`, which start at 21,000. */
const portsPerBlock = 400;

/** The first port of the block of this process. */
let block: Promise<number> | undefined;
/** Cycles through the block, so that ports are reused as late as possible. */
let next = 1;

/** Returns `count` ports that are free now. */
export async function freePorts(count: number): Promise<readonly number[]> {
  const ports: number[] = [];
  for (let tried = 0; tried < portsPerBlock && ports.length < count; tried++) {
    const port = await take(1);
    if (await areFree([port])) ports.push(port);
  }
  if (ports.length < count) throw new Error(`there are no ${count} free ports`);
  return ports;
}

/** Returns a base port for `up` with up to three nodes, all of whose ports are free now. */
export async function freeBasePort(nodes = 3): Promise<number> {
  const span = 1 + Math.max(...planNodes({ nodes, basePort: 0 }, '').flatMap((plan) => plan.ports));
  for (let tried = 0; tried < portsPerBlock; tried += span) {
    const basePort = await take(span);
    const ports = planNodes({ nodes, basePort }, '').flatMap((plan) => plan.ports);
    if (await areFree(ports)) return basePort;
  }
  throw new Error('no block of ports is free');
}

/** Returns the first of the next `count` consecutive ports of the block. */
async function take(count: number): Promise<number> {
  block ??= claimBlock();
  const first = await block;
  if (next + count > portsPerBlock) next = 1;
  next += count;
  return first + next - count;
}

/**
 * Claims a block until this process exits. The search starts at a block chosen by pid, so that blocks are seldom reused
 * at once.
 */
async function claimBlock(): Promise<number> {
  for (let tried = 0; tried < blocks; tried++) {
    const first = firstPort + ((process.pid + tried) % blocks) * portsPerBlock;
    const claim = await tryListen(first);
    claim?.unref();
    if (claim !== undefined) return first;
  }
  throw new Error(`all ${blocks} blocks of ports belong to other processes`);
}

async function areFree(ports: readonly number[]): Promise<boolean> {
  return (await findUsedPorts(ports)).length === 0;
}
