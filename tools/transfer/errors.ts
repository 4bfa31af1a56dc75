export type TransferProblem =
  | 'ENTRY_REFUSED'
  | 'INVALID_SOURCE'
  | 'INVALID_TARGET'
  | 'KEY_EXISTS'
  | 'SOURCE_CHANGED'
  | 'SOURCE_REFUSED'
  | 'SOURCE_UNREACHABLE'
  | 'SUPERSEDED';

/** A failure that is not the cluster's. The message leaves out the name of the source or target. */
export class TransferError extends Error {
  override readonly name = 'TransferError';
  readonly code: TransferProblem;

  constructor(code: TransferProblem, message: string) {
    super(message);
    this.code = code;
  }
}

export function invalidSource(message: string): TransferError {
  return new TransferError('INVALID_SOURCE', message);
}
