/** Admin calls for continuous backup. All are idempotent, and reject with `KvorumCallError`. */
import type { BackupProbe, ProbeResult } from '../../../api/index.ts';
import * as wire from '../../../protos/gen/admin.ts';
import { grpcCodes } from '../../../base/error-codes.ts';
import type { BackupSetting } from '../../../api/model/index.ts';
import type { AdminClient } from './admin-client.ts';
import { KvorumCallError } from '../errors.ts';
import { explainOlderNode } from '../older-nodes.ts';

export class ContinuousBackupClient {
  readonly #open: (endpoint: string | undefined) => AdminClient;

  /** `open` returns a new client for one node, or else for the cluster. */
  constructor(open: (endpoint: string | undefined) => AdminClient) {
    this.#open = open;
  }

  /** Makes the node at `endpoint` write its probe. */
  async probe(endpoint: string, { target, id, removes }: BackupProbe): Promise<ProbeResult> {
    const request = wire.ProbeBackupTargetRequest.encode({ target, probeId: id, remove: removes });
    const response = await this.#call('ProbeBackupTarget', request.finish(), endpoint);
    const { nodeIds, report } = wire.ProbeBackupTargetResponse.decode(response);
    if (!report) return { nodeIds };
    const { warnings, keptMs, isEncrypted } = report;
    return {
      nodeIds,
      report: { warnings: warnings ?? [], keptMs: keptMs ?? 0, isEncrypted: isEncrypted ?? false },
    };
  }

  async start(setting: BackupSetting): Promise<void> {
    const request = { ...setting, recipients: [...setting.recipients] };
    await this.#call('StartBackup', wire.StartBackupRequest.encode(request).finish());
  }

  async stop(): Promise<void> {
    await this.#call('StopBackup', wire.StopBackupRequest.encode({}).finish());
  }

  async #call(method: string, request: Uint8Array, endpoint?: string): Promise<Uint8Array> {
    const admin = this.#open(endpoint);
    try {
      return await admin.call(
        `/kvorum.admin.v1.Admin/${method}`,
        request,
        ({ retryable, code }) => retryable || code === 'OUTCOME_UNKNOWN',
      );
    } catch (error) {
      const isUnknown =
        error instanceof KvorumCallError && error.grpcCode === grpcCodes.UNIMPLEMENTED;
      throw isUnknown ? explainOlderNode(error, 'take backups') : error;
    } finally {
      admin.close();
    }
  }
}
