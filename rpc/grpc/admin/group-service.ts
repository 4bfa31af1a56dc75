/** The Admin service's calls about Raft groups. */
import { requireValid } from '../../../api/wire/index.ts';
import type { MonotonicMs } from '../../../base/brand.ts';
import { parseEndpoint } from '../../../net/index.ts';
import type * as wire from '../../../protos/gen/admin.ts';
import type { IGroupRequest } from '../../../protos/gen/groups.ts';
import { planRestore, type ClusterCatalog } from '../../../service/index.ts';
import { requireUuid } from '../../codec/catalog-codec.ts';
import type { Action } from '../routes.ts';
import type { CatalogService } from './catalog-service.ts';
import { groupNameRule, isGroupName } from '../../../api/index.ts';

type Change = Action<Promise<wire.IGroupsChanged>>;

export class GroupService {
  readonly #groups: ClusterCatalog;
  readonly #catalog: CatalogService;

  constructor(groups: ClusterCatalog, catalog: CatalogService) {
    this.#groups = groups;
    this.#catalog = catalog;
  }

  async listGroups(
    { database }: wire.ListGroupsRequest,
    deadline: MonotonicMs,
  ): Promise<wire.IListGroupsResponse> {
    const overview = await this.#groups.overview(deadline, database);
    const awaiting = new Set(overview.awaitingRestore);
    return { ...overview, ownerless: overview.ownerless.filter((name) => !awaiting.has(name)) };
  }

  async planRestore(
    { databaseId, ...needs }: wire.PlanRestoreRequest,
    deadline: MonotonicMs,
  ): Promise<wire.IPlanRestoreResponse> {
    if (needs.group !== '') requireGroupName(needs.group);
    const survey = await this.#groups.surveyForRestore(deadline);
    const database =
      databaseId === '' ? undefined : this.#catalog.requireNumber(requireUuid(databaseId));
    return planRestore(survey, { database, ...needs });
  }

  abortLoad({ databaseId, group }: wire.AbortLoadRequest): Change {
    const id = requireUuid(databaseId);
    requireGroupName(group);
    return {
      describe: () => ({ id, group }),
      run: async (deadline) => {
        await this.#groups.abortLoad(id, group, deadline);
        return {};
      },
    };
  }

  addGroup(add: wire.AddGroupRequest): Change {
    requireAddress(add);
    return this.#change(add, () => ({ add }));
  }

  removeGroup(remove: wire.RemoveGroupRequest): Change {
    requireGroupName(remove.name);
    requireValid(
      !(remove.force && remove.cancel),
      'A removal cannot be both forced and cancelled.',
    );
    return this.#change(remove, () => ({ remove }));
  }

  reconnectGroups(reconnect: wire.ReconnectGroupsRequest): Change {
    for (const group of reconnect.groups) requireAddress(group);
    return this.#change(reconnect, () => ({ reconnect }));
  }

  moveDatabase({
    databaseId,
    group,
    force,
    takesCopy,
    startsEmpty,
  }: wire.MoveDatabaseRequest): Change {
    const id = requireUuid(databaseId);
    requireGroupName(group);
    return this.#change(
      {
        name: this.#catalog.nameOf(id),
        id,
        group,
        force,
        ...(takesCopy && { takesCopy }),
        ...(startsEmpty && { startsEmpty }),
      },
      () => ({
        move: { database: this.#catalog.requireNumber(id), group, force, takesCopy, startsEmpty },
      }),
    );
  }

  setBalancer({ on }: wire.SetBalancerRequest): Change {
    return this.#change({ on }, () => ({ setBalancer: on }));
  }

  #change(described: Readonly<Record<string, unknown>>, request: () => IGroupRequest): Change {
    return {
      describe: () => described,
      run: async (deadline) => {
        await this.#groups.administer(request(), deadline);
        return {};
      },
    };
  }
}

function requireGroupName(name: string): void {
  requireValid(isGroupName(name), `The name of a group must be ${groupNameRule}.`);
}

function requireAddress({ name, peerAddresses }: wire.AddGroupRequest): void {
  requireGroupName(name);
  requireValid(
    peerAddresses.length > 0 && peerAddresses.every((each) => isAddress(each)),
    'A group needs the peer address of a node, as host:port.',
  );
}

function isAddress(text: string): boolean {
  try {
    return parseEndpoint(text).tls === undefined;
  } catch {
    return false;
  }
}
