/** Chooses a node's memory budget from its setting and its container's limit, and logs the choice. */
import type { Logger } from '../../base/logger.ts';
import { memoryBudgetBytesMin } from '../../base/memory-budget.ts';

type Sources = {
  readonly settingBytes: number | undefined;
  /** From `process.constrainedMemory()`, which reports no limit as undefined, 0 or a huge number. */
  readonly limitBytes: number | undefined;
  readonly machineBytes: number;
};

/** Returns undefined if the node has no budget. */
export function chooseBudget(
  { settingBytes, limitBytes = 0, machineBytes }: Sources,
  logger: Pick<Logger, 'info' | 'warn'>,
): number | undefined {
  const hasLimit = limitBytes > 0 && limitBytes <= machineBytes;
  if (settingBytes === undefined && !hasLimit) return undefined;
  // A small limit is no error, because a node with little load runs within it.
  const budgetBytes = settingBytes ?? Math.max(limitBytes, memoryBudgetBytesMin);
  const source = settingBytes === undefined ? 'container limit' : 'memory-budget';
  logger.info({ budgetBytes, source }, 'using a memory budget');
  const availableBytes = hasLimit ? limitBytes : machineBytes;
  if (budgetBytes > availableBytes) {
    logger.warn({ budgetBytes, availableBytes }, 'the memory budget exceeds the available memory');
  }
  return budgetBytes;
}
