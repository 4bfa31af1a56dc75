/** Recognizes the steps of a move in a log. */
import type { Entry } from '../../../raft/index.ts';
import { decodeCommand, groupWire as wire, type Command } from '../../../storage/index.ts';

/** `request`, `cancel` and `settle` change the directory. The others are those of protos/groups.proto. */
export const stepNames = [
  'request',
  'arrive',
  'leave',
  'copy',
  'seal',
  'activate',
  'depart',
  'settle',
  'discard',
  'clear',
  'cancel',
  'abort',
  'stay',
] as const;

export type Step = {
  readonly name: (typeof stepNames)[number] | 'claim' | 'surrender' | 'setAside';
  readonly database: number;
  readonly epoch: number;
};

export function commandOf(entry: Entry): Command | undefined {
  return entry.kind === 'normal' || entry.kind === 'internal'
    ? decodeCommand(entry.command)
    : undefined;
}

export function stepOf(command: Command | undefined): Step | undefined {
  if (command?.kind !== 'changeGroups') return undefined;
  const { step, putResidence } = wire.GroupChange.decode(command.change);
  if (step?.action !== undefined)
    return { name: step.action, database: step.database, epoch: step.epoch };
  if (putResidence === undefined) return undefined;
  const { database, epoch, target, isCancelled } = putResidence;
  return {
    name: target === undefined ? 'settle' : isCancelled ? 'cancel' : 'request',
    database,
    epoch,
  };
}
