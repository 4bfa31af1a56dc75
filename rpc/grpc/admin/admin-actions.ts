/** Says of each administrative method what the audit log records. A test fails if a method is missing. */
import * as wire from '../../../protos/gen/admin.ts';
import * as backupWire from '../../../protos/gen/backup.ts';
import { defaultDatabaseName, isUuid } from '../../../storage/index.ts';
import type { CatalogReads } from '../../../storage/index.ts';
import {
  decodeAdminMessage,
  decodeChangeRequest,
  decodePlacementRequest,
  decodeTransferRequest,
} from '../../codec/admin-codec.ts';
import {
  decodeCreateDatabase,
  decodeCreateToken,
  decodeDropDatabase,
  decodeLoadDatabase,
  decodeReplaceDatabase,
  decodeRevokeToken,
} from '../../codec/catalog-codec.ts';
import { decodeChangeDeadLetters } from '../../codec/queue-codec.ts';
import { decodeMessage } from '../../../api/wire/index.ts';
import { decodeProbe, decodeSetting } from './continuous-backup-service.ts';

type Arguments = Readonly<Record<string, unknown>>;

export type AdminAction = {
  readonly action: string;
  /** Picks what may be logged. Throws a `KvorumError` for an invalid request. */
  readonly describe: (
    request: Uint8Array,
    context: {
      readonly catalog: CatalogReads;
      readonly database: string | undefined;
      readonly defaultId: string;
    },
  ) => Arguments;
  /** True for a poll or an intermediate step, whose success is not recorded. */
  readonly isRoutine?: (args: Arguments) => boolean;
  /** For a call that clients repeat to poll: it is recorded again only if this changes. */
  readonly versionOf?: (response: Uint8Array) => number;
};

const deadLetters: AdminAction['describe'] = (request, { database }) => {
  const { topic, numbers } = decodeChangeDeadLetters(request);
  return { database, topic, count: numbers.length };
};

/** By path. A `read` changes nothing, reveals no user data, and is not recorded. */
export const adminActions: Readonly<Record<string, AdminAction | 'read'>> = {
  '/kvorum.admin.v1.Admin/Status': 'read',
  '/kvorum.admin.v1.Admin/Members': 'read',
  '/kvorum.admin.v1.Admin/ListDatabases': 'read',
  '/kvorum.admin.v1.Admin/ListTokens': 'read',
  '/kvorum.admin.v1.Admin/ChangeMembership': {
    action: 'member.change',
    describe: (request) => {
      const { change, force } = decodeChangeRequest(request);
      return { ...change, force };
    },
    versionOf: (response) => wire.ChangeMembershipResponse.decode(response).membershipIndex,
  },
  '/kvorum.admin.v1.Admin/TransferLeadership': {
    action: 'leader.transfer',
    describe: (request) => ({ target: decodeTransferRequest(request) }),
  },
  '/kvorum.admin.v1.Admin/SetPlacement': {
    action: 'placement.set',
    describe: (request) => {
      const { change, force } = decodePlacementRequest(request);
      const { leaderRegions, readLeaseRegions } = change;
      return { leaderRegions, readLeaseRegions, force };
    },
  },
  '/kvorum.admin.v1.Admin/Compact': {
    action: 'node.compact',
    describe: (request) => ({
      start: decodeAdminMessage(request, (source) => wire.CompactRequest.decode(source)).start,
    }),
    isRoutine: ({ start }) => start === false,
  },
  '/kvorum.admin.v1.Admin/Scrub': {
    action: 'node.scrub',
    describe: (request) => ({
      start: decodeAdminMessage(request, (source) => wire.ScrubRequest.decode(source)).start,
    }),
    isRoutine: ({ start }) => start === false,
  },
  '/kvorum.admin.v1.Admin/CreateDatabase': {
    action: 'database.create',
    describe: (request) => decodeCreateDatabase(request),
  },
  '/kvorum.admin.v1.Admin/DropDatabase': {
    action: 'database.drop',
    describe: (request, { catalog }) => {
      const id = decodeDropDatabase(request);
      return { name: catalog.findById(id)?.name, id };
    },
  },
  '/kvorum.admin.v1.Admin/ReplaceDatabase': {
    action: 'database.replace',
    describe: (request, { catalog, defaultId }) => {
      const replacement = decodeReplaceDatabase(request);
      const name =
        replacement.id === defaultId ? defaultDatabaseName : catalog.findById(replacement.id)?.name;
      return { name, copyName: catalog.findById(replacement.copyId)?.name, ...replacement };
    },
  },
  '/kvorum.admin.v1.Admin/LoadDatabase': {
    action: 'database.restore',
    describe: describeLoad,
    isRoutine: ({ step }) => step === 'data',
  },
  '/kvorum.admin.v1.Admin/CreateToken': {
    action: 'token.create',
    describe: (request) => {
      const { id, tokenKind: kind, database, label } = decodeCreateToken(request);
      const scope = kind === 'admin' ? undefined : (database ?? defaultDatabaseName);
      return { id, kind, database: scope, label };
    },
  },
  '/kvorum.admin.v1.Admin/RevokeToken': {
    action: 'token.revoke',
    describe: (request) => ({ id: decodeRevokeToken(request) }),
  },
  '/kvorum.admin.v1.Admin/ProbeBackupTarget': {
    action: 'backup.probe',
    describe: (request) => {
      const { target, removes } = decodeProbe(request);
      return { target, removes };
    },
  },
  '/kvorum.admin.v1.Admin/StartBackup': { action: 'backup.start', describe: decodeSetting },
  '/kvorum.admin.v1.Admin/StopBackup': { action: 'backup.stop', describe: () => ({}) },
  '/kvorum.backup.v1.Backup/Save': {
    action: 'backup.save',
    describe: (request) => {
      const { SaveRequest } = backupWire;
      const { database } = decodeAdminMessage(request, (source) => SaveRequest.decode(source));
      return { database: database.slice(0, 64) || undefined };
    },
  },
  '/kvorum.queue.v1.Queue/RetryDeadLetters': { action: 'deadLetters.retry', describe: deadLetters },
  '/kvorum.queue.v1.Queue/PurgeDeadLetters': { action: 'deadLetters.purge', describe: deadLetters },
};

/** Does not validate the records of a step a second time. */
function describeLoad(request: Uint8Array): Arguments {
  const { databaseId, begin, publish } = decodeMessage(request, (source) =>
    wire.LoadDatabaseRequest.decode(source),
  );
  if (!begin && !publish) return { step: 'data', id: isUuid(databaseId) ? databaseId : undefined };
  const { id, action } = decodeLoadDatabase(request);
  return { step: action.kind, id, name: action.kind === 'begin' ? action.name : undefined };
}
