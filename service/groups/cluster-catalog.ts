/** An administrator's requests on any node of any group. Each goes to the leader of the group that decides it. */
import { featureVersions } from '../../api/model/index.ts';
import {
  GroupConflictError,
  NoLeaderError,
  type GroupsOverview,
  GroupUnavailableError,
} from '../../api/index.ts';
import type { Replacement } from '../../api/model/index.ts';
import type { MonotonicMs } from '../../base/brand.ts';
import { ignoreFailure, reasonOf } from '../../base/errors.ts';
import { dataReplaced } from '../../base/pinned-messages.ts';
import { notJoinedError } from './routing.ts';
import {
  decodeCommandResult,
  encodeCommand,
  type ClientCommand,
  type CommandResult,
  type groupWire as wire,
} from '../../storage/index.ts';
import { awaitClusterVersion } from '../kv/version-gate.ts';
import type { GroupContext } from './context.ts';
import type { GroupLinks } from './links.ts';
import type { Routing } from './routing.ts';
import { describeGroups, surveyMsMax, takeSurvey, withDirectory } from './survey.ts';

/** All calls reject with a `KvorumError`. */
export class ClusterCatalog {
  readonly #context: GroupContext;
  readonly #links: GroupLinks;
  readonly #routing: Routing;

  constructor(context: GroupContext, links: GroupLinks, routing: Routing) {
    this.#context = context;
    this.#links = links;
    this.#routing = routing;
  }

  /** The group is empty in a cluster of one. */
  placeOf(database: number): { readonly group: string; readonly region: string } {
    const context = this.#context;
    const { group, region } = context.directory.locationOf(database);
    return {
      group: group !== 0 || context.groups.length > 1 ? context.nameOfGroup(group) : '',
      region,
    };
  }

