/** The commands and replies of an interactive client, one JSON line each. A key is a single string part. */

export type KeyCommand =
  | { readonly kind: 'get'; readonly key: string; readonly consistency?: 'eventual' }
  | { readonly kind: 'set'; readonly key: string; readonly value: string }
  | {
      readonly kind: 'checked set';
      readonly key: string;
      /** Null requires the key to be absent. */
      readonly versionstamp: string | null;
      readonly value: string;
    }
  | { readonly kind: 'sum'; readonly key: string }
  /** Opens the client's only watch and replies with its first chunk. */
  | { readonly kind: 'watch'; readonly key: string };

/** `next` waits for the watch's next chunk. */
export type Command = KeyCommand | { readonly kind: 'next' };

export type Reply = {
  /** Set by `get`, `watch` and `next`. */
  readonly value?: unknown;
  /** Null if the entry is absent or a check failed. */
  readonly versionstamp?: string | null;
  /** Set, alone, if the operation threw. */
  readonly error?: string;
};
