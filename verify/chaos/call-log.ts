/** Stores every call of a run in memory at 17 bytes each: a few hundred MB for a day. */
import { callKinds, outcomes, transports } from './record.ts';
import type { Calls, CallSample } from './record.ts';

const chunkLength = 8192;

/** Every combination of kind, transport and outcome. A stored call holds an index into this list. */
const variants = callKinds.flatMap((kind) =>
  transports.flatMap((transport) => outcomes.map((outcome) => ({ kind, transport, outcome }))),
);

export class CallLog implements Calls {
  /** `times` holds two numbers per call: its start and its duration. */
  readonly #chunks: { readonly times: Float64Array; readonly variants: Uint8Array }[] = [];
  #length = 0;

  get length(): number {
    return this.#length;
  }

  add({ at, tookMs, kind, transport, outcome }: CallSample): void {
    const slot = this.#length % chunkLength;
    if (slot === 0) {
      this.#chunks.push({
        times: new Float64Array(2 * chunkLength),
        variants: new Uint8Array(chunkLength),
      });
    }
    const chunk = this.#chunks.at(-1);
    const pair = callKinds.indexOf(kind) * transports.length + transports.indexOf(transport);
    chunk?.times.set([at, tookMs], 2 * slot);
    chunk?.variants.set([pair * outcomes.length + outcomes.indexOf(outcome)], slot);
    this.#length += 1;
  }

  /** Yields the calls in insertion order. */
  *[Symbol.iterator](): Generator<CallSample, void, undefined> {
    for (let at = 0; at < this.#length; at += 1) {
      const chunk = this.#chunks[Math.floor(at / chunkLength)];
      const slot = at % chunkLength;
      const variant = variants[chunk?.variants[slot] ?? 0];
      if (chunk === undefined || variant === undefined) return;
      const { times } = chunk;
      yield { at: times[2 * slot] ?? 0, tookMs: times[2 * slot + 1] ?? 0, ...variant };
    }
  }
}

/** Returns a view of the calls of several finished logs. */
export function joinCalls(logs: readonly Calls[]): Calls {
  return {
    length: logs.reduce((sum, { length }) => sum + length, 0),
    *[Symbol.iterator]() {
      for (const log of logs) yield* log;
    },
  };
}
