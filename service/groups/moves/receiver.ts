/** What the target's leader does for the sender of a database. It keeps nothing in memory, so the next one can go on. */
import { GroupConflictError } from '../../../api/index.ts';
import { asSlot, type DatabaseNumber, type Term } from '../../../base/brand.ts';
import {
  acquiredIn,
  decodeMessage,
  deriveNumber,
  isCompleteCopy,
  groupWire as wire,
} from '../../../storage/index.ts';
import type { GroupContext } from '../context.ts';

/** Beyond these, the activation fails, and the source serves the database again. */
const clockWaitMsMax = 1000;
const sealAgeMsMax = 60_000;

export async function receiveStep(
  context: GroupContext,
  term: Term,
  step: wire.MoveStep,
): Promise<wire.IGroupResponse> {
  const { node, disk, machine } = context.deps;
  const storesMore = step.action === 'arrive' || step.action === 'copy';
  // An unknown step would stop every node that applies it.
  const isDecision =
    step.action === 'activate' || step.action === 'abort' || step.action === 'surrender';
  if (!storesMore && !isDecision)
    throw new GroupConflictError('the target does not know this step of a move');
  if (storesMore && (node.fullDisks.length > 0 || disk().isTight))
    throw new GroupConflictError(`group ${context.own.name} is short of disk space`);
  const earlyMs = (step.activate?.sealedMs ?? 0) - context.logTime;
  // The clock may have jumped since the sender compared the clocks.
  if (step.action === 'activate' && -earlyMs > sealAgeMsMax)
    throw new GroupConflictError(
      `group ${context.own.name} has a log clock that is far ahead of the seal`,
    );
  if (earlyMs > 0 && earlyMs <= clockWaitMsMax) await context.pause(earlyMs + 2);
  const { outcome } = await context.change(term, { step: inFreeSlot(context, step) });
  const received = describeReceived(context, step);
  return { outcome, received, slot: machine.catalog.slots.of(step.database) };
}

function describeReceived(context: GroupContext, step: wire.MoveStep): wire.IReceived | undefined {
  const { state, epoch, batches, digest, position } = context.directory.ownershipOf(step.database);
  if (state !== 'arriving' || epoch !== step.epoch) return undefined;
  return step.action === 'arrive' && position !== undefined
    ? { batches, digest, position: decodeMessage(wire.ScanPosition, position) }
    : { batches, digest };
}

function inFreeSlot({ deps }: GroupContext, step: wire.MoveStep): wire.IMoveStep {
  const { catalog } = deps.machine;
  if (step.action !== 'arrive' || !catalog.isSlotInUse(asSlot(step.arrive))) return step;
  const { database, epoch } = step;
  if (catalog.slots.ownerOf(asSlot(step.arrive)) === database) return step;
  const isTaken = (each: number): boolean =>
    catalog.isLive(each) || catalog.isSlotInUse(asSlot(each));
  return { database, epoch, arrive: deriveNumber(`${database} ${epoch}`, isTaken) };
}

export function inspect(context: GroupContext, database: DatabaseNumber): wire.IInspection {
  const { catalog } = context.deps.machine;
  const held = catalog.directory.ownershipOf(database);
  return {
    isOwner: catalog.isLive(database) && catalog.directory.serves(database),
    isBackedUp: context.hasBackedUp(catalog.slots.replacedAt(database)),
    hasCopy: isCompleteCopy(held),
    ownedEpoch: acquiredIn(held),
    sealedMs: isCompleteCopy(held) ? held.sealedMs : 0,
    nowMs: Math.floor(context.logTime),
  };
}
