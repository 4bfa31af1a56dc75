/**
 * Commands that change the catalog (databases, tokens and signing keys), and their results. The caller generates the
 * ids, which makes the commands idempotent.
 */
import type {
  Issuer,
  PublicSigningKey,
  Replacement,
  TokenKind,
  TokenScope,
} from '../../../api/model/index.ts';
import type { DatabaseNumber, Term } from '../../../base/brand.ts';
import type { KeyText } from './keyspace.ts';
import type { Origin } from './origin.ts';

type KeyChange = {
  readonly database: DatabaseNumber;
  /** 16 hex digits. A repeat of the request changes nothing. */
  readonly requestId: string;
  readonly origin?: Origin;
};

/** With `exists`, the result has the request id of the key that has the same id or public key, or none if the key was removed. */
export type AddSigningKeyCommand = KeyChange &
  PublicSigningKey & {
    readonly kind: 'addSigningKey';
    readonly label: string;
    /** Becomes `KeyRing.secret`, if this is the database's first key. */
    readonly secret: string;
  };

export type RemoveSigningKeyCommand = KeyChange & {
  readonly kind: 'removeSigningKey';
  readonly id: string;
};

type IssuerAction =
  /** `mayShare`: see `StoredIssuer`. `secret`: as for a signing key. */
  | {
      readonly kind: 'set';
      readonly trust: Omit<Issuer, 'name'>;
      readonly mayShare: boolean;
      readonly secret: string;
    }
  /** The request id is that of the issuer. Does nothing unless the issuer has this revision. */
  | { readonly kind: 'refresh'; readonly revision: number; readonly keys: Issuer['keys'] }
  | { readonly kind: 'remove' };

/** With `exists`, the result has the name if another database trusts the issuer. */
export type ChangeIssuerCommand = Omit<KeyChange, 'id'> & {
  readonly kind: 'changeIssuer';
  readonly name: string;
  readonly action: IssuerAction;
};

type KeyRingCommand = AddSigningKeyCommand | RemoveSigningKeyCommand | ChangeIssuerCommand;

export type CatalogCommand =
  | KeyRingCommand
  | (Replacement & { readonly kind: 'replaceDatabase'; readonly origin?: Origin })
  | {
      readonly kind: 'createDatabase';
      /** A lowercase UUID. */
      readonly id: string;
      readonly name: string;
      readonly origin?: Origin;
    }
  | { readonly kind: 'dropDatabase'; readonly id: string; readonly origin?: Origin }
  | {
      readonly kind: 'createToken';
      /** 16 hex digits. */
      readonly id: string;
      /** SHA-256 of the token, 64 hex digits. The token itself is never stored. */
      readonly hash: string;
      readonly tokenKind: TokenKind;
      /** Database number; 0 for `admin`. */
      readonly database: DatabaseNumber;
      readonly label: string;
      /** If its expiry has passed, the outcome is `notFound` with `id`. */
      readonly scope?: TokenScope | undefined;
      /** With prefixes: random hex digits that are never shown. They key the ids of the token's sessions and uploads. */
      readonly salt?: string | undefined;
      readonly origin?: Origin;
    }
  | { readonly kind: 'revokeToken'; readonly id: string; readonly origin?: Origin };

/**
 * Proposed by the leader of `term`; ignored in an entry of another term. For a staged database whose loader has
 * gone silent, it only drops the database.
 */
export type ClearDatabaseCommand = {
  readonly kind: 'clearDatabase';
  readonly term: Term;
  readonly database: DatabaseNumber;
  /** Storage keys to delete. */
  readonly keys: readonly KeyText[];
  /** No keys remain. */
  readonly isLast: boolean;
  /** Never forwarded. */
  readonly origin?: never;
};

/** `exists`: the name, id or token is in use, or the id is retired. `limit`: the maximum count is reached. */
export type CatalogOutcome = 'done' | 'exists' | 'notFound' | 'limit';

export type CatalogResult = {
  readonly kind: 'catalog';
  readonly outcome: CatalogOutcome;
  /** The affected database or token (with `exists`, the existing one); empty if there is none. */
  readonly id: string;
};

/** Returns true if the command only changes who has access. */
export function changesAccess(command: { readonly kind: string }): boolean {
  return (
    command.kind === 'createToken' || command.kind === 'revokeToken' || changesKeyRing(command)
  );
}

export function changesKeyRing(command: { readonly kind: string }): command is KeyRingCommand {
  const { kind } = command;
  return kind === 'addSigningKey' || kind === 'removeSigningKey' || kind === 'changeIssuer';
}
