/** An administrator's requests on any node of any group. Each goes to the leader of the group that decides it. */
import {
  GroupConflictError,
  GroupNotFoundError,
  NoLeaderError,
  type GroupsOverview,
  GroupUnavailableError,
} from '../../api/index.ts';
import type { LoadCommand, LoadPlace, Replacement } from '../../api/model/index.ts';
import type { DatabaseNumber, MonotonicMs } from '../../base/brand.ts';
import { ignoreFailure, reasonOf } from '../../base/errors.ts';
import { notJoinedError } from './routing.ts';
import {
  changesKeyRing,
  decodeCommandResult,
  encodeCommand,
  takesDatabases,
  type ClientCommand,
  type CommandResult,
  type groupWire as wire,
} from '../../storage/index.ts';
import { isInRegion, type GroupContext } from './context.ts';
import { requireKeptDefinitions } from './kept-definitions.ts';
import type { GroupLinks } from './links.ts';
import type { Survey } from './balancing/projection.ts';
import type { Routing } from './routing.ts';
import { describeGroups, surveyMsMax, takeSurvey, withDirectory } from './balancing/survey.ts';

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
  placeOf(database: DatabaseNumber): { readonly group: string; readonly region: string } {
    const context = this.#context;
    const { group, region } = context.directory.locationOf(database);
    return {
      group: group !== 0 || context.groups.length > 1 ? context.nameOfGroup(group) : '',
      region,
    };
  }

  /** The groups' concerns are about a move of the database with the name `moved`, if there is such. */
  async overview(deadline: MonotonicMs, moved = ''): Promise<GroupsOverview> {
    return describeGroups(this.#context, await this.#survey(deadline), moved);
  }

  async surveyForRestore(deadline: MonotonicMs): Promise<Survey> {
    this.#requireEnlisted();
    this.#context.requireConnected();
    await this.#context.deps.gateway.readBarrier({ deadline });
    return await this.#survey(deadline);
  }

  async #survey(deadline: MonotonicMs): Promise<Survey> {
    const context = this.#context;
    const until = context.deadlineIn(
      Math.min(surveyMsMax, (deadline - context.deps.clock.monotonic()) / 2),
    );
    const caughtUp = context.deps.gateway.readBarrier({ deadline: until }).catch(ignoreFailure);
    const [{ groups }] = await Promise.all([takeSurvey(context, this.#links, until), caughtUp]);
    return withDirectory(context, groups);
  }

  async administer(
    request: wire.IGroupRequest,
    deadline: MonotonicMs,
  ): Promise<wire.GroupResponse> {
    this.#requireEnlisted();
    await this.#context.deps.gateway.readBarrier({ deadline });
    return await this.#links.call(0, request, deadline);
  }

  async create(create: wire.ICreate, deadline: MonotonicMs): Promise<CommandResult> {
    return decodeCommandResult((await this.administer({ create }, deadline)).result);
  }

  /** Commits a command about databases, tokens, signing keys or quotas. */
  async write(command: ClientCommand, deadline: MonotonicMs): Promise<CommandResult> {
    const { directory, isIsolated, deps } = this.#context;
    this.#requireEnlisted();
    if (directory.identity === undefined) {
      if (command.kind === 'replaceDatabase') await this.#checkReplacement(command, deadline);
      return await deps.gateway.write(command, { deadline, user: undefined });
    }
    if (changesKeyRing(command)) return await this.#changeKeys(command, deadline);
    if (isIsolated && ['createToken', 'revokeToken', 'setBackup'].includes(command.kind))
      return await deps.gateway.write(command, { deadline, user: undefined });
    if (command.kind !== 'setQuota') this.#context.requireConnected();
    if (command.kind === 'createDatabase') return await this.create(command, deadline);
    if (command.kind === 'replaceDatabase') return await this.#replace(command, deadline);
    const group = command.kind === 'setQuota' ? this.#ownerOf(command.database) : 0;
    return await this.#writeIn(group, command, deadline);
  }

  /** Waits until the backups of the other groups have their last commits. Returns why some have not. */
  async awaitShipped(deadline: MonotonicMs): Promise<readonly string[]> {
    const { groups, own, isIsolated } = this.#context;
    // An isolated group changes only its own setting.
    const others = isIsolated ? [] : groups.filter(({ number }) => number !== own.number);
    const reasons = others.map(async ({ number, name }) => {
      try {
        const { outcome } = await this.#links.call(number, { awaitShipped: true }, deadline);
        return outcome === 'done' ? [] : [`group ${name}: ${outcome}`];
      } catch (error) {
        ignoreFailure(error);
        return [`group ${name} is down, or runs an older release (${reasonOf(error)})`];
      }
    });
    return (await Promise.all(reasons)).flat();
  }

  /** Commits a step of a load in the group that will serve the database. The first group only lists the result (Z-19). */
  async load(
    command: LoadCommand,
    place: LoadPlace,
    deadline: MonotonicMs,
  ): Promise<CommandResult> {
    const { id, action } = command;
    const { number: group } = this.#requireGroup(place.group);
    const { region } = place;
    if (group === 0 && region === '') return await this.write(command, deadline);
    if (action.kind === 'begin') this.#requirePlace(place);
    const result = await this.#writeIn(group, command, deadline);
    if (action.kind !== 'publish' || !isDone(result)) return result;
    const describe = { describeLoaded: id };
    try {
      const { loaded } = await this.#links.call(group, describe, deadline);
      const response = await this.administer({ listLoaded: { ...loaded, region } }, deadline);
      const listed = decodeCommandResult(response.result);
      // The group may have dropped the load as idle, just before the first group listed it.
      if (isDone(listed)) await this.#links.call(group, describe, deadline);
      return listed;
    } catch (error) {
      ignoreFailure(error);
      throw new GroupUnavailableError(
        `the database is loaded, and may be published: ${reasonOf(error)}`,
      );
    }
  }

  async abortLoad(id: string, group: string, deadline: MonotonicMs): Promise<void> {
    await this.#links.call(this.#requireGroup(group).number, { abortLoad: id }, deadline);
  }

  #requirePlace({ group: name, region }: LoadPlace): void {
    const group = this.#requireGroup(name);
    if (!takesDatabases(this.#context.directory, group.number))
      throw new GroupConflictError(`group ${name} takes no databases`);
    if (!isInRegion(group, region))
      throw new GroupConflictError(`group ${name} has a node outside region ${region}`);
  }

  #requireGroup(name: string): wire.Group {
    this.#requireEnlisted();
    this.#context.requireConnected();
    const group = this.#context.groups.find((each) => each.name === name);
    if (group === undefined) throw new GroupNotFoundError(`there is no group "${name}"`);
    return group;
  }

  async #changeKeys(command: ClientCommand, deadline: MonotonicMs): Promise<CommandResult> {
    const { isIsolated, deps } = this.#context;
    if (!isIsolated) return await this.#writeIn(0, command, deadline);
    const result = await deps.gateway.write(command, { deadline, user: undefined });
    if (command.kind === 'removeSigningKey') this.requireRevokedEverywhere('signing key', 'remove');
    if (command.kind === 'changeIssuer' && command.action.kind === 'remove')
      this.requireRevokedEverywhere('issuer', 'remove');
    return result;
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

  /** With groups, the owner of the copy makes this check. */
  async #checkReplacement({ id, copyId }: Replacement, deadline: MonotonicMs): Promise<void> {
    await this.#context.deps.gateway.readBarrier({ deadline });
    const [database, copy] = [this.#numberOf(id), this.#numberOf(copyId)];
    if (database !== undefined && copy !== undefined)
      await requireKeptDefinitions(this.#context, { database, copy });
  }

  #numberOf(id: string): DatabaseNumber | undefined {
    return id === '' ? 0 : this.#context.deps.machine.catalog.findById(id)?.number;
  }

  /** The data is swapped in one entry of the owner's log. The steps around it change none, and can be repeated. */
  async #replace(
    { id, copyId, keptId, keptName }: Replacement,
    deadline: MonotonicMs,
  ): Promise<CommandResult> {
    const context = this.#context;
    const { machine, gateway } = context.deps;
    const [database, copy] = [this.#numberOf(id), this.#numberOf(copyId)];
    const done = { kind: 'catalog', outcome: 'done', id: keptId } as const;
    if (database === undefined) return { ...done, outcome: 'notFound', id };
    if (copy === undefined && machine.catalog.findById(keptId)?.name === keptName) return done;
    if (copy === undefined || copy === database)
      return { ...done, outcome: 'notFound', id: copyId };
    const { group: present, region, target } = context.directory.locationOf(database);
    const { group: owner, target: copyTarget } = context.directory.locationOf(copy);
    const group = context.nameOfGroup(owner);
    const conflict = new GroupConflictError(
      `the database and its copy must be at rest in one group: wait for their moves, and move "${context.nameOfDatabase(copy)}" to ${context.nameOfGroup(present)}`,
    );
    if (copyTarget !== undefined) throw conflict;
    const { inspection } = await this.#links.call(
      owner,
      { inspect: copy, replaces: database },
      deadline,
    );
    if (inspection?.isOwner !== true && this.#numberOf(keptId) === undefined)
      throw new GroupConflictError(
        'no group owns the copy: an earlier replacement may have taken its data. Check the database, and drop the copy',
      );
    const isAssigned = await this.#assignIfLost(database, group, deadline);
    if (!isAssigned && (present !== owner || target !== undefined)) throw conflict;
    const created = await this.create({ id: keptId, name: keptName, group, region }, deadline);
    if (!isDone(created)) return created;
    await gateway.readBarrier({ deadline });
    const kept = this.#numberOf(keptId);
    if (kept === undefined) throw new NoLeaderError('this group is behind the first');
    const { outcome } = await this.#links.call(owner, { swap: { database, copy, kept } }, deadline);
    if (outcome !== 'done') throw conflict;
    await this.write({ kind: 'dropDatabase', id: copyId }, deadline).catch((error: unknown) => {
      ignoreFailure(error);
      throw GroupUnavailableError.partlyDone(
        `the data is replaced, but the emptied copy may still exist; drop it: ${reasonOf(error)}`,
      );
    });
    return done;
  }

  /** Returns true if no group owns the database, and `group` will claim the database in a swap (Z-20). */
  async #assignIfLost(
    database: DatabaseNumber,
    group: string,
    deadline: MonotonicMs,
  ): Promise<boolean> {
    const { directory, groups } = this.#context;
    const { group: present, target } = directory.locationOf(database);
    if (groups.some(({ number }) => number === target)) return false;
    if (groups.some(({ number }) => number === present)) {
      const { inspection } = await this.#links.call(present, { inspect: database }, deadline);
      if (inspection?.isOwner === true) return false;
    }
    return (await this.administer({ assign: { database, group } }, deadline)).outcome === 'done';
  }

  #ownerOf(database: DatabaseNumber): number {
    const found = this.#routing.locate(database);
    return found.kind === 'elsewhere' ? found.group.number : this.#context.directory.ownNumber;
  }

  #requireEnlisted(): void {
    if (this.#context.awaitsEnlistment) throw notJoinedError();
  }
}

function isDone(result: CommandResult): boolean {
  return result.kind === 'catalog' && result.outcome === 'done';
}
