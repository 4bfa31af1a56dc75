/** Tells the operator who adds a member whether that member could continue the backup. */
import type { NodeId } from '../../base/brand.ts';
import { pause } from '../../base/clock.ts';
import {
  backupOf,
  checkBackupTarget,
  explainUnchecked,
  viewCluster,
} from '../../tools/doctor/index.ts';
import type { Context } from '../common/context.ts';

/** A node without credentials first asks for those of its machine, which takes seconds. */
const waitMsMax = 15_000;
const pollMs = 250;

/** Returns the warnings. It never fails, because the change is made. */
export async function checkNewMember(
  { client, clock, options }: Context,
  { name, nodeId }: { readonly name: string; readonly nodeId: NodeId },
  mayWait: boolean,
): Promise<readonly string[]> {
  const endsAt = clock.monotonic() + (mayWait ? waitMsMax : 0);
  for (;;) {
    const view = await viewCluster(client, options.endpoints);
    const member = view.members.find(
      (each) => each.status?.nodeId === nodeId || each.name === name,
    );
    if (backupOf(view) === undefined) return [];
    const skipped = (reason: string): readonly string[] => [
      `not examined: whether ${name} can use the backup's target (${reason}); run kvorum doctor later`,
    ];
    if (member === undefined) return skipped('no response');
    if (view.leader?.nodeId === nodeId) return skipped('it is the leader already');
    const unchecked = explainUnchecked(member, view);
    if (unchecked === undefined) {
      return checkBackupTarget(view)
        .filter(({ severity, nodes }) => severity !== 'note' && nodes.includes(member.name))
        .map(({ problem, remedy, command }) => `${problem}. ${remedy} ${command}`);
    }
    if (!unchecked.isPending || clock.monotonic() >= endsAt) return skipped(unchecked.reason);
    await pause(clock, pollMs);
  }
}
