/**
 * Every method that clients call. The schema gives its path and messages, and this table the rest; a method without a
 * row does not compile. Servers and clients both read it. The rows of queues and indexes are in queue-methods.ts and
 * index-methods.ts, because a bundler splits code by files.
 */
import type { Codec } from '../protos/codec.ts';
import { Admin } from '../protos/gen/admin.ts';
import { Backup } from '../protos/gen/backup.ts';
import { KV } from '../protos/gen/kv.ts';
import { SigningKeys } from '../protos/gen/signing.ts';

type Policy = {
  /**
   * - `read`, `write`: a token of the database, which for `write` is not read-only.
   * - `status`: an admin token, if the node knows of any. Needs no leader.
   * - `admin`: an admin token.
   * - `currentAdmin`: an admin token, checked after a read barrier, so that a revoked one cannot create new ones.
   */
  readonly access: 'none' | 'read' | 'write' | 'status' | 'admin' | 'currentAdmin';
  /**
   * After which transient failures a client may send the request again: any for a `read`; also after an unknown outcome
   * if it is `idempotent`; and for a `write`, only if it is known not to be applied.
   */
  readonly retry: 'read' | 'idempotent' | 'write';
  /** The `operation` label of the request metrics. */
  readonly metric: string | undefined;
  /** The action in the audit log. */
  readonly audit?: string;
  /** Authorized again if it had to wait: the awaited entries may have revoked the token or dropped the database. */
  readonly isRechecked?: true;
  /** A stream of responses that has no end of its own, and so no default deadline. */
  readonly isLongLived?: true;
};

export type Method<Request = never, Response = unknown> = Policy & {
  readonly path: string;
  readonly request: Codec<unknown, Request>;
  readonly response: Codec<Response, never>;
};

export function withPolicies<
  Service extends Record<string, object>,
  const Policies extends Record<keyof Service, Policy>,
>(
  service: Service,
  policies: Policies,
): { [Name in keyof Service]: Service[Name] & Policies[Name] };
export function withPolicies(
  service: Record<string, object>,
  policies: Record<string, Policy>,
): object {
  return Object.fromEntries(
    Object.entries(service).map(([name, method]) => [name, { ...method, ...policies[name] }]),
  );
}

export const kvMethods = /* @__PURE__ */ withPolicies(KV, {
  Get: { access: 'read', retry: 'read', metric: 'get', isRechecked: true },
  List: { access: 'read', retry: 'read', metric: 'list', isRechecked: true },
  Watch: { access: 'read', retry: 'read', metric: 'watch', isLongLived: true },
  WatchList: { access: 'read', retry: 'read', metric: 'watch', isLongLived: true },
  Changes: { access: 'read', retry: 'read', metric: 'changes', isLongLived: true },
  Atomic: { access: 'write', retry: 'write', metric: 'atomic' },
  AtomicOnce: { access: 'write', retry: 'idempotent', metric: 'atomic' },
  Validate: { access: 'read', retry: 'read', metric: 'list', isRechecked: true },
  OpenSession: { access: 'write', retry: 'idempotent', metric: 'session' },
  CloseSession: { access: 'write', retry: 'idempotent', metric: 'session' },
  // Each request in it is authorized and counted as a call of its own.
  Pipeline: { access: 'none', retry: 'write', metric: undefined },
  Identify: { access: 'none', retry: 'read', metric: undefined },
  Probe: { access: 'read', retry: 'read', metric: 'status' },
  BeginBlob: { access: 'write', retry: 'idempotent', metric: 'blob_write' },
  WriteBlob: { access: 'write', retry: 'idempotent', metric: 'blob_write' },
  AbortBlob: { access: 'write', retry: 'idempotent', metric: 'blob_write' },
  ReadBlob: { access: 'read', retry: 'read', metric: 'blob_read' },
  GetImportRecord: { access: 'read', retry: 'read', metric: 'admin', isRechecked: true },
  SetImportRecord: { access: 'write', retry: 'idempotent', metric: 'admin' },
});

