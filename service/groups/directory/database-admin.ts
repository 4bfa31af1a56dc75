/** Creating and moving databases, and changing tokens and signing keys, on the first group's leader. */
import {
  DatabaseNotFoundError,
  GroupConflictError,
  GroupUnavailableError,
  NoLeaderError,
} from '../../../api/index.ts';
import type { Term } from '../../../base/brand.ts';
import { ignoreFailure } from '../../../base/errors.ts';
import {
  awaitsRestore,
  changesKeyRing,
  forcedEpochs,
  ownedEpochOf,
  takesDatabases,
  type ClientCommand,
  type CommandResult,
  type groupWire as wire,
} from '../../../storage/index.ts';
import { isInRegion, regionOfGroup, type GroupContext } from '../context.ts';
import type { DirectoryWriter } from './directory-writer.ts';
import type { SurveyedGroup } from '../balancing/fitness.ts';
import { prepareForcedMove } from '../recovery/forced-move.ts';
import type { LeaderCall } from './group-admin.ts';
import type { GroupLinks } from '../links.ts';
import { chooseGroup } from '../balancing/plan.ts';
import type { Survey } from '../balancing/projection.ts';
import { findOwnerless, surveyMsMax, takeSurvey, withDirectory } from '../balancing/survey.ts';

export class DatabaseAdmin {
  readonly #context: GroupContext;
  readonly #links: GroupLinks;
  readonly #writer: DirectoryWriter;
  #surveyed: readonly SurveyedGroup[] = [];
  #surveyedAt = -Infinity;

  constructor(context: GroupContext, links: GroupLinks, writer: DirectoryWriter) {
    this.#context = context;
    this.#links = links;
    this.#writer = writer;
  }

  async survey(): Promise<Survey> {
    const survey = await takeSurvey(
      this.#context,
      this.#links,
      this.#context.deadlineIn(surveyMsMax),
    );
    this.#surveyed = survey.groups.filter(({ isJoining }) => !isJoining);
    this.#surveyedAt = this.#context.deps.clock.monotonic();
    return survey;
  }

