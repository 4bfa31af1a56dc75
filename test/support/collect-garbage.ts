/** For tests that look at what is kept in memory. */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc') as () => void;

/** Frees all memory that nothing refers to, now. */
export function collectGarbage(): void {
  collect();
  // V8 frees the bytes of dead buffers in another thread, for which only the next collection waits.
  collect();
}
