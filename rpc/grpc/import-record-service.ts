/** The handlers of the KV service for import records. */
import { InvalidRequestError } from '../../api/index.ts';
import type { MonotonicMs } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import { invariant } from '../../base/invariant.ts';
import type * as wire from '../../protos/gen/kv.ts';
import { ClientData, type Gateway, type Grant } from '../../service/index.ts';
import { findImportRecordProblem, readImportRecord } from '../../storage/index.ts';
import { toRefusalError } from '../codec/refusals.ts';
import type { QueueService } from './queue-service.ts';

type Deps = {
  readonly clock: Clock;
  readonly gateway: Gateway;
  readonly queues: Pick<QueueService, 'read'>;
};

export class ImportRecordService {
  readonly #queues: Deps['queues'];
  readonly #data: ClientData;

  constructor(deps: Deps) {
    this.#queues = deps.queues;
    this.#data = new ClientData(deps);
  }

  async getImportRecord(
    { id }: wire.GetImportRecordRequest,
    deadline: MonotonicMs,
    access: Grant,
  ): Promise<wire.IGetImportRecordResponse> {
    validate(id);
    const record = await this.#queues.read(access, deadline, (view, slot) =>
      readImportRecord(view, slot, id),
    );
    return { record };
  }

  async setImportRecord(
    { id, record }: wire.SetImportRecordRequest,
    deadline: MonotonicMs,
    access: Grant,
  ): Promise<wire.ISetImportRecordResponse> {
    validate(id, record);
    const command = { kind: 'setImportRecord', database: access.database, id, record } as const;
    const result = await this.#data.write(access, command, { deadline });
    if (result.kind === 'rejected') throw toRefusalError(result);
    invariant(result.kind === 'importRecordSet', 'setImportRecord returned another kind of result');
    return {};
  }
}

function validate(id: string, record?: Uint8Array): void {
  const problem = findImportRecordProblem(id, record);
  if (problem !== undefined) throw new InvalidRequestError(problem);
}
