import { KvorumError } from '../../../base/errors.ts';
import type { Entry } from '../../../raft/index.ts';
import { commandOf, readingOf } from '../command-codec.ts';
import type { EarlierState } from '../commands/definition.ts';
import { touchesOfMutations } from '../commands/mutations.ts';
import { definitionOf } from '../commands/table.ts';
import { everything, nothing, onlyJumps } from './touches.ts';
import type { Touches } from './touches.ts';
import { asLogIndex } from '../../../base/brand.ts';

export function touchesOf(entry: Entry, state: EarlierState): Touches {
  try {
    const command = commandOf(entry);
    if (command === undefined) return readingOf(entry) === undefined ? nothing : onlyJumps;
    if (command.kind === 'atomic' && command.importedIndex !== undefined)
      return { ...everything, movesSlots: true };
    // Enqueues and acknowledgements write no user key.
    if (command.kind === 'atomic')
      return touchesOfMutations(
        command,
        asLogIndex(entry.index + state.catalog.slots.offsetOf(command.database)),
      );
    return definitionOf(command.kind).touches(command, state);
  } catch (error) {
    // An unknown command or a damaged record: applying the entry will report it.
    if (error instanceof KvorumError) return everything;
    throw error;
  }
}
