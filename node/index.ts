/**
 * Wires a node: data directory, log, state machine, Raft, and the services for peers and clients. `startNode` is the only
 * wiring: `cmd/serve` adds listeners, `embedded/` runs it inside a client's process, and `verify/sim/` gives it simulated ports.
 *
 * Nothing here opens a socket, reads the environment or exits the process: a fatal error goes to the caller's `onFatal`.
 */
export { DataDirectory } from './data-directory.ts';
export { systemStats } from './disk/disk-usage.ts';
export { isDataDirectory, openEmbeddedNode } from './embedded/embedded.ts';
export { giveUpDirectory, needsNewIdentity } from './heal/give-up-directory.ts';
export { openMemoryNode } from './embedded/memory.ts';
export { startNode } from './node.ts';
export type { NodeParts } from './node.ts';
export { OpenResources } from './open-resources.ts';
export { defaultSettings } from './default-settings.ts';
export type { Admission, NodeObserver, NodeSettings, RaftTransport } from './ports.ts';
export {
  openEngines,
  requireEmptyDirectory,
  detachedGroupOf,
  sealSeed,
  seedDataDirectory,
} from './seed.ts';
export { chooseSource, isMajority } from './recover/ranking.ts';
export type { Source } from './recover/ranking.ts';
export { reseedFrom } from './recover/reseed.ts';
export { inspectSurvivor, lockSurvivor } from './recover/survivor.ts';
export type { Survivor } from './recover/survivor.ts';
export { repairState } from './repair/state-repair.ts';
export { OverloadWatch } from './health/overload-watch.ts';
