/**
 *   GET    /api/issuers?db=   -> Issuer[]; with &check, a node tries to fetch their keys
 *   GET    /api/issuers/rights -> IssuerRights
 *   POST   /api/issuers?db=   IssuerChange
 *   DELETE /api/issuers?db=   { name }
 */

/** Each list has one item for each line of its field. Prefixes and rules are written as on the command line. */
export type IssuerSettings = Readonly<
  Record<'audiences' | 'read' | 'write' | 'require' | 'refuse' | 'trustedClaims', readonly string[]>
> & {
  readonly name: string;
  readonly allowAnonymous: boolean;
  readonly allowPending: boolean;
  /** At most one of these two is not empty. Without either, the node finds the URL. */
  readonly keysUrl: string;
  readonly keys: string;
};

export type Issuer = IssuerSettings & {
  readonly keyCount: number;
  readonly warnings: readonly string[];
  /** Differs after any change of the settings. */
  readonly createdMs: number;
};

export type IssuerRights = { readonly mayFetchKeys: boolean };

/** `createdMs` is that of the issuer which was edited, and absent for a new issuer. */
export type IssuerChange = IssuerSettings & { readonly createdMs?: number | undefined };
