/** Admin calls for continuous backup. All are idempotent, and reject with `KvorumCallError`. */
import type { BackupProbe, Method, ProbeResult } from '../../../api/index.ts';
import { adminMethods } from '../../../api/index.ts';
import type { BackupPoint, BackupSetting } from '../../../api/model/index.ts';
import { asLogIndex } from '../../../base/brand.ts';
import type { AdminClient } from './admin-client.ts';
import { call } from './call.ts';

export class ContinuousBackupClient {
  readonly #open: (endpoint: string | undefined) => AdminClient;

  /** `open` returns a new client for one node, or else for the cluster. */
  constructor(open: (endpoint: string | undefined) => AdminClient) {
    this.#open = open;
  }

  /** Makes the node at `endpoint` write its probe. */
  async probe(endpoint: string, { target, id, removes }: BackupProbe): Promise<ProbeResult> {
    const request = { target, probeId: id, remove: removes };
    return await this.#call(adminMethods.ProbeBackupTarget, request, endpoint);
  }

  async start(setting: BackupSetting & { readonly noEncrypt?: boolean }): Promise<void> {
    await this.#call(adminMethods.StartBackup, setting);
  }

  /** Returns the newest acknowledged change that the target cannot restore yet, in the group of the node at `endpoint`. */
  async findUnshipped(endpoint: string): Promise<BackupPoint | undefined> {
    const { last } = await this.#call(adminMethods.FindUnshipped, {}, endpoint);
    return last && { ...last, index: asLogIndex(last.index) };
  }

  async stop(options: { readonly atOnce: boolean }): Promise<void> {
    await this.#call(adminMethods.StopBackup, options);
  }

  async #call<In, Out>(method: Method<In, Out>, request: In, endpoint?: string): Promise<Out> {
    const admin = this.#open(endpoint);
    try {
      return await call(admin, method, request);
    } finally {
      admin.close();
    }
  }
}