/** The streams that `Web.Multiplex` carries. */
export const multiplexedPaths: ReadonlySet<string> = new Set(
  Object.values(kvMethods).flatMap((method) => ('isLongLived' in method ? [method.path] : [])),
);

// The group that owns the database serves these, because only it is sure to know of a revocation (Z-12).
export const signingKeyMethods = /* @__PURE__ */ withPolicies(SigningKeys, {
  AddSigningKey: { access: 'write', retry: 'idempotent', metric: 'admin', audit: 'signingKey.add' },
  ListSigningKeys: { access: 'write', retry: 'read', metric: 'admin' },
  RemoveSigningKey: {
    access: 'write',
    retry: 'idempotent',
    metric: 'admin',
    audit: 'signingKey.remove',
  },
  SetIssuer: { access: 'write', retry: 'idempotent', metric: 'admin', audit: 'issuer.set' },
  ListIssuers: { access: 'write', retry: 'read', metric: 'admin' },
  RemoveIssuer: { access: 'write', retry: 'idempotent', metric: 'admin', audit: 'issuer.remove' },
});

const cluster = { access: 'admin', retry: 'write', metric: 'admin' } as const;
const catalog = { access: 'currentAdmin', retry: 'idempotent', metric: 'admin' } as const;

const adminPolicies = {
  Status: { access: 'status', retry: 'read', metric: 'status' },
  Members: { ...cluster, retry: 'read' },
  ChangeMembership: { ...cluster, audit: 'member.change' },
  TransferLeadership: { ...cluster, audit: 'leader.transfer' },
  SetPlacement: { ...cluster, audit: 'placement.set' },
  Compact: { ...cluster, audit: 'node.compact' },
  Scrub: { ...cluster, audit: 'node.scrub' },
  SampleTraffic: { access: 'read', retry: 'read', metric: 'top', isRechecked: true },
  ProbeBackupTarget: { ...catalog, audit: 'backup.probe' },
  StartBackup: { ...catalog, audit: 'backup.start' },
  FindUnshipped: { ...cluster, retry: 'read' },
  StopBackup: { ...catalog, audit: 'backup.stop' },
  CreateDatabase: { ...catalog, audit: 'database.create' },
  DropDatabase: { ...catalog, audit: 'database.drop' },
  LoadDatabase: { ...catalog, audit: 'database.restore' },
  ReplaceDatabase: { ...catalog, audit: 'database.replace' },
  ListDatabases: catalog,
  SetQuota: { ...catalog, audit: 'database.quota' },
  CreateToken: { ...catalog, audit: 'token.create' },
  CreateScopedToken: { ...catalog, audit: 'token.create' },
  RevokeToken: { ...catalog, audit: 'token.revoke' },
  ListTokens: catalog,
  ListGroups: { ...cluster, retry: 'read' },
  CreatePlacedDatabase: { ...catalog, audit: 'database.create' },
  PlanRestore: { ...cluster, retry: 'read' },
  LoadPlacedDatabase: { ...catalog, audit: 'database.restore' },
  AbortLoad: { ...catalog, audit: 'database.drop' },
  AddGroup: { ...catalog, audit: 'group.add' },
  RemoveGroup: { ...catalog, audit: 'group.remove' },
  ReconnectGroups: { ...catalog, audit: 'group.reconnect' },
  MoveDatabase: { ...catalog, audit: 'database.move' },
  SetBalancer: { ...catalog, audit: 'balancer.set' },
} as const;

// A spread in this statement would keep the admin codecs in every bundle.
export const adminMethods = /* @__PURE__ */ withPolicies(Admin, adminPolicies);

export const backupMethods = /* @__PURE__ */ withPolicies(Backup, {
  Save: { access: 'admin', retry: 'read', metric: 'backup', audit: 'backup.save' },
});
