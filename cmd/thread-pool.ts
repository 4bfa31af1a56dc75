/** Finds the size of libuv's thread pool, which the launcher sets (scripts/bundle.mjs). No interface reports that size. */
import { readdir } from 'node:fs/promises';

const threadsMax = 1024;

type Facts = {
  /** The value of UV_THREADPOOL_SIZE. */
  readonly setting: string | undefined;
  readonly nodeOptions: string;
  readonly processThreads: number | undefined;
};

/** Returns undefined if the pool may have started before the variable was set, and so has its default size. */
export function findPoolSize({
  setting = '',
  nodeOptions,
  processThreads,
}: Facts): number | undefined {
  if (!/^\d+$/.test(setting)) return undefined;
  const size = Math.min(Number(setting), threadsMax);
  const hasPreloads = /(?:^| )(?:-r|--require|--import|--(?:experimental-)?loader)\b/.test(
    nodeOptions,
  );
  return (processThreads === undefined ? !hasPreloads : processThreads > size) ? size : undefined;
}

/** Starts the pool. Returns undefined except on Linux. */
export async function countProcessThreads(): Promise<number | undefined> {
  return (await readdir('/proc/self/task').catch(() => undefined))?.length;
}
