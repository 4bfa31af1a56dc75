/**
 * Marks the messages of a watch or a live list whose client has seen a state that the cluster has since lost. The client
 * would otherwise skip them as old, if versionstamps did not jump above that state's (N-10).
 */
import { logIndexOfVersionstamp, versionstampBytes } from '../../api/model/index.ts';
import { requireValid } from '../../api/wire/index.ts';
import { WatchResponse } from '../../protos/gen/kv.ts';

/** A live list has the same field number. */
const marker = WatchResponse.encode({ rewound: true }).finish();

export class RewindMarker {
  /** Set when the stream opens. A node that has passed no read barrier may only be behind. */
  isCaughtUp = false;
  readonly #seen: number;

  /** Throws `InvalidRequestError`. */
  constructor(since: Uint8Array) {
    requireValid(
      since.length === 0 || since.length === versionstampBytes,
      `since: a versionstamp has ${versionstampBytes} bytes, not ${since.length}`,
    );
    this.#seen = since.length === 0 ? 0 : (logIndexOfVersionstamp(since) ?? Infinity);
  }

  mark(message: Uint8Array, { appliedIndex }: { readonly appliedIndex: number }): Uint8Array {
    return this.isCaughtUp && appliedIndex < this.#seen
      ? Buffer.concat([message, marker])
      : message;
  }
}
