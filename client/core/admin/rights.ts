/** Asks a node what the client's token may do. */
import * as wire from '../../../protos/gen/kv.ts';
import { grpcCodes } from '../../../base/error-codes.ts';
import type { AdminClient } from './admin-client.ts';
import { KvorumCallError } from '../errors.ts';

/** Returns undefined if the node is older than release 0.3.0. */
export async function askIsReadOnly(
  client: Pick<AdminClient, 'call'>,
): Promise<boolean | undefined> {
  try {
    const path = '/kvorum.kv.v1.KV/Probe';
    const response = await client.call(path, new Uint8Array(), ({ retryable }) => retryable);
    return wire.ProbeResponse.decode(response).isReadOnly ?? undefined;
  } catch (error) {
    if (error instanceof KvorumCallError && error.grpcCode === grpcCodes.UNIMPLEMENTED)
      return undefined;
    throw error;
  }
}
