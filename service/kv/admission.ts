/** Decides on the leader whether the cluster has capacity for a command at this moment. */
import { DatabaseMovingError, DiskFullError, OverloadedError } from '../../api/index.ts';
import type { DatabaseNumber, NodeId } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import type { KvorumError } from '../../base/errors.ts';
import type { RaftNode } from '../../raft/index.ts';
import { changesAccess, storesMore } from '../../storage/index.ts';
import type { Applied, ClientCommand } from '../../storage/index.ts';
import type { KvReads } from '../ports/gateway.ts';
import { UserRecords } from '../usage/user-records.ts';
import { databaseOf, deletedRangesOf } from './write-costs.ts';

export type AdmissionDeps = {
  readonly clock: Clock;
  readonly state: Pick<KvReads, 'isLive' | 'mustAwaitReclaim' | 'hasIdempotencyKey'>;
  readonly node: () => Pick<RaftNode<Applied>, 'fullDisks'>;
  readonly nameOf: (id: NodeId) => string;
  /** Returns true if the database must leave the remaining disk space to the others. */
  readonly crowdsDisk?: (database: DatabaseNumber) => boolean;
  /** Returns true while the database's writes outrun its move. */
  readonly holdsWrites?: (database: DatabaseNumber) => boolean;
};

export class Admission {
  readonly #deps: AdmissionDeps;
  readonly #userRecords: UserRecords;

  constructor(deps: AdmissionDeps) {
    this.#deps = deps;
    this.#userRecords = new UserRecords(deps.clock, deps.state);
  }

  /** Returns the refusal, if any. Otherwise charges a user for the command's records. */
  admit(command: ClientCommand, user: string | undefined): KvorumError | undefined {
    const { state, node, nameOf, crowdsDisk, holdsWrites } = this.#deps;
    if (
      (command.kind === 'atomic' || command.kind === 'writeBlob') &&
      holdsWrites?.(command.database) === true
    )
      return new DatabaseMovingError();
    if (
      deletedRangesOf(command) > 0 &&
      state.mustAwaitReclaim(databaseOf(command), user !== undefined)
    ) {
      return new OverloadedError(
        'too many deleted ranges are still being reclaimed; try again later',
      );
    }
    const { fullDisks } = node();
    const isCrowding =
      'database' in command &&
      !changesAccess(command) &&
      crowdsDisk?.(databaseOf(command)) === true;
    if ((fullDisks.length === 0 && !isCrowding) || !storesMore(command) || this.#isRepeat(command))
      return user === undefined ? undefined : this.#userRecords.take(command, user);
    if (fullDisks.length > 0) return DiskFullError.of(fullDisks.map((id) => nameOf(id)));
    return new DiskFullError(
      'the disk of this node is getting full and this database is the largest, so nothing was written: the remaining space is kept for the others until you free some',
    );
  }

  /** A repeat stores nothing, and a final refusal would tell its client that an applied write was not. */
  #isRepeat(command: ClientCommand): boolean {
    if (command.kind !== 'atomic' || command.idempotency === undefined) return false;
    return this.#deps.state.hasIdempotencyKey(command.database, command.idempotency.key);
  }
}
