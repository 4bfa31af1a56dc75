/** The commands that create, fill and drop indexes (Y-6). */
import type { IndexDefinition } from '../../../api/model/index.ts';
import type { DatabaseNumber, Term } from '../../../base/brand.ts';
import type { KeyText } from './keyspace.ts';
import type { Origin } from './origin.ts';

/** A definition must pass `validateIndex` before it is proposed. */
export type IndexCommand = { readonly database: DatabaseNumber; readonly origin?: Origin } & (
  | ({ readonly kind: 'createIndex' } & IndexDefinition)
  | { readonly kind: 'dropIndex'; readonly name: string }
);

/** protos/storage.proto explains the fields. */
export type AdvanceIndexCommand = {
  readonly kind: 'advanceIndex';
  readonly term: Term;
  readonly id: number;
  readonly from: KeyText;
  readonly next: KeyText;
  readonly keys: readonly KeyText[];
  /** Never forwarded. */
  readonly origin?: never;
};

export type IndexResult = { readonly kind: 'indexChanged'; readonly existed: boolean };
