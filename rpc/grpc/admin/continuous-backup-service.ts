/** The Admin service's calls for continuous backup. Any node serves them. */
import { isAbsolute } from 'node:path';
import { backupLimits, hardwareKeysProblem, hasOnlyHardwareKeys } from '../../../api/index.ts';
import type { ClusterCatalog, ContinuousBackupPort } from '../../../service/index.ts';
import { isCount, type MonotonicMs } from '../../../base/brand.ts';
import type * as wire from '../../../protos/gen/admin.ts';
import type { BackupSetting } from '../../../api/model/index.ts';
import { requireValid } from '../../../api/wire/index.ts';
import type { Action } from '../routes.ts';

export class ContinuousBackupService {
  readonly #backup: ContinuousBackupPort;
  readonly #groups: ClusterCatalog | undefined;

  constructor(backup: ContinuousBackupPort, groups?: ClusterCatalog) {
    this.#groups = groups;
    this.#backup = backup;
  }

  probeBackupTarget(
    request: wire.ProbeBackupTargetRequest,
  ): Action<Promise<wire.IProbeBackupTargetResponse>> {
    const { probeId: id, remove: removes } = request;
    requireValid(/^[\da-f]{16}$/.test(id), 'probe_id must be 16 hex digits.');
    const target = requireTarget(request.target);
    return {
      describe: () => ({ target, removes }),
      run: (deadline) => this.#backup.probe({ target, id, removes }, deadline),
    };
  }

  startBackup(request: wire.StartBackupRequest): Action<Promise<wire.IStartBackupResponse>> {
    const setting = decodeSetting(request);
    const { noEncrypt } = request;
    return {
      describe: () => setting,
      run: (deadline) =>
        this.#backup.start(setting, deadline, this.#groups, { noEncrypt }).then(() => ({})),
    };
  }

  async findUnshipped(
    _: wire.FindUnshippedRequest,
    deadline: MonotonicMs,
  ): Promise<wire.IFindUnshippedResponse> {
    return { last: await this.#backup.findUnshipped(deadline) };
  }

  stopBackup({ atOnce }: wire.StopBackupRequest): Action<Promise<wire.IStopBackupResponse>> {
    return {
      describe: () => ({}),
      run: (deadline) => this.#backup.stop(deadline, this.#groups, { atOnce }).then(() => ({})),
    };
  }
}

/** Errors do not repeat a target or recipient, which may hold a secret by mistake. */
function decodeSetting(request: wire.StartBackupRequest): BackupSetting {
  const { target, everyMs, keepMs, recipients } = request;
  const { periodMsMin, recipientsMax } = backupLimits;
  requireValid(
    [everyMs, keepMs].every((ms) => isCount(ms) && ms >= periodMsMin),
    `every_ms and keep_ms must be at least ${periodMsMin}.`,
  );
  requireValid(
    recipients.length <= recipientsMax,
    `At most ${recipientsMax} recipients are allowed.`,
  );
  requireValid(
    recipients.every((recipient) => /^age1[\da-z]+$/.test(recipient)),
    'A recipient must be a public age key, which begins with "age1".',
  );
  requireValid(!hasOnlyHardwareKeys(recipients), `${hardwareKeysProblem}. Add another recipient.`);
  return { target: requireTarget(target), everyMs, keepMs, recipients };
}

function requireTarget(target: string): string {
  const { targetCharactersMax } = backupLimits;
  requireValid(
    target.length <= targetCharactersMax && !/\p{Cc}/u.test(target),
    `The target must be one line of at most ${targetCharactersMax} characters.`,
  );
  requireValid(
    isAbsolute(target) || /^s3:\/\/[\w.-]+(?:\/[^?]*)?$/.test(target),
    'The target must be an absolute directory or s3://BUCKET/PREFIX, without credentials.',
  );
  return target;
}