  /** The groups' concerns are about a move of the database with the name `moved`, if there is such. */
  async overview(deadline: MonotonicMs, moved = ''): Promise<GroupsOverview> {
    const context = this.#context;
    const until = context.deadlineIn(
      Math.min(surveyMsMax, (deadline - context.deps.clock.monotonic()) / 2),
    );
    const caughtUp = context.deps.gateway.readBarrier({ deadline: until }).catch(ignoreFailure);
    const [{ groups }] = await Promise.all([takeSurvey(context, this.#links, until), caughtUp]);
    return describeGroups(context, withDirectory(context, groups), moved);
  }

  async administer(
    request: wire.IGroupRequest,
    deadline: MonotonicMs,
  ): Promise<wire.GroupResponse> {
    this.#requireEnlisted();
    await awaitClusterVersion(featureVersions.groups, { deadline }, this.#context.deps);
    return await this.#links.call(0, request, deadline);
  }

  async create(create: wire.ICreate, deadline: MonotonicMs): Promise<CommandResult> {
    return decodeCommandResult((await this.administer({ create }, deadline)).result);
  }

  /** Commits a command about databases, tokens, signing keys or quotas. */
  async write(command: ClientCommand, deadline: MonotonicMs): Promise<CommandResult> {
    const { directory, isIsolated, deps } = this.#context;
    this.#requireEnlisted();
    if (directory.identity === undefined) return await deps.gateway.write(command, { deadline });
    if (command.kind === 'addSigningKey' || command.kind === 'removeSigningKey')
      return await this.#changeKeys(command, deadline);
    if (isIsolated && ['createToken', 'revokeToken', 'setBackup'].includes(command.kind))
      return await deps.gateway.write(command, { deadline });
    if (command.kind !== 'setQuota') this.#context.requireConnected();
    if (command.kind === 'createDatabase') return await this.create(command, deadline);
    if (command.kind === 'replaceDatabase') return await this.#replace(command, deadline);
    const group = command.kind === 'setQuota' ? this.#ownerOf(command.database) : 0;
    return await this.#writeIn(group, command, deadline);
  }

  /** This group owns the database. It stores no keys below their cluster version, whatever the first group does. */
  async #changeKeys(command: ClientCommand, deadline: MonotonicMs): Promise<CommandResult> {
    const { isIsolated, deps } = this.#context;
    const needed = featureVersions.signingKeys;
    if (isIsolated) {
      const result = await deps.gateway.write(command, { deadline });
      if (command.kind === 'removeSigningKey')
        this.requireRevokedEverywhere('signing key', 'remove');
      return result;
    }
    await awaitClusterVersion(needed, { deadline }, deps);
    return await this.#writeIn(0, command, deadline);
  }

  async #writeIn(
    group: number,
    command: ClientCommand,
    deadline: MonotonicMs,
  ): Promise<CommandResult> {
    return decodeCommandResult(
      (await this.#links.call(group, { write: encodeCommand(command) }, deadline)).result,
    );
  }

  /** Call after a revocation, which a detached group commits alone (Z-12). */
  requireRevokedEverywhere(noun = 'token', verb: 'revoke' | 'remove' = 'revoke'): void {
    const { isIsolated, groups, own } = this.#context;
    const others = groups.filter(({ number }) => number !== own.number).map(({ name }) => name);
    if (isIsolated && others.length > 0)
      throw new GroupUnavailableError(
        `the ${noun} is ${verb}d only in this detached group, not in ${others.join(', ')}; ${verb} it again after "kvorum group reconnect"`,
      );
  }

  /** Asks the other groups for the usage of their databases among these. A group that does not respond is left out. */
  async measureElsewhere(
    databases: readonly number[],
    waitMs: number,
  ): Promise<readonly wire.MeasuredDatabase[]> {
    const context = this.#context;
    const owners = databases.map((database) => this.#ownerOf(database));
    const asked = [...new Set(owners)]
      .filter((group) => group !== context.directory.ownNumber)
      .map(async (group) => {
        const measure = {
          databases: databases.filter((_, at) => owners[at] === group),
          waitMs: Math.max(0, Math.floor(waitMs)),
        };
        return (
          (
            await this.#links
              .call(group, { measure }, context.deadlineIn(1.5 * waitMs))
              .catch(ignoreFailure)
          )?.measured ?? []
        );
      });
    return (await Promise.all(asked)).flat();
  }

  /** The data is swapped in one entry of the owner's log. The steps around it change none, and can be repeated. */
  async #replace(
    { id, copyId, keptId, keptName }: Replacement,
    deadline: MonotonicMs,
  ): Promise<CommandResult> {
    const context = this.#context;
    const { machine, gateway } = context.deps;
    const numberOf = (uuid: string): number | undefined =>
      uuid === '' ? 0 : machine.catalog.findById(uuid)?.number;
    const [database, copy] = [numberOf(id), numberOf(copyId)];
    const done = { kind: 'catalog', outcome: 'done', id: keptId } as const;
    if (database === undefined) return { ...done, outcome: 'notFound', id };
    if (copy === undefined && machine.catalog.findById(keptId)?.name === keptName) return done;
    if (copy === undefined || copy === database)
      return { ...done, outcome: 'notFound', id: copyId };
    const { group: owner, region, target } = context.directory.locationOf(database);
    const other = context.directory.locationOf(copy);
    const group = context.nameOfGroup(owner);
    const conflict = new GroupConflictError(
      `the database and its copy must be at rest in one group: wait for their moves, and move "${context.nameOfDatabase(copy)}" to ${group}`,
    );
    if (other.group !== owner || (target ?? other.target) !== undefined) throw conflict;
    const { inspection } = await this.#links.call(owner, { inspect: copy }, deadline);
    if (inspection?.isOwner !== true && numberOf(keptId) === undefined)
      throw new GroupConflictError(
        'no group owns the copy: an earlier replacement may have taken its data. Check the database, and drop the copy',
      );
    const created = await this.create({ id: keptId, name: keptName, group, region }, deadline);
    if (created.kind !== 'catalog' || created.outcome !== 'done') return created;
    await gateway.readBarrier({ deadline });
    const kept = numberOf(keptId);
    if (kept === undefined) throw new NoLeaderError('this group is behind the first');
    const { outcome } = await this.#links.call(owner, { swap: { database, copy, kept } }, deadline);
    if (outcome !== 'done') throw conflict;
    await this.write({ kind: 'dropDatabase', id: copyId }, deadline).catch((error: unknown) => {
      ignoreFailure(error);
      throw GroupUnavailableError.partlyDone(
        `${dataReplaced}, but the emptied copy may still exist; drop it: ${reasonOf(error)}`,
      );
    });
    return done;
  }

  #ownerOf(database: number): number {
    const found = this.#routing.locate(database);
    return found.kind === 'elsewhere' ? found.group.number : this.#context.directory.ownNumber;
  }

  #requireEnlisted(): void {
    if (this.#context.awaitsEnlistment) throw notJoinedError();
  }
}
