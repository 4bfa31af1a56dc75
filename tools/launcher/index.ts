/**
 * Local clusters of real processes, for `kvorum up`, chaos runs, tests and benchmarks. `plan` computes names, ports and arguments,
 * `process` spawns, controls and stops a process, and `ports` and `poll` await readiness. Restart policy is left to the caller.
 * `redirects` and `routes` send a process's connections elsewhere, such as through a `link`, for delays and faults that need no root.
 * `regions` spreads a cluster over the world, and `region-links` delays it accordingly.
 */
export { planGroups } from './groups.ts';
export { Link, LinkState, noLinkFaults } from './link.ts';
export type { LinkFaults } from './link.ts';
export { planCluster, planJoiningNode, planNodes, portsOf } from './plan.ts';
export type { ClusterShape, NodeLaunch, NodePlan } from './plan.ts';
export { poll, waitFor } from './poll.ts';
export { findUsedPorts, tryListen } from './ports.ts';
export {
  buildRoot,
  findArchiveLauncher,
  kvorumProgram,
  localClusterVariable,
  LocalProcess,
  nodeCommand,
} from './process.ts';
export type { ProcessExit } from './process.ts';
export { dialDirectly, redirectConnections } from './redirects.ts';
export { RegionLinks } from './region-links.ts';
export {
  defaultRoundTripMs,
  electionTimeoutFor,
  isKnownRegion,
  placeInRegions,
  roundTripBetween,
  spreadNodes,
} from './regions.ts';
export { launchWithRoutes } from './routes.ts';
export type { Routes } from './routes.ts';
