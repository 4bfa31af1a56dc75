/**
 * A node has V8 optimize its code early (cmd/serve/v8-tuning.ts). That takes half of the CPU time of a node that lives
 * for a few hundred calls, so the nodes of most tests optimize only their hottest code. Tests that bound time or memory,
 * and soaks, keep the shipped tuning.
 */

/** V8's default is 3. */
const ticks = 60;

/** Adds the flag when the node sets its own, because with an earlier flag Node.js would discard its code cache. */
const preload = `
if (process.argv[2] === 'start' && process.version.startsWith('v20.')) {
  const v8 = process.getBuiltinModule('node:v8');
  const set = v8.setFlagsFromString;
  v8.setFlagsFromString = (flag) => {
    set(flag);
    if (flag.startsWith('--interrupt-budget=')) set('--ticks-before-optimization=${ticks}');
  };
  process.getBuiltinModule('node:module').syncBuiltinESMExports();
}`;

/** Returns the variables for a node, or for a command that starts nodes. */
export function lateOptimizer(): Readonly<Record<string, string>> {
  // oxlint-disable-next-line node/no-process-env -- set by vitest.config.ts
  const { TESTS_OPTIMIZE_LATE, NODE_OPTIONS = '' } = process.env;
  if (TESTS_OPTIMIZE_LATE !== 'yes') return {};
  const url = `data:text/javascript,${encodeURIComponent(preload)}`;
  return { NODE_OPTIONS: `${NODE_OPTIONS} --import=${url}` };
}
