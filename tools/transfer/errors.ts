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

/** Distinguishes failures that share a code, so that the console can give its own advice. */
type TransferReason = 'CHANGED_SINCE_IMPORT' | 'INDEX_KEYS';

/** A failure that is not the cluster's. The message leaves out the name of the source or target. */
export class TransferError extends Error {
  override readonly name = 'TransferError';
  readonly code: TransferProblem;
  /** The message without the advice for the command line. */
  readonly problem: string;
  readonly reason: TransferReason | undefined;

  constructor(code: TransferProblem, problem: string, advice?: string, reason?: TransferReason) {
    super(advice === undefined ? problem : `${problem}; ${advice}`);
    this.problem = problem;
    this.code = code;
    this.reason = reason;
  }
}

export function invalidSource(message: string): TransferError {
  return new TransferError('INVALID_SOURCE', message);
}
