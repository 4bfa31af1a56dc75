import { backupMethods } from '../../../api/methods.ts';
import type { Clock } from '../../../base/clock.ts';
import { SaveRequest, SaveResponse } from '../../../protos/gen/backup.ts';
import { requireConnection } from '../attempt.ts';
import { explainUnknownMethod } from '../older-nodes.ts';
import type { ClientChannel } from '../transport.ts';

export type BackupRequest = {
  /** Defaults to the whole cluster. */
  readonly database: string | undefined;
  /** The node's group, if the cluster has several. */
  readonly group?: string | undefined;
  readonly signal: AbortSignal;
};

/**
 * Yields the bytes of a full backup from one node, and closes the channel. Rejects with `KvorumCallError`. It has no
 * deadline: the channel's pings detect a node that has stopped responding.
 */
export async function* streamBackup(
  channel: ClientChannel,
  { database = '', group, signal }: BackupRequest,
  clock: Clock,
): AsyncGenerator<Uint8Array, void, undefined> {
  const request = SaveRequest.encode({ database, group }).finish();
  const timing = { deadline: Infinity, signal };
  try {
    await requireConnection(channel, Infinity, clock);
    for await (const message of channel.stream(backupMethods.Save.path, request, timing)) {
      const { data } = SaveResponse.decode(message);
      if (data.length > 0) yield data;
    }
  } catch (error) {
    throw explainUnknownMethod(error, 'save a backup');
  } finally {
    channel.close();
  }
}
