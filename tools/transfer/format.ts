/** `json` is only read. */
export type Format = 'sqlite' | 'ndjson' | 'json' | 'csv';

/** How to read JSON and CSV, as the user typed it. Each is named after its flag. */
export type TextOptions = {
  readonly key?: string | undefined;
  readonly type?: string | undefined;
  readonly encoding?: string | undefined;
  readonly separator?: string | undefined;
  readonly decimal?: string | undefined;
};
