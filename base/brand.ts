/**
 * Branded types: numbers and strings that the compiler keeps apart. Only the checking constructors here cast to them.
 */
import { invariant } from './invariant.ts';

declare const brand: unique symbol;

type Branded<T, Name extends string> = T & { readonly [brand]: Name };

/** 16 lowercase hex digits, random, never reused (M-11). */
export type NodeId = Branded<string, 'NodeId'>;
/** 32 lowercase hex digits, random, chosen at bootstrap. */
export type ClusterId = Branded<string, 'ClusterId'>;
/** A Raft term; 0 means "before the first election". */
export type Term = Branded<number, 'Term'>;
/** A position in the replicated log; 0 means "before the first entry". */
export type LogIndex = Branded<number, 'LogIndex'>;
/** Milliseconds (with fraction) on a node's monotonic clock. Only comparable within one process. */
export type MonotonicMs = Branded<number, 'MonotonicMs'>;
/** Whole milliseconds since 1970. Never used for a protocol timeout (T-2). */
export type WallMs = Branded<number, 'WallMs'>;
/**
 * Names a database for its whole life, in tokens, sessions and clients' commands. The brand is optional: a plain number
 * needs no cast, but a `Slot` or another branded number is refused.
 */
export type DatabaseNumber = number & { readonly [brand]?: 'DatabaseNumber' };
/** Where a database's data is stored. It differs from the database's number after a replacement. */
export type Slot = Branded<number, 'Slot'>;

export function asNodeId(value: string): NodeId {
  invariant(isNodeId(value), () => `not a node id: ${value}`);
  return value;
}

export function isNodeId(value: string): value is NodeId {
  return /^[0-9a-f]{16}$/.test(value);
}

export function asClusterId(value: string): ClusterId {
  invariant(isClusterId(value), () => `not a cluster id: ${value}`);
  return value;
}

export function isClusterId(value: string): value is ClusterId {
  return /^[0-9a-f]{32}$/.test(value);
}

export function asTerm(value: number): Term {
  invariant(isCount(value), () => `not a term: ${value}`);
  return value as Term;
}

export function asLogIndex(value: number): LogIndex {
  invariant(isCount(value), () => `not a log index: ${value}`);
  return value as LogIndex;
}

export function asMonotonicMs(value: number): MonotonicMs {
  invariant(Number.isFinite(value), () => `not a monotonic time: ${value}`);
  return value as MonotonicMs;
}

export function asWallMs(value: number): WallMs {
  invariant(isCount(value), () => `not a wall time: ${value}`);
  return value as WallMs;
}

export function asSlot(value: number): Slot {
  invariant(Number.isInteger(value), 'a slot is an integer');
  return value as Slot;
}

/** True for a u64 value that JavaScript represents exactly. */
export function isCount(value: number): boolean {
  return Number.isSafeInteger(value) && value >= 0;
}
