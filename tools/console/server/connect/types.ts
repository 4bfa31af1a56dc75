/**
 *   GET /api/connect             -> Addresses
 *   GET /api/connect/kvorum.js   -> the file that `kvorum connect` writes
 */

/** The HTTP ports of the nodes that respond, as origins such as `https://kv1.example:4512`. */
export type Addresses = {
  /** At least one. Each serves every database. */
  readonly origins: readonly string[];
  /** A group's own nodes serve its databases without a relay. */
  readonly groups: readonly { readonly name: string; readonly origins: readonly string[] }[];
  /** The file of the CA that the console was told to trust, if the nodes use TLS. */
  readonly caFile: string | null;
  /** The end of `DENO_KV_DEFAULT_PATH`, from its `#`. It also names the members that do not respond. */
  readonly fragment: string;
  /** Whether `fragment` lacks the CA of `caFile`. */
  readonly isCaMissing: boolean;
};
