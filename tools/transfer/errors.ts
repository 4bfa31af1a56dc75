export type TransferProblem =
  | 'DIFFERENT'
  | 'ENTRY_REFUSED'
  | 'INVALID_SOURCE'
  | 'INVALID_TARGET'
  | 'KEY_EXISTS'
  | 'SOURCE_CHANGED'
  | 'SOURCE_REFUSED'
  | 'SOURCE_UNREACHABLE'
  | 'SUPERSEDED'
  | 'TARGET_CHANGED';

/** A failure that is not the cluster's. The message leaves out the name of the source or target. */
export class TransferError extends Error {
  override readonly name = 'TransferError';
  readonly code: TransferProblem;
  /** The message without the advice for the command line. */
  readonly problem: string;

  constructor(code: TransferProblem, problem: string, advice?: string) {
    super(advice === undefined ? problem : `${problem}; ${advice}`);
    this.problem = problem;
    this.code = code;
  }
}

export function invalidSource(message: string): TransferError {
  return new TransferError('INVALID_SOURCE', message);
}
