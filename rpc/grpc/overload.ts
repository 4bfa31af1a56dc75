import { OverloadedError } from '../../api/index.ts';

/** The error of a call that exceeds a limit of the gRPC port, which with `isShare` is its owner's. */
export function overloadError(message: string, isShare = false): OverloadedError {
  return new OverloadedError(
    isShare ? `${message}: this user or this database is at its share` : message,
  );
}
