/** The Admin service's calls for continuous backup. Any node serves them. */
import { backupLimits, type BackupProbe } from '../../../api/index.ts';
import type { ContinuousBackupPort } from '../../../service/index.ts';
import { isCount } from '../../../base/brand.ts';
import type { MonotonicMs } from '../../../base/brand.ts';
import type { MethodHandler } from '../../../net/index.ts';
import * as wire from '../../../protos/gen/admin.ts';
import type { BackupSetting } from '../../../api/model/index.ts';
import { decodeAdminMessage } from '../../codec/admin-codec.ts';
import { requireValid } from '../../../api/wire/index.ts';

type Handler = (request: Uint8Array, deadline: MonotonicMs) => Promise<Uint8Array>;

export function continuousBackupMethods(
  backup: ContinuousBackupPort | undefined,
  authorized: (handle: Handler) => MethodHandler,
): Readonly<Record<string, MethodHandler>> {
  if (backup === undefined) return {};
  return {
    ProbeBackupTarget: authorized(async (request, deadline) => {
      const { nodeIds, report } = await backup.probe(decodeProbe(request), deadline);
      return wire.ProbeBackupTargetResponse.encode({
        nodeIds: [...nodeIds],
        report: report ? { ...report, warnings: [...report.warnings] } : undefined,
      }).finish();
    }),
    StartBackup: authorized(async (request, deadline) => {
      await backup.start(decodeSetting(request), deadline);
      return wire.StartBackupResponse.encode({}).finish();
    }),
    StopBackup: authorized(async (request, deadline) => {
      decodeAdminMessage(request, (source) => wire.StopBackupRequest.decode(source));
      await backup.stop(deadline);
      return wire.StopBackupResponse.encode({}).finish();
    }),
  };
}

export function decodeProbe(request: Uint8Array): BackupProbe {
  const { target, probeId, remove } = decodeAdminMessage(request, (source) =>
    wire.ProbeBackupTargetRequest.decode(source),
  );
  requireValid(/^[\da-f]{16}$/.test(probeId), 'probe_id must be 16 hex digits.');
  return { target: requireTarget(target), id: probeId, removes: remove };
}

/** Errors do not repeat a target or recipient, which may hold a secret by mistake. */
export function decodeSetting(request: Uint8Array): BackupSetting {
  const { target, everyMs, keepMs, recipients } = decodeAdminMessage(request, (source) =>
    wire.StartBackupRequest.decode(source),
  );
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
  return { target: requireTarget(target), everyMs, keepMs, recipients };
}

function requireTarget(target: string): string {
  const { targetCharactersMax } = backupLimits;
  requireValid(
    target.length <= targetCharactersMax && !/\p{Cc}/u.test(target),
    `The target must be one line of at most ${targetCharactersMax} characters.`,
  );
  requireValid(
    /^(?:\/|s3:\/\/[\w.-]+(?:\/[^?]*)?$)/.test(target),
    'The target must be an absolute directory or s3://BUCKET/PREFIX, without credentials.',
  );
  return target;
}
