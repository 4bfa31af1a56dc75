import { describeWaits, type ClusterView } from '../../tools/doctor/index.ts';
import { CommandError } from '../common/errors.ts';
import type { GlobalOptions } from '../common/global-options.ts';
import { exitCodes } from '../exit-codes.ts';

export function requireResponse(view: ClusterView, { endpoints }: GlobalOptions): void {
  if (view.members.length > 0) return;
  const reason = view.refusal ?? view.connectionError;
  if (reason !== undefined) throw reason;
  throw new CommandError(
    view.waiting === undefined
      ? `no node responded at ${endpoints.join(', ')}; start one, or check --endpoint`
      : describeWaits(view.waiting),
    { exitCode: exitCodes.unavailable, code: 'UNAVAILABLE' },
  );
}
