/** Copies one database of a restored state into a running cluster, where it appears whole or not at all. */
import { crc32 } from 'node:zlib';
import { pause } from '../../../base/clock.ts';
import type { Clock } from '../../../base/clock.ts';
import { codeOf, KvorumError } from '../../../base/errors.ts';
import { readForLoad, type KvStateMachine, type LoadOptions, type LoadPart } from '../../index.ts';
import type { LoadCommand } from '../../../api/model/index.ts';

/** How long a step is retried. The cluster drops a short load after twice this. */
const retryMsMax = 30_000;
const retryPauseMs = 200;
/** The steps that are read, marked and then sent at a time. */
const markedStepsMax = 32;

/** The cluster has no step after `step`, and all before the last `markedStepsMax`. `crc` is that of all up to `step`. */
export type LoadMark = { readonly step: number; readonly crc: number };

/** The interrupted load cannot continue. */
export class LoadLostError extends Error {}

export type LoadSource = LoadOptions & {
  readonly machine: KvStateMachine;
  readonly database: number;
};

export type LoadDeps = {
  readonly client: {
    loadDatabase(step: Omit<LoadCommand, 'kind'>): Promise<void>;
    dropDatabase(id: string): Promise<void>;
  };
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /** Gets about as many bytes as `measureDatabase` counts. */
  readonly onSent: (bytes: number, wasSentBefore: boolean) => void;
  /** Lets a later call with the same source and target continue. An interruption then leaves the load in the cluster. */
  readonly journal?:
    | { readonly mark: LoadMark | undefined; store(mark: LoadMark): Promise<void> }
    | undefined;
  /** Called before the step that makes the database visible. Until then, a failure leaves no database. */
  readonly onPublishing: () => void;
};

/** Returns the number of entries. `target.id` is a new UUID. */
export async function loadDatabase(
  source: LoadSource,
  target: { readonly id: string; readonly name: string },
  deps: LoadDeps,
): Promise<number> {
  const { id, name } = target;
  const { journal } = deps;
  const parts = readForLoad(source.machine, source.database, source);
  let [step, crc, entries] = [0, 0, 0];
  let awaited = journal?.mark;
  let isPublishing = false;
  try {
    if (awaited === undefined) await send({ id, step, action: { kind: 'begin', name } }, deps);
    for await (const batch of inBatches(parts, journal === undefined ? 1 : markedStepsMax)) {
      deps.signal.throwIfAborted();
      for (const part of batch) crc = crc32(contentOf(part), crc32(fieldsOf(part), crc));
      const wasSent = step + batch.length < (awaited?.step ?? 0);
      if (!wasSent) {
        // The state may be newer, and another release may divide the data differently.
        if (crc !== (awaited?.crc ?? crc)) throw new LoadLostError();
        awaited = undefined;
        await journal?.store({ step: step + batch.length, crc });
      }
      for (const part of batch) {
        step += 1;
        // The first step shows at once whether the cluster still has the load.
        if (!wasSent || step === 1) await send({ id, step, action: part.action }, deps);
        entries += part.entries;
        deps.onSent(part.entryBytes ?? contentOf(part).length, wasSent);
      }
    }
    if (awaited !== undefined) throw new LoadLostError();
    deps.signal.throwIfAborted();
    deps.onPublishing();
    isPublishing = true;
    await send({ id, step: step + 1, action: { kind: 'publish' } }, deps);
    return entries;
  } catch (error) {
    const isPassing =
      deps.signal.aborted ||
      (error instanceof KvorumError && (error.retryable || error.outcome === 'unknown'));
    if (journal !== undefined && isPassing) throw error;
    const isNameTaken = error instanceof KvorumError && error.code === 'ALREADY_EXISTS';
    // This only frees the space sooner: the leader drops an idle load.
    // An earlier call may have published a continued load, which is then a database in use.
    if (isNameTaken || (!isPublishing && journal?.mark === undefined))
      await deps.client.dropDatabase(id).catch(() => undefined);
    const isLost =
      journal?.mark !== undefined && !isPublishing && codeOf(error) === 'DATABASE_NOT_FOUND';
    throw isLost ? new LoadLostError() : error;
  }
}

/** Everything but the content. */
function fieldsOf({ action }: LoadPart): string {
  return JSON.stringify({ ...action, chunk: undefined, data: undefined, blobs: undefined });
}

function contentOf({ action }: LoadPart): Uint8Array {
  if (action.kind === 'records') return action.chunk;
  if (action.kind === 'blobs')
    return Buffer.concat(action.blobs.flatMap(({ key, chunks }) => [key, ...chunks]));
  return action.kind === 'blobChunk' ? action.data : new Uint8Array();
}

async function* inBatches<Item>(
  items: AsyncIterable<Item>,
  count: number,
): AsyncGenerator<readonly Item[]> {
  const batch: Item[] = [];
  for await (const item of items) if (batch.push(item) === count) yield batch.splice(0);
  if (batch.length > 0) yield batch;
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