  async create(
    { id, name, group: named, region }: wire.Create,
    { term }: LeaderCall,
  ): Promise<CommandResult> {
    const group = named === '' ? await this.#choose(region) : this.#requireTarget(named, region);
    await this.#writer.found(term);
    const result = await this.#context.change(term, {
      create: { id, name, group: group.number, region },
    });
    if (result.outcome === 'notFound')
      throw new NoLeaderError('the directory was changed at the same time');
    return result;
  }

  /** Ends a load (Z-19). The first group's own load is listed already, and lacks only its region. */
  async listLoaded(
    loaded: wire.LoadedDatabase,
    { term, deadline }: LeaderCall,
  ): Promise<CommandResult> {
    const context = this.#context;
    const { database, group, region } = loaded;
    await this.#writer.found(term);
    const result = await context.change(term, { listLoaded: loaded });
    if (result.outcome !== 'done') return result;
    const location = context.directory.locationOf(database);
    if (location.region !== region) await this.#writer.updateLocation(term, location, { region });
    await this.#writer.publish(deadline, (number) => number === group);
    return result;
  }

  /** What takes access away is acknowledged only once every group that could grant it has the change (Z-12). */
  async write(command: ClientCommand, { term, deadline }: LeaderCall): Promise<CommandResult> {
    const { gateway, machine } = this.#context.deps;
    const database = this.#findAffected(command);
    const before = machine.catalog.directory.locationOf(database ?? 0);
    const result = await gateway.write(command, { deadline, user: undefined });
    if (command.kind === 'loadDatabase' && command.action.kind !== 'publish') return result;
    // A deposed leader forwards the write, and may get the result before its own directory has the change.
    if (this.#context.term !== term)
      await gateway.readBarrier({ deadline }).catch((error: unknown) => {
        ignoreFailure(error);
        if (command.kind === 'createToken') return;
        throw GroupUnavailableError.partlyDone(
          'the change is committed, but other groups may not have applied it; repeat the command to confirm that',
        );
      });
    const after = machine.catalog.directory.locationOf(database ?? 0);
    // A later target takes the directory before the database.
    const holders = [before.group, before.target, after.group, after.target];
    const mustConfirm = (number: number): boolean => {
      if (database === undefined)
        return command.kind === 'revokeToken' || command.kind === 'dropDatabase';
      return holders.includes(number);
    };
    // The group of a new token's database would refuse it for good. A failure here would lose its secret, though.
    const owner =
      command.kind === 'createToken'
        ? machine.catalog.directory.locationOf(command.database).group
        : undefined;
    if (owner === undefined) await this.#writer.publish(deadline, mustConfirm);
    else await this.#writer.publish(deadline, (number) => number === owner).catch(ignoreFailure);
    return result;
  }

  /** Returns the database whose groups must confirm the command. */
  #findAffected(command: ClientCommand): number | undefined {
    const { catalog } = this.#context.deps.machine;
    if (changesKeyRing(command)) return command.database;
    if (command.kind === 'dropDatabase') return catalog.findById(command.id)?.number;
    const token = command.kind === 'revokeToken' ? catalog.findTokenById(command.id) : undefined;
    return token?.tokenKind === 'admin' ? undefined : token?.database;
  }

  async move(
    { database, group: name, force, takesCopy, startsEmpty }: wire.Move,
    { term }: LeaderCall,
  ): Promise<void> {
    const context = this.#context;
    if (!context.deps.machine.catalog.isLive(database))
      throw new DatabaseNotFoundError('the database was dropped');
    const location = context.directory.locationOf(database);
    const { group: from, target, region, isCancelled } = location;
    const { number: to } = this.#writer.requireGroup(name);
    if (force) {
      const request = { location, group: this.#requireTarget(name, region), takesCopy };
      const found = await prepareForcedMove(context, this.#links, await this.survey(), request);
      const withoutCopy = startsEmpty ? 'empty' : 'restore';
      if (found !== 'taken')
        await this.#force(term, location, to, found === 'copy' ? found : withoutCopy);
      return;
    }
    if (to === from) {
      if (target !== undefined)
        await this.#writer.updateLocation(term, location, { isCancelled: true });
      return;
    }
    if (target === to && !isCancelled) return;
    if (target !== undefined)
      throw new GroupConflictError(
        `the database is moving to ${context.nameOfGroup(target)}; wait for that, or cancel it with a move to ${context.nameOfGroup(from)}`,
      );
    if (context.directory.groups.get(from)?.isRemoved === true)
      throw new GroupConflictError(
        'its group was removed, so only a move by force can give it another',
      );
    this.#requireTarget(name, region);
    await this.#writer.beginMove(term, location, to);
  }

  /** Gives a database without an owner to the group that has its restored copy. Returns false if it has an owner. */
  async assignLost({ database, group }: wire.Move, term: Term): Promise<boolean> {
    const location = this.#context.directory.locationOf(database);
    const { number } = this.#requireTarget(group, location.region);
    const survey = await this.survey();
    const isMoving = survey.groups.some((each) => each.number === location.target);
    if (isMoving || !findOwnerless(survey).includes(database)) return false;
    await this.#force(term, location, number, 'restore');
    return true;
  }

  /** `data` says what the group may serve (Z-20). */
  async #force(
    term: Term,
    location: wire.Residence,
    group: number,
    data: 'copy' | 'empty' | 'restore',
  ): Promise<void> {
    const waits = data === 'restore';
    const needsCopy = data === 'copy' || undefined;
    if (waits && awaitsRestore(location) && location.group === group) return;
    const epochs = forcedEpochs(this.#context.countOn(location.epoch), waits);
    await this.#assign(term, location, { group, needsCopy, ...epochs });
  }

  /** An attempt that failed is followed by the next, unless the move is no longer wanted. */
  async settle({ database, epoch, isMoved }: wire.Settle, term: Term): Promise<void> {
    const { directory, deps } = this.#context;
    const location = directory.locationOf(database);
    const { target, isCancelled } = location;
    if (target === undefined || location.epoch !== epoch || !deps.machine.catalog.isLive(database))
      return;
    const isOver = isMoved || isCancelled || !takesDatabases(directory, target);
    const end = {
      target: undefined,
      isCancelled: false,
      ...(isMoved && { group: target, ownedEpoch: epoch }),
      movedMs: Math.floor(deps.clock.wall()),
    };
    await this.#writer.updateLocation(
      term,
      location,
      isOver ? end : { epoch: this.#context.countOn(epoch) },
    );
  }

  /** Ends a move whose source cannot: the target's log has the decision. */
  async settleWithoutSource(
    { database, epoch, target = 0 }: wire.Residence,
    term: Term,
  ): Promise<void> {
    const context = this.#context;
    if (context.directory.groups.get(target)?.isRemoved === true)
      return await this.settle({ database, epoch, isMoved: false }, term);
    const response = await this.#links
      .call(target, { step: { database, epoch, abort: true } }, context.deadlineIn(surveyMsMax))
      .catch(ignoreFailure);
    if (response !== undefined)
      await this.settle({ database, epoch, isMoved: response.outcome === 'exists' }, term);
  }

  /** Of two groups that serve a database, the one that acquired it last keeps it (Z-16). */
  async contest(claimed: wire.Residence, term: Term): Promise<void> {
    const context = this.#context;
    const { database, group, ownedEpoch } = claimed;
    const location = context.directory.locationOf(database);
    if (
      !context.deps.machine.catalog.isLive(database) ||
      ownedEpochOf(claimed) <= ownedEpochOf(location)
    )
      return;
    const epoch = context.countOn(Math.max(location.epoch, claimed.epoch));
    await this.#assign(term, location, { group, epoch, ownedEpoch });
  }

  /** Gives the database to a group without a move. */
  async #assign(
    term: Term,
    location: wire.Residence,
    change: Partial<wire.Residence>,
  ): Promise<void> {
    const movedMs = Math.floor(this.#context.deps.clock.wall());
    await this.#writer.updateLocation(term, location, {
      ...change,
      target: undefined,
      isCancelled: false,
      movedMs,
    });
  }

  async #choose(region: string): Promise<wire.Group> {
    const context = this.#context;
    const { clock, limits } = context.deps;
    const isKnown = ({ number, isJoining }: wire.Group): boolean =>
      isJoining || this.#surveyed.some((each) => each.number === number);
    const isRecent =
      clock.monotonic() - this.#surveyedAt < 2 * limits.surveyMs && context.groups.every(isKnown);
    const survey = isRecent ? withDirectory(context, this.#surveyed) : await this.survey();
    const group = chooseGroup(survey, region);
    if (group !== undefined) return group;
    const regions = survey.groups.map(
      (each) => `${each.name} is in ${regionOfGroup(each) || 'several regions'}`,
    );
    throw new GroupConflictError(
      `no group that takes databases has all its nodes in region ${region}: ${regions.join(', ')}`,
    );
  }

  #requireTarget(name: string, region: string): wire.Group {
    const { own } = this.#context;
    const group = name === own.name ? own : this.#writer.requireGroup(name);
    if (!takesDatabases(this.#context.directory, group.number))
      throw new GroupConflictError(
        `group ${name} is ${group.isDraining ? 'draining' : 'still joining'}, and takes no databases`,
      );
    if (!isInRegion(group, region))
      throw new GroupConflictError(
        `the database must stay in region ${region}, and group ${name} has a node outside it`,
      );
    return group;
  }
}
