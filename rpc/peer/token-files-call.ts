/** Both sides of the peer port's call TokenFiles. */
import type { Clock } from '../../base/clock.ts';
import * as wire from '../../protos/gen/raft.ts';
import { peerMethods, type CallPeer } from './channel.ts';
import { decodeCopy } from './codec/raft-codec.ts';

/** Enough for a connection with TLS to another continent. */
const timeoutMs = 5000;

export type TokenFilesReport = wire.TokenFilesResponse;

export function encodeTokenFiles(report: TokenFilesReport): Uint8Array {
  return wire.TokenFilesResponse.encode(report).finish();
}

/** Throws as `CallPeer` does. Release 0.6.0 lacks the call, and so counts as unreachable. */
export async function fetchTokenFiles(
  address: string,
  { callPeer, clock }: { readonly callPeer: CallPeer; readonly clock: Clock },
): Promise<TokenFilesReport> {
  const bytes = wire.TokenFilesRequest.encode({}).finish();
  const call = { address, method: peerMethods.tokenFiles, bytes, timeoutMs };
  return decodeCopy(wire.TokenFilesResponse, await callPeer(call, clock));
}
