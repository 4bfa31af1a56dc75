/** Reads a backup that a node keeps, through broken connections and restarts of that node. */
import { pause } from '../../../base/clock.ts';
import { ignoreFailure } from '../../../base/errors.ts';
import { KvorumCallError, type BackupRequest } from '../../../client/core/index.ts';
import type { SaveResponse } from '../../../protos/gen/backup.ts';
import { BackupError, ByteReader, crcAt, decodeHeader } from '../../../storage/backup/index.ts';
import type { ArchiveHeader, Bytes } from '../../../storage/backup/index.ts';
import { CommandError } from '../../common/errors.ts';
import { exitCodes } from '../../exit-codes.ts';
import type { BackupContext } from '../context.ts';
import { listGroups } from '../live-groups.ts';
import type { ByteProgress } from '../progress.ts';
import type { SaveNote } from './note.ts';

/** The command waits for the node for as long as the save has run, within these limits. */
const waitMsMax = 3_600_000;
const waitMsMin = { withOtherNodes: 30_000, alone: 600_000 };
const retryMs = 500;

/** `busy`: another command is reading the backup. `unreachable`: no node responds, so nothing can replace the backup. */
export class SaveLostError extends CommandError {
  readonly loss: 'gone' | 'busy' | 'unreachable';

  constructor(loss: SaveLostError['loss'], message: string) {
    super(message, { code: 'UNAVAILABLE', exitCode: exitCodes.unavailable });
    this.loss = loss;
  }
}

/** `first` is the first message that is no keep-alive. */
export type SaveCall = { readonly first: SaveResponse | undefined; readonly input: ByteReader };

/** Resolves with the first bytes. The request's signal ends the call. */
export async function callSave(
  { client }: BackupContext,
  endpoint: string,
  request: BackupRequest,
  progress?: ByteProgress,
): Promise<SaveCall> {
  const seen: { first?: SaveResponse } = {};
  let { offset = 0 } = request;
  const onMessage = (message: SaveResponse): void => {
    const { id, refusal, data, crc, doneBytes, totalBytes } = message;
    if (id !== '' || refusal !== '') seen.first ??= message;
    if (seen.first === undefined || data.length === 0) return;
    if (crc !== crcAt(offset, data))
      throw new BackupError(
        'CORRUPTION',
        `the backup from ${endpoint} was damaged on its way, at byte ${offset}`,
      );
    offset += data.length;
    progress?.expect(totalBytes, doneBytes);
  };
  const input = new ByteReader(client.streamBackup(endpoint, { ...request, onMessage }));
  await input.peek(1);
  return { first: seen.first, input };
}

/** With `database`, a node of another group relays the call. */
type Route = { readonly endpoint: string; readonly database: string | undefined };

export class SaveStream {
  /** Known once the node has responded. */
  header: ArchiveHeader | undefined;
  receivedBytes = 0;
  readonly #note: SaveNote;
  readonly #context: BackupContext;
  readonly #progress: ByteProgress;
  readonly #known: readonly string[];
  #route: Route | undefined;

  /** `known` are the endpoints of the cluster. The note's endpoint is only a hint: the token must not go elsewhere. */
  constructor(
    note: SaveNote,
    known: readonly string[],
    context: BackupContext,
    progress: ByteProgress,
  ) {
    this.#note = note;
    this.#known = known.toSorted(
      (a, b) => Number(b === note.endpoint) - Number(a === note.endpoint),
    );
    this.#context = context;
    this.#progress = progress;
  }

  get endpoint(): string {
    return this.#route?.endpoint ?? this.#note.endpoint;
  }

  /** `begun` is the call that began the backup. Throws `SaveLostError`. */
  async *read(from: number, begun?: SaveCall): Bytes {
    const { clock, signal } = this.#context;
    let [offset, advancedAt] = [from, clock.monotonic()];
    this.#progress.jumpTo(from);
    for (let call = begun; ; call = undefined) {
      call ??= await this.#reconnect(offset, advancedAt);
      this.header = decodeHeader(
        call.first?.header ?? Buffer.of(),
        `the backup from ${this.endpoint}`,
      );
      try {
        for await (const chunk of call.input.rest()) {
          offset += chunk.length;
          this.receivedBytes += chunk.length;
          this.#progress.add(chunk.length);
          yield chunk;
          advancedAt = clock.monotonic();
        }
        return signal.throwIfAborted();
      } catch (error) {
        const { code, message } = this.#requirePassing(error);
        if (code !== 'SLOW_READER')
          this.#progress.warn(`${this.endpoint} failed (${message}); waiting to continue`);
      }
    }
  }

  /** Frees the node's disk space sooner than its own limits would. Returns false if `ifUnread` has prevented that. */
  async discard(ifUnread = false): Promise<boolean> {
    const { id, database } = this.#note;
    const signal = AbortSignal.timeout(this.#context.options.timeoutMs);
    const { endpoint, ...rest } = this.#route ?? { endpoint: this.#known[0] ?? '', database };
    const call = await callSave(this.#context, endpoint, {
      ...rest,
      id,
      discard: true,
      ifUnread,
      signal,
    }).catch(() => undefined);
    await call?.input.close();
    return call?.first?.refusal !== 'busy';
  }

  async #reconnect(offset: number, advancedAt: number): Promise<SaveCall> {
    const { clock, signal } = this.#context;
    const { id, startedAt } = this.#note;
    const ranMs = Math.min(waitMsMax, clock.wall() - startedAt);
    const request = { id, offset, ifUnread: this.header === undefined, signal };
    for (let round = 0; ; round += 1) {
      let hasOthers = false;
      for await (const route of this.#routes()) {
        const call = await callSave(
          this.#context,
          route.endpoint,
          { ...request, ...route },
          this.#progress,
        ).catch((error: unknown) => void this.#requirePassing(error));
        if (call?.first?.id === id) {
          this.#route = route;
          return call;
        }
        await call?.input.close();
        const refusal = call?.first?.refusal;
        if (refusal === 'gone')
          throw new SaveLostError(refusal, `${route.endpoint} no longer keeps the backup`);
        if (refusal === 'busy')
          throw new SaveLostError(refusal, 'another command is saving the backup');
        hasOthers ||= call !== undefined;
      }
      const silent = `${this.endpoint}, which keeps the backup, does not send it`;
      if (round === 0 && request.ifUnread)
        this.#progress.warn(`${silent}; waiting. --fresh begins a new backup`);
      if (
        clock.monotonic() - advancedAt >
        Math.max(ranMs, waitMsMin[hasOthers ? 'withOtherNodes' : 'alone'])
      )
        throw new SaveLostError(hasOthers ? 'gone' : 'unreachable', silent);
      await pause(clock, retryMs);
      signal.throwIfAborted();
    }
  }

  /** A load balancer or a relay may lead to another node each time, and the node may have a new address. */
  async *#routes(): AsyncGenerator<Route> {
    const { database } = this.#note;
    if (this.#route !== undefined) yield this.#route;
    for (const endpoint of this.#known) yield { endpoint, database };
    const groups = await listGroups(this.#context).catch(ignoreFailure);
    for (const endpoint of groups?.flatMap(({ endpoints }) => endpoints) ?? [])
      yield { endpoint, database: undefined };
  }

  /** Throws `error` unless a later call may succeed. */
  #requirePassing(error: unknown): KvorumCallError {
    this.#context.signal.throwIfAborted();
    const isPassing =
      error instanceof KvorumCallError &&
      error.code !== 'UNAUTHENTICATED' &&
      error.code !== 'PERMISSION_DENIED';
    if (!isPassing) throw error;
    return error;
  }
}
