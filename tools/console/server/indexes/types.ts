/**
 * The routes under /api/indexes. Each takes the query parameter `db`.
 *
 *   GET    /                    -> Index[]
 *   POST   /                    NewIndex -> { created }, without waiting for the build
 *   DELETE /                    { name }
 *   GET    /verify?name&cursor  -> VerifyStep
 */
import type { Part } from '../data/types.ts';

export type NewIndex = {
  readonly name: string;
  readonly prefix: string;
  readonly fields: readonly string[];
  readonly unique: boolean;
  readonly depth?: number | undefined;
  readonly leadingParts?: number | undefined;
  /** Conditions as on the command line. A listed index has them as a JSON object. */
  readonly where?: string | undefined;
};

export type Index = Omit<NewIndex, 'prefix'> & {
  /** The name as a prefix. */
  readonly path: string;
  readonly prefix: readonly Part[];
  readonly state: 'building' | 'ready' | 'failed';
  /** Entries that the build has read. */
  readonly scanned: number;
  /** Estimates for a build, if known: the thousandths that are done, and the time left. */
  readonly permille?: number | undefined;
  readonly remainingMs?: number | undefined;
  readonly failure?: { readonly reason: string; readonly keys: readonly (readonly Part[])[] };
};

export type VerifyStep = {
  readonly checked: number;
  readonly permille?: number | undefined;
  readonly problems: readonly string[];
  /** Continues the check; it is empty at the end. */
  readonly cursor: string;
};
