import { backupMethods } from '../../../api/methods.ts';
import type { Clock } from '../../../base/clock.ts';
import { SaveRequest, SaveResponse, type ISaveRequest } from '../../../protos/gen/backup.ts';
import { requireConnection } from '../attempt.ts';
import type { ClientChannel } from '../transport.ts';

export type BackupRequest = ISaveRequest & {
  /** Defaults to the whole cluster. */
  readonly database: string | undefined;
  /** The node's group, if the cluster has several. */
  readonly group?: string | undefined;
  /** Gets each message before its data is yielded. */
  readonly onMessage?: (message: SaveResponse) => void;
  readonly signal: AbortSignal;
};

/**
 * Yields the bytes of a full backup from one node, and closes the channel. Rejects with `KvorumCallError`. It has no
 * deadline: the channel's pings detect a node that has stopped responding.
 */
export async function* streamBackup(
  channel: ClientChannel,
  { database = '', signal, onMessage, ...fields }: BackupRequest,
  clock: Clock,
): AsyncGenerator<Uint8Array, void, undefined> {
  const request = SaveRequest.encode({ database, ...fields }).finish();
  const timing = { deadline: Infinity, signal };
  try {
    await requireConnection(channel, Infinity, clock);
    for await (const message of channel.stream(backupMethods.Save.path, request, timing)) {
      const response = SaveResponse.decode(message);
      onMessage?.(response);
      if (response.data.length > 0) yield response.data;
    }
  } finally {
    channel.close();
  }
}
