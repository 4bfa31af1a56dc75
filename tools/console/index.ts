/**
 * The web console: a client of a cluster or of an embedded directory, which adds nothing to a node.
 *
 *   server/   the HTTP server. It holds the token; each folder has the routes and JSON types of one area
 *   ui/       the React application, which is bundled into dist/tools/console/public
 */
export { connectToCluster, connectToEmbedded } from './server/backend.ts';
export type { Backend, Controls } from './server/backend.ts';
export type { ControlAction, ControlsState, NodeControlState } from './server/cluster/types.ts';
export { oneFileName, readOneFile } from './server/connect/one-file.ts';
export { findAddresses } from './server/connect/routes.ts';
export { startConsole } from './server/listen.ts';
export type { ConsoleOptions, RunningConsole } from './server/listen.ts';
