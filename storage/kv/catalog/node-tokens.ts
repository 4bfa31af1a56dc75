/** The tokens that nodes create by themselves. To apply, they are tokens like any other. */
import { idOfSharedToken, type Token } from './catalog-record.ts';

/** Stored with the token of a node's token file, and so never reworded. */
export const fileTokenLabels = {
  full: 'token file of a node',
  admin: 'admin token file of a node',
} as const;

export function isFileToken({ id, hash, tokenKind, label }: Token): boolean {
  return (
    tokenKind !== 'readOnly' && label === fileTokenLabels[tokenKind] && id === idOfSharedToken(hash)
  );
}

/** No secret is known to have this SHA-256. */
const lockHash = 'f'.repeat(64);

/**
 * Records that the cluster requires tokens, so that no revocation opens a gRPC port again. As a token, the record
 * reaches every group, snapshot and backup. It opens nothing, and is not listed.
 */
export const portLock = {
  id: idOfSharedToken(lockHash),
  hash: lockHash,
  tokenKind: 'readOnly',
  label: 'keeps the gRPC port closed; opens nothing',
} as const;

/** Such a token ends the calls without a token, in every database. */
export function closesPort({ tokenKind, hash }: Token): boolean {
  return tokenKind === 'admin' || hash === lockHash;
}
