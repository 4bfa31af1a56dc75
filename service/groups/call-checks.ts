/** What a caller checks of a call between groups: the version that the callee needs, and the callee's response (N-9). */
import { oldestClusterVersion } from '../../api/model/index.ts';
import { KvorumError } from '../../base/errors.ts';
import {
  clusterVersionOf,
  decodeCommand,
  decodeCommandResult,
  findDirectoryProblem,
  groupWire as wire,
  versionOfChange,
} from '../../storage/index.ts';
import { tryDecode } from '../kv/proposal-outcomes.ts';

/** Returns the cluster version of what the callee would propose. The request is this node's own, so it is valid. */
export function versionOfRequest({ write, step }: wire.IGroupRequest): number {
  const command = write && decodeCommand(write);
  if (command && !('term' in command)) return clusterVersionOf(command);
  if (!step) return oldestClusterVersion;
  return versionOfChange(wire.GroupChange.decode(wire.GroupChange.encode({ step }).finish()));
}

/** Returns what is wrong with a response that reports success, if anything. */
export function findResponseProblem(
  { write, create, listLoaded, describe, pull }: wire.IGroupRequest,
  { result, description, pulled }: wire.GroupResponse,
): string | undefined {
  if ((describe === true && !description) || (pull && !pulled)) return 'it is empty';
  if (
    (write ?? create ?? listLoaded) &&
    tryDecode(decodeCommandResult, result) instanceof KvorumError
  )
    return 'its result is malformed, or from a later release';
  return pulled && findDirectoryProblem(pulled.records);
}
