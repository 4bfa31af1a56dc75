/** Copies one database of a restored state into a running cluster, where it appears whole or not at all. */
import { pause } from '../../../base/clock.ts';
import type { Clock } from '../../../base/clock.ts';
import { KvorumError } from '../../../base/errors.ts';
import { readForLoad, type KvStateMachine } from '../../index.ts';
import type { LoadCommand } from '../../../api/model/index.ts';

/** How long a step is retried. The cluster drops a load after twice this. */
const retryMsMax = 30_000;
const retryPauseMs = 200;

export type LoadDeps = {
  readonly client: {
    loadDatabase(step: Omit<LoadCommand, 'kind'>): Promise<void>;
    dropDatabase(id: string): Promise<void>;
  };
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly onSent: (bytes: number) => void;
  /** Called before the step that makes the database visible. Until then, a failure leaves no database. */
  readonly onPublishing: () => void;
};

/** Returns the number of entries. `target.id` is a new UUID. */
export async function loadDatabase(
  source: {
    readonly machine: KvStateMachine;
    readonly database: number;
    readonly floor?: number | undefined;
    readonly withResults?: boolean;
  },
  target: { readonly id: string; readonly name: string },
  deps: LoadDeps,
): Promise<number> {
  const { id, name } = target;
  let step = 0;
  let entries = 0;
  let isPublishing = false;
  try {
    await send({ id, step, action: { kind: 'begin', name } }, deps);
    for await (const part of readForLoad(
      source.machine,
      source.database,
      source.floor,
      source.withResults,
    )) {
      const { action } = part;
      await send({ id, step: ++step, action }, deps);
      entries += part.entries;
      if (action.kind === 'records') deps.onSent(action.chunk.length);
      if (action.kind === 'blobChunk') deps.onSent(action.data.length);
    }
    deps.signal.throwIfAborted();
    deps.onPublishing();
    isPublishing = true;
    await send({ id, step: step + 1, action: { kind: 'publish' } }, deps);
    return entries;
  } catch (error) {
    const isNameTaken = error instanceof KvorumError && error.code === 'ALREADY_EXISTS';
    // This only frees the space sooner: the leader drops an idle load.
    if (!isPublishing || isNameTaken) await deps.client.dropDatabase(id).catch(() => undefined);
    throw error;
  }
}

async function send(step: Omit<LoadCommand, 'kind'>, deps: LoadDeps): Promise<void> {
  const { client, clock, signal } = deps;
  const deadline = clock.monotonic() + retryMsMax;
  let unknown: KvorumError | undefined;
  for (;;) {
    signal.throwIfAborted();
    try {
      return await client.loadDatabase(step);
    } catch (error) {
      if (!(error instanceof KvorumError)) throw error;
      if (error.outcome === 'unknown') unknown = error;
      else if (!error.retryable) throw error;
      // A later refusal does not disprove an earlier attempt.
      if (clock.monotonic() >= deadline) throw unknown ?? error;
    }
    await pause(clock, retryPauseMs);
  }
}
