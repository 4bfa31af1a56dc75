/**
 *   GET    /api/catalog             -> Catalog
 *   GET    /api/catalog/databases?after&search -> Page<DatabaseInfo>
 *   GET    /api/catalog/tokens?after&search    -> TokenPage
 *   POST   /api/catalog/databases   { name, region? }
 *   DELETE /api/catalog/databases   { id }
 *   GET    /api/catalog/groups      -> Groups
 *   POST   /api/catalog/moves       { id, group }
 *   POST   /api/catalog/quota       { id, quota: Partial<Quota> }; an absent limit stays as it is
 *   POST   /api/catalog/tokens      TokenRequest -> CreatedToken
 *   DELETE /api/catalog/tokens      { id }
 */
import type { GroupsOverview } from '../../../../api/index.ts';
import type { Quota, Usage } from '../../../../api/model/index.ts';
import type { Part } from '../data/types.ts';
import type { Page } from '../types.ts';

export type Catalog = {
  readonly databases: readonly DatabaseInfo[];
  readonly tokens: readonly TokenInfo[];
};

/** `plan` has a phrase for each set of moves. */
export type Groups = Omit<GroupsOverview, 'plan'> & { readonly plan: readonly string[] };

/** `createdMs` is 0 for the default database. */
export type DatabaseInfo = {
  readonly name: string;
  readonly id: string;
  readonly createdMs: number;
  /** Absent in a cluster of one group. */
  readonly group?: string;
  readonly region?: string;
  /** These two are absent if the database's group does not respond. */
  readonly usage?: Usage;
  readonly quota?: Quota;
  /** These two are only in a page. */
  readonly tokenCount?: number;
  readonly issuerCount?: number;
  /** The requests over its limits on rate, on the nodes that respond, since each started. Absent if they know of none. */
  readonly refusedCount?: number | undefined;
  /** The bytes for the backend's stored results, and again for the users'. Absent without a limit on size. */
  readonly resultAllowance?: number | undefined;
};

export type TokenKind = 'admin' | 'full' | 'readOnly';

export type TokenInfo = {
  readonly id: string;
  readonly kind: TokenKind;
  /** Absent for an admin token. */
  readonly database?: string | undefined;
  readonly label: string;
  readonly createdMs: number;
  /** Keys in path form; none for the whole database. */
  readonly prefixes: readonly string[];
  /** 0 for never. */
  readonly expiresMs: number;
};

export type TokenPage = Page<TokenInfo> & { readonly hasAdminToken: boolean };

export type TokenRequest = Pick<TokenInfo, 'kind' | 'database' | 'label'> & {
  readonly prefixes?: readonly string[];
  /** 0 for never. */
  readonly expireInMs?: number;
};

/** The cluster stores only a hash, so this is the one time that `token` is known. */
export type CreatedToken = {
  readonly id: string;
  readonly token: string;
  /** The first of its prefixes; empty for the whole database. */
  readonly prefix: readonly Part[];
};
