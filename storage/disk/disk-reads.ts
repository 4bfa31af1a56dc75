/**
 * Shows whether the calling thread has read from a disk. The count of the whole process is only a fallback, because
 * it always rises on a busy node: compactions and the scrub read, and so does the file system during writes.
 */
import { readFileSync } from 'node:fs';
import { realDeno } from '../../base/runtime.ts';

type Sources = {
  readonly countOfProcess: () => number;
  /** Throws except on Linux. */
  readonly readThreadFile: (name: 'stat' | 'io') => string;
};

const system: Sources = {
  countOfProcess: () => {
    // Other runtimes may lack the call, or ask for a permission.
    if (realDeno !== undefined || !('resourceUsage' in process)) return 0;
    const { majorPageFault, fsRead } = process.resourceUsage();
    return majorPageFault + fsRead;
  },
  readThreadFile: (name) => readFileSync(`/proc/thread-self/${name}`, 'latin1'),
};

/** The counter's result has no unit, and changes with each read. */
export function diskReadCounter(sources: Sources = system): () => number {
  let [ofProcess, count] = [0, 0];
  return () => {
    const before = ofProcess;
    ofProcess = sources.countOfProcess();
    // The count of the thread costs several times more to get.
    if (ofProcess !== before) count = countOfThread(sources) ?? ofProcess;
    return count;
  };
}

function countOfThread({ readThreadFile }: Sources): number | undefined {
  try {
    // The tenth field after the thread's name, which may hold any character.
    const majorFaults = readThreadFile('stat').split(') ').at(-1)?.split(' ')[9];
    const bytes = /^read_bytes: (\d+)$/m.exec(readThreadFile('io'))?.[1];
    const count = Number(majorFaults) + Number(bytes);
    return Number.isNaN(count) ? undefined : count;
  } catch {
    return undefined;
  }
}
