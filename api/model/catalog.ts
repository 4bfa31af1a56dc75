/** Databases, tokens and signing keys. Changing a limit changes the log format (N-6). */

export const tokenLimits = {
  /** For each database. */
  tokensMax: 100_000,
  /** A database can always store this many. */
  tokensReserved: 100,
  /** For all databases together, beyond their reserved tokens. */
  tokensPooledMax: 200_000,
} as const;

/** For each database. */
export const signingKeysMax = 10;

export const signingAlgorithms = ['ES256', 'EdDSA', 'RS256'] as const;

export type SigningAlgorithm = (typeof signingAlgorithms)[number];

/** Verifies the tokens that an application signs for its users (U-2). */
export type PublicSigningKey = {
  /** The `kid` of its tokens; unique in its database. */
  readonly id: string;
  readonly algorithm: SigningAlgorithm;
  /** The text of a JWK with only the members that RFC 7638 requires, in their order. So equal keys have equal texts. */
  readonly publicKey: string;
};

/** `admin` allows everything. The others give read-write or read-only access to one database. */
export type TokenKind = 'admin' | 'full' | 'readOnly';

/** Restricts a token that is not an admin token. */
export type TokenScope = {
  /** Encoded keys. The token reaches only these and the keys under them; with none, the whole database. */
  readonly prefixes: readonly Uint8Array[];
  /** Unix time; 0 for never. */
  readonly expiresMs: number;
};

/**
 * Gives the database `id` the data of the copy, and moves its own into a new database. The copy is dropped, so a repeated
 * command cannot undo the first.
 */
export type Replacement = {
  /** In the log, empty for the default database, whose id apply does not know. */
  readonly id: string;
  readonly copyId: string;
  /** The id and name of the new database. */
  readonly keptId: string;
  readonly keptName: string;
};
