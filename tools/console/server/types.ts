/** The JSON that all routes share. Like every `types.ts`, it imports nothing of Node.js, because the UI reads it. */

/** The body of a response whose status is not 2xx, and the data of a stream's last event, `failure`. */
export type ApiFailure = {
  readonly error: {
    /**
     * A code of docs/reference/errors.md. `LOGIN_REQUIRED` asks for the console's secret, whereas `UNAUTHENTICATED` and
     * `PERMISSION_DENIED` concern its token. Only after `OUTCOME_UNKNOWN` may a failed write have been applied.
     */
    readonly code: string;
    readonly message: string;
    readonly at?: InputPlace;
  };
};

/** Where a request has its mistake: in the key, or at a position in the text of the value. */
export type InputPlace = 'key' | readonly [line: number, column: number];

/** `next` is the query parameter `after` of the next page; null on the last page. */
export type Page<Row> = { readonly rows: readonly Row[]; readonly next: string | null };
