/**
 * Selects the writes to reject while disk space is low. Deletes, acknowledgements and revocations are still accepted:
 * otherwise clients could not free space, handled messages would be redelivered, and tokens could not be revoked.
 */
import { assertNever } from '../../base/invariant.ts';
import type { ClientCommand } from '../../storage/index.ts';

/** Returns true if the command stores more than the record of its own execution. */
export function storesMore(command: ClientCommand): boolean {
  switch (command.kind) {
    case 'atomic':
      return (
        command.mutations.some(({ kind }) => kind !== 'delete' && kind !== 'deleteRange') ||
        (command.enqueues ?? []).length > 0
      );
    case 'beginBlob':
    case 'writeBlob':
    case 'createDatabase':
    case 'loadDatabase':
    case 'createToken':
      return true;
    // Sessions expire automatically, and a client that deletes may need one.
    case 'openSession':
    case 'closeSession':
    case 'abortBlob':
    case 'settleMessages':
    case 'changeDeadLetters':
    case 'setBackup':
    case 'dropDatabase':
    case 'replaceDatabase':
    case 'revokeToken':
      return false;
    default:
      return assertNever(command);
  }
}
