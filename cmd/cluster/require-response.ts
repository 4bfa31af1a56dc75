import { describeWaits, type ClusterView } from '../../tools/doctor/index.ts';
import { CommandError } from '../common/errors.ts';
import type { GlobalOptions } from '../common/global-options.ts';
import { exitCodes } from '../exit-codes.ts';

export function requireResponse(view: ClusterView, { endpoints }: GlobalOptions): void {
  if (view.members.length > 0) return;
  const reason = view.refusal ?? view.connectionError;
  // For scripts, a node that refuses for load is unavailable.
  if (reason !== undefined && reason.code !== 'OVERLOADED') throw reason;
  const silence =
    view.waiting === undefined
      ? `no node responded at ${endpoints.join(', ')}; start one, or check --endpoint`
      : describeWaits(view.waiting);
  throw new CommandError(
    reason === undefined ? silence : `${reason.message}. An admin token has a share of its own`,
    { exitCode: exitCodes.unavailable, code: 'UNAVAILABLE' },
  );
}
