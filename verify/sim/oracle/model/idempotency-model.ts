/** Reference model of idempotency keys. Time is log time. */
import type { AtomicCommand, Command } from '../../../../storage/index.ts';
import { ExpiryModel } from './expiry-model.ts';
import { modelKey, textOf } from './model-key.ts';
import { handled, identityOf, type SessionVerdict } from './session-model.ts';

const dayMs = 86_400_000;
export const keptMsMin = 60_000;

type Position = { readonly index: number; readonly term: number; readonly now: number };

export class IdempotencyModel {
  readonly #first = new Map<string, { readonly request: string; readonly result: string }>();
  readonly #expiries = new ExpiryModel();
  /** By log index. Keys still expire while a run ends, so a node may be a sweep behind. */
  readonly #counts: number[] = [];

  /** Returns how many keys are remembered after the entry at `index`. */
  countAt(index: number): number {
    return this.#counts[index] ?? 0;
  }

  /** Call it for every entry, after `expire`. Returns undefined without a key. The node's `result` may be kept for repeats. */
  apply(
    command: Command | undefined,
    { index, now }: Position,
    result: string,
    isKept: boolean,
  ): SessionVerdict | undefined {
    this.#counts[index] = this.#first.size;
    if (command?.kind !== 'atomic' || command.idempotency === undefined) return undefined;
    const name = nameOf(command, command.idempotency.key);
    const request = identityOf(command);
    const first = this.#first.get(name);
    if (first?.request === request)
      return { kind: 'handled', result: first.result, isRepeat: true };
    if (first !== undefined) return handled('keyReused');
    const deadline = command.idempotency.deadlineMs || now + dayMs;
    if (now >= deadline || now + dayMs < deadline) return handled(`out of window at ${now}`);
    if (!isKept) return { kind: 'executed' };
    this.#first.set(name, { request, result });
    this.#expiries.onWritten(name, index, Math.max(deadline, now + keptMsMin));
    this.#counts[index] = this.#first.size;
    return { kind: 'executed' };
  }

  /** Returns how many keys the leader's command makes the cluster forget. */
  expire(...sweep: Parameters<ExpiryModel['expire']>): number {
    const names = this.#expiries.expire(...sweep);
    for (const name of names) this.#first.delete(name);
    return names.length;
  }
}

/** As in the expiry index. */
function nameOf({ database }: AtomicCommand, key: Uint8Array): string {
  const number = Buffer.alloc(4);
  number.writeUInt32BE(database);
  return modelKey(0xff_ff_ff_ff, textOf(number) + textOf(key));
}
