/**
 *   GET    /api/signing-keys?db=   -> SigningKey[]
 *   POST   /api/signing-keys?db=   NewSigningKey -> { id, algorithm }
 *   DELETE /api/signing-keys?db=   { id }
 */

/** `publicKey` is a JWK or PEM. With an empty `id`, the cluster chooses. */
export type NewSigningKey = Readonly<Record<'publicKey' | 'id' | 'label', string>>;

export type SigningKey = NewSigningKey & { readonly algorithm: string; readonly createdMs: number };
