/**
 * The client's refusal of a node before 0.6.0, which would ignore fields of a request. The handshake of each route decides: `Identify`,
 * or the metadata of a URL. `fetch` has no handshake, so the web client relies on such a node to refuse what the node lacks.
 */
import { adminMethods } from '../../api/methods.ts';
import { findOldRelease, firstClusterVersion } from '../../api/model/index.ts';
import { grpcCodes } from '../../base/error-codes.ts';
import { KvorumCallError } from '../core/errors.ts';

/** See IdentifyResponse in protos/kv.proto. Nodes up to 0.6.0 report only `clusterVersion`. */
export type Versions = { readonly clusterVersion: number; readonly latestClusterVersion: number };

/** Of a node that lacks the method. */
export const withoutIdentify: Versions = { clusterVersion: 0, latestClusterVersion: 0 };

/** What `kvorum status` calls. An upgrade reads the cluster version with that command, before it restarts a node. */
export const statusPaths: ReadonlySet<string> = new Set([
  adminMethods.Status.path,
  adminMethods.ListGroups.path,
]);

/** Returns the refusal, if the client must not use the node. With `hasOthers`, another endpoint may serve the call. */
export function findTooOld(
  endpoint: string,
  versions: Versions | undefined,
  hasOthers = false,
): KvorumCallError | undefined {
  if (versions === undefined) return undefined;
  const version = Math.max(versions.clusterVersion, versions.latestClusterVersion);
  const message = findOldRelease(endpoint, version);
  if (message === undefined) return undefined;
  return new KvorumCallError(message, {
    code: 'UPGRADE_REQUIRED',
    // A new or wiped node of 0.6.0 begins at the first version, and reports each later one while it replays the log.
    retryable: hasOthers || version === firstClusterVersion,
    outcome: 'not-applied',
    grpcCode: grpcCodes.FAILED_PRECONDITION,
    endpoint,
  });
}
