/** Nodes that run, but refuse to report their status because they wait for something. */
import { KvorumError, type StartingNode } from '../../base/errors.ts';
import { startingNodeOf } from '../../base/pinned-messages.ts';

/** `name` is the address if the node does not state its name. */
export type WaitingNode = StartingNode & { readonly grpcAddress: string };

/** Interprets the failure of a status call. */
export function waitOf(error: unknown, grpcAddress: string): WaitingNode | undefined {
  if (!(error instanceof KvorumError)) return undefined;
  const start = startingNodeOf(error);
  if (start !== undefined) return { ...start, grpcAddress };
  if (error.code !== 'NO_LEADER' && error.code !== 'TOO_STALE') return undefined;
  // A node that has just joined, or rebuilds its state, knows no tokens.
  const waitsFor =
    'a leader to bring its state up to date, without which it cannot check this token';
  return { name: grpcAddress, grpcAddress, waitsFor };
}

export function describeWait({ name, waitsFor }: WaitingNode): string {
  return `${name} runs, and waits for ${waitsFor}`;
}

/** Explains a view in which no node has a status. */
export function describeWaits(waiting: readonly WaitingNode[]): string {
  return `no node serves yet: ${waiting.map(describeWait).join('; ')}`;
}
