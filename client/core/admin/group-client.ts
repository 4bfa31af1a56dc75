/** Admin calls for Raft groups and moves, which any node serves. All are idempotent, and reject with `KvorumCallError`. */
import { Backoff } from '../../../base/backoff.ts';
import { adminMethods, type GroupsOverview } from '../../../api/index.ts';
import { pause, type Clock } from '../../../base/clock.ts';
import type * as wire from '../../../protos/gen/admin.ts';
import { KvorumCallError, notApplied } from '../errors.ts';
import { call, type Sender } from './call.ts';
import { CatalogClient, type DatabaseEntry } from './catalog-client.ts';

export type GroupWait = {
  /** Ends the wait, which rejects with the signal's reason. The cluster goes on. */
  readonly signal?: AbortSignal;
  readonly onProgress?: (overview: GroupsOverview) => void;
  /** A poll failed, and the wait goes on. */
  readonly onFailure?: (error: KvorumCallError) => void;
};

const pollMs = { first: 50, max: 500 };
/** A wait fails after this long without a response. */
const outageMsMax = 60_000;
/** A node's copy of the directory may lack a change that was just acknowledged, so a setback must last this long. */
const setbackMsMin = 3000;

/** Undefined while the change is in progress. */
type Ending<T> = { readonly result: T; readonly isSetback: boolean } | undefined;

export class GroupClient {
  readonly #admin: Sender;
  readonly #clock: Clock;

  constructor(admin: Sender, clock: Clock) {
    this.#admin = admin;
    this.#clock = clock;
  }

  /** Takes 2 s if a group has no leader. */
  async list(database = ''): Promise<GroupsOverview> {
    const overview = await call(this.#admin, adminMethods.ListGroups, { database });
    return { ...overview, ownerless: [...overview.ownerless, ...overview.awaitingRestore] };
  }

  async add(group: wire.AddGroupRequest): Promise<void> {
    await call(this.#admin, adminMethods.AddGroup, group);
  }

  /** Only begins to drain the group: see `awaitRemoval`. */
  async remove(name: string, { force = false, cancel = false } = {}): Promise<void> {
    await call(this.#admin, adminMethods.RemoveGroup, { name, force, cancel });
  }

  /** `groups` are those whose addresses have changed. */
  async reconnect(groups: readonly wire.AddGroupRequest[] = []): Promise<void> {
    await call(this.#admin, adminMethods.ReconnectGroups, { groups });
  }

  async setBalancer(on: boolean): Promise<void> {
    await call(this.#admin, adminMethods.SetBalancer, { on });
  }

  /** Only begins the move: see `awaitMove`. */
  async move(
    databaseId: string,
    group: string,
    { force = false, takesCopy = false, startsEmpty = false } = {},
  ): Promise<void> {
    await call(this.#admin, adminMethods.MoveDatabase, {
      databaseId,
      group,
      force,
      takesCopy,
      startsEmpty,
    });
  }

  /** Returns the group in which the database has come to rest. That is not `group` if the move was cancelled. */
  async awaitMove(
    { id, name }: Pick<DatabaseEntry, 'id' | 'name'>,
    group: string,
    wait: GroupWait = {},
  ): Promise<string> {
    return await this.#poll(wait, async ({ moves, ownerless, awaitingRestore, ownGroup }) => {
      if (moves.some(({ database }) => database === name)) return undefined;
      const found = (await new CatalogClient(this.#admin).databasesFrom(name)).find(
        (each) => each.id === id,
      );
      if (found === undefined)
        throw notApplied('DATABASE_NOT_FOUND', `the database "${name}" was dropped`);
      const result = found.group ?? ownGroup;
      // After a move by force, the group has yet to claim it.
      if (result === group && ownerless.includes(name) && !awaitingRestore.includes(name))
        return undefined;
      return { result, isSetback: result !== group };
    });
  }

  /** Returns false if the removal was cancelled. */
  async awaitRemoval(name: string, wait: GroupWait = {}): Promise<boolean> {
    return await this.#poll(wait, ({ groups }) => {
      const state = groups.find((group) => group.name === name)?.state;
      return state === 'draining'
        ? undefined
        : { result: state === undefined, isSetback: state !== undefined };
    });
  }

  async #poll<T>(
    { signal, onProgress, onFailure }: GroupWait,
    findEnding: (overview: GroupsOverview) => Ending<T> | Promise<Ending<T>>,
  ): Promise<T> {
    const clock = this.#clock;
    let respondedAt = clock.monotonic();
    let undecidedAt = respondedAt;
    const backoff = new Backoff(pollMs);
    for (;;) {
      signal?.throwIfAborted();
      try {
        const overview = await this.list();
        const ending = await findEnding(overview);
        respondedAt = clock.monotonic();
        // Without the first group, the node's copy of the directory may be of any age.
        if (ending === undefined || overview.groups[0]?.problem) undecidedAt = respondedAt;
        if (
          ending !== undefined &&
          (!ending.isSetback || respondedAt - undecidedAt >= setbackMsMin)
        )
          return ending.result;
        onProgress?.(overview);
      } catch (error) {
        signal?.throwIfAborted();
        if (!mayPass(error) || clock.monotonic() - respondedAt >= outageMsMax) throw error;
        onFailure?.(error);
      }
      await pause(clock, backoff.next());
    }
  }
}

function mayPass(error: unknown): error is KvorumCallError {
  return (
    error instanceof KvorumCallError &&
    (error.retryable || error.outcome === 'unknown' || error.code === 'DEADLINE_EXCEEDED')
  );
}
