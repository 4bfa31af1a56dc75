/** Chooses a node's memory budget from its setting, its container's limit or its machine's memory. */
import { totalmem } from 'node:os';
import type { Logger } from '../../base/logger.ts';
import { memoryBudgetBytesMin } from '../../base/memory-budget.ts';

const mib = 1024 * 1024;
/** What a client thread takes under load. */
const threadBytes = 128 * mib;
/** The operating system and its services need the rest of a machine. */
const machinePart = 3 / 4;
/** The sizes without a budget fit into this. */
const roomyBytes = 1024 * mib;
/** A small machine needs its other memory for the page cache. */
const machineBudgetBytesMax = 512 * mib;

export type HostMemory = {
  /** Of the container; undefined if there is no limit. */
  readonly limitBytes: number | undefined;
  readonly machineBytes: number;
};

export type Budget = {
  readonly wholeBudgetBytes: number | undefined;
  /** What the client threads leave. This sizes the parts. */
  readonly memoryBudgetBytes: number | undefined;
};

export function readHostMemory(): HostMemory {
  // No limit is reported as undefined, 0 or a huge number.
  const [limitBytes, machineBytes] = [process.constrainedMemory(), totalmem()];
  return {
    limitBytes: limitBytes > 0 && limitBytes <= machineBytes ? limitBytes : undefined,
    machineBytes,
  };
}

/** Returns the budget for each of the host's nodes, or undefined if the host has room for the sizes without a budget. */
export function divideMemory(
  { limitBytes, machineBytes }: HostMemory,
  { nodes = 1, threads = 0 }: { readonly nodes?: number; readonly threads?: number },
): number | undefined {
  let bytes = (limitBytes ?? machineBytes * machinePart) / nodes;
  if (limitBytes === undefined) {
    if (bytes >= roomyBytes + threads * threadBytes) return undefined;
    bytes = Math.min(bytes, machineBudgetBytesMax + threads * threadBytes);
  }
  // Too little memory is no error, because a node with little load runs within it.
  return Math.max(Math.floor(bytes), memoryBudgetBytesMin);
}

/** Also logs the choice. */
export function chooseBudget(
  settings: {
    readonly memoryBudgetBytes?: number | undefined;
    readonly clientThreads?: number | undefined;
  },
  host: HostMemory,
  logger: Pick<Logger, 'info' | 'warn'>,
): Budget {
  const { memoryBudgetBytes: settingBytes, clientThreads: threads = 0 } = settings;
  const budgetBytes = settingBytes ?? divideMemory(host, { threads });
  if (budgetBytes === undefined)
    return { wholeBudgetBytes: undefined, memoryBudgetBytes: undefined };
  const ofHost = host.limitBytes === undefined ? 'machine memory' : 'container limit';
  const source = settingBytes === undefined ? ofHost : 'memory-budget';
  logger.info({ budgetBytes, source }, 'using a memory budget');
  const availableBytes = host.limitBytes ?? host.machineBytes;
  if (budgetBytes > availableBytes) {
    logger.warn({ budgetBytes, availableBytes }, 'the memory budget exceeds the available memory');
  }
  const neededBytes = memoryBudgetBytesMin + threads * threadBytes;
  if (budgetBytes < neededBytes)
    logger.warn(
      { budgetBytes, neededBytes },
      'the memory budget has no room for the client threads',
    );
  const memoryBudgetBytes = Math.max(budgetBytes - threads * threadBytes, memoryBudgetBytesMin);
  return { wholeBudgetBytes: budgetBytes, memoryBudgetBytes };
}
