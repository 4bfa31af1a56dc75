/**
 * Lets V8 optimize the code of a node sooner. Most of it runs once for each round of replication, a thousand times a second, and
 * by default stays unoptimized for many seconds of load: after each start, and again when a follower becomes the leader.
 */
import { setFlagsFromString } from 'node:v8';

/** Bytes of bytecode that a function runs between two looks at how hot it is; V8 11 has 67 584. */
const interruptBudget = 12_000;

/**
 * To be called when the modules are loaded, since Node.js takes its cached code only with the flags that it was made with. Does
 * nothing but on the V8 of Node.js 20: later ones count otherwise, and would complain of the flag.
 */
export function compileEarly(versionOfV8: string, setFlags = setFlagsFromString): void {
  if (versionOfV8.startsWith('11.3.')) setFlags(`--interrupt-budget=${interruptBudget}`);
}
