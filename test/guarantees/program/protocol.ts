/** What the suite and the clients' programs share. Deno runs this folder too. */
import type { Guarantee } from '../matrix.ts';

/** What an application's backend holds. */
export type Credentials = {
  readonly database: string;
  readonly token: string;
  readonly signingKey: string;
};

/** A program's argument. */
export type Plan = Credentials & {
  /** The built checkout under test. */
  readonly build: string;
  readonly cells: readonly {
    readonly name: string;
    readonly endpoints: readonly string[];
    readonly guarantees: readonly Guarantee[];
    readonly isSlow: boolean;
  }[];
};

/** The lines of a program's input, in order. */
export type Cue = 'transfer' | 'event' | 'end';

/** The operations that observe each guarantee. */
export const operationsOf = {
  write: ['sum'],
  duplicate: ['duplicate'],
  read: ['get'],
  sequence: ['saves'],
  chain: ['posts'],
  transaction: ['ticket'],
  report: ['report'],
  turn: ['turn'],
  mistake: ['mistake'],
  'late start': ['late get'],
  job: ['receive', 'peek', 'settle', 'enqueue'],
  'ordered job': ['receive ordered', 'settle ordered'],
  stream: ['watch', 'feed'],
  transfer: ['upload', 'download', 'large watch'],
  'signed token': ['rights'],
  renewal: ['user sum', 'user watch'],
  'live list': ['page'],
} as const;

export type Operation = (typeof operationsOf)[Guarantee][number];

/** A line of a program's output: a finished call, or an item of a stream. Times are those of `Date.now()`. */
export type Observation = {
  readonly cell: string;
  readonly operation: Operation;
  readonly beginMs: number;
  readonly endMs: number;
  readonly value?: number | boolean | 'resync';
  readonly error?: string;
};

/** The suite keeps counting this key up. */
export const registerKey = ['register', 'count'];
/** Each count also gives its number to the lowest of `players` scores, which this index orders. */
export const ranking = { index: 'ranking', on: ['scores'], players: 3, limit: 2 };
/** The lifetime of a token that is renewed. Every round takes longer. */
export const tokenMs = 20_000;
/** It covers the keys `['claims', any]` with the value `taken`, and the suite has stored such an entry. */
export const uniqueIndex = 'taken_claims';
/** The queue of a cell's ordered jobs. */
export const orderedTopic = (cell: string): string => `${cell}/ordered`;
/** The queue of the ordered job that a cell holds through the event. */
export const leasedTopic = (cell: string): string => `${cell}/leased`;
/** The default. */
export const leaseMs = 30_000;
/** Of each call. It is long because the suite checks outcomes, not speed. */
export const timeoutMs = 60_000;
/** Shorter than the timeouts of the calls that wait for a node. */
export const outageMsMax = 45_000;

/**
 * The sizes of transfers, in parts of 60 KB. Ten take the slow link 12 s, which is more than any default timeout. Other
 * routes get few, to save CPU time, but a blob still has two chunks.
 */
export const sizesOf = (isSlow: boolean) =>
  isSlow ? { entries: 10, watch: 3, blob: 10 } : { entries: 1, watch: 1, blob: 5 };
export const partsOf = (size: number): string[] =>
  Array.from({ length: size }, (_, at) => `part${at}-`.repeat(10_000));
export const partKeys = (owner: string, size: number): string[][] =>
  Array.from({ length: size }, (_, at) => [owner, 'parts', `p${at}`]);
export const blobKey = (owner: string, size: number) => [owner, 'blob', size];
export const isIntact = (pieces: readonly unknown[], size: number): boolean =>
  pieces.join('') === partsOf(size).join('');
/** The owner of what every client downloads. */
export const library = 'library';
