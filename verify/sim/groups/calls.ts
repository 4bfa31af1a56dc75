/** The reads and writes of one database's clients. Each is checked against the model, and recorded in the history. */
import type { Mutation } from '../../../api/model/index.ts';
import {
  KvorumCallError,
  type AtomicOutcome,
  type AtomicWrite,
  type ClientEntry,
  type KvorumClient,
} from '../../../client/core/index.ts';
import { HistoryRecorder } from '../oracle/history-recorder.ts';
import { modelValue, textOf, versionstampAt } from '../oracle/model/model-key.ts';
import { bytesOf } from '../workload/client.ts';
import type { Operation, OperationResult } from '../workload/operation.ts';
import { indexOf, keyOf, type DatabaseModel } from './model.ts';
import type { World } from './world.ts';

/** Only these keys are in the history, whose checker knows no expiries, ranges or blobs. */
export const plainPrefix = keyOf('plain');
export const markKey = keyOf('plain', 'mark');

/** Any other error that is not retryable means that a move has lost something, such as a session or an upload. */
const transientCodes = new Set(['DEADLINE_EXCEEDED', 'OUTCOME_UNKNOWN', 'GRPC', 'INDEX_NOT_READY']);

export type Send = (write: AtomicWrite, id: string) => Promise<AtomicOutcome>;

/** `index` names an index that covers `prefix`. */
export type Selection =
  | { readonly keys: readonly string[] }
  | { readonly prefix: string; readonly index?: string };

export function setText(key: string, text: string): Mutation & { kind: 'set' } {
  return { kind: 'set', key: bytesOf(key), value: { encoding: 'bytes', bytes: bytesOf(text) } };
}

export class CheckedCalls {
  readonly model: DatabaseModel;
  /** The index of the latest commit that a client knows of. */
  acknowledged = 0;
  readonly #world: World;
  readonly #history = new HistoryRecorder();
  readonly #refused: string[] = [];
  #count = 0;

  constructor(model: DatabaseModel, world: World) {
    this.model = model;
    this.#world = world;
  }

  /** For `catch`. */
  readonly tolerate = (error: unknown): OperationResult => {
    if (!(error instanceof KvorumCallError)) throw error;
    const { code, outcome, retryable } = error;
    this.model.require(
      retryable ||
        transientCodes.has(code) ||
        (code === 'DISK_FULL' && this.#world.cluster.hasLogRot),
      code.startsWith('SESSION') ? 'Z-8' : 'Z-9',
      `a call fails with ${code}`,
    );
    return { kind: outcome === 'not-applied' ? 'notApplied' : 'unknown' };
  };

  /** `build` gets the write's id. */
  async write(
    send: Send,
    build: (id: string) => Partial<AtomicWrite> | Promise<Partial<AtomicWrite>>,
  ): Promise<OperationResult> {
    const { cluster } = this.#world;
    const number = (this.#count += 1);
    const id = `w${number}`;
    const { checks = [], mutations = [], ...rest } = await build(id);
    const write = { checks, mutations: [setText(markKey, id), ...mutations], ...rest };
    const recorded = {
      checks,
      mutations: write.mutations.filter(({ key }) => textOf(key).startsWith(plainPrefix)),
    };
    const record = this.#begin({ kind: 'atomic', id: number, write: recorded });
    const result = await send(write, id).then(
      (outcome): OperationResult =>
        outcome.kind === 'committed'
          ? { kind: 'committed', index: indexOf(outcome.versionstamp) }
          : outcome,
      this.tolerate,
    );
    cluster.trace(
      undefined,
      () => `database ${this.model.number}, ${id}: ${JSON.stringify(result)}`,
    );
    // A stale delivery causes a conflict without a failed check.
    if (result.kind !== 'conflict' || checks.length > 0) record(result);
    if (result.kind === 'committed') {
      this.model.require(
        this.model.commits.get(id)?.index === result.index,
        'Z-8',
        `${id} is acknowledged at ${result.index}, where no log has it`,
      );
      this.acknowledged = Math.max(this.acknowledged, result.index);
    } else if (result.kind !== 'unknown') this.#refused.push(id);
    return result;
  }

  /** Either kind of read must show every acknowledged commit: an eventual one asks for that. Returns the number of entries. */
  async read(
    client: KvorumClient,
    selection: Selection,
    consistency: 'strong' | 'eventual',
  ): Promise<number> {
    const { model, acknowledged } = this;
    const isStrong = consistency === 'strong';
    const options = {
      consistency,
      ...(!isStrong && acknowledged > 0 && { atLeastVersionstamp: versionstampAt(acknowledged) }),
    };
    const record = this.#begin(
      'keys' in selection
        ? { kind: 'get', consistency, ...selection }
        : { kind: 'list', consistency, limit: 0, reverse: false, ...selection },
    );
    const pages =
      'keys' in selection
        ? [await client.read(selection.keys.map(bytesOf), options)]
        : client.list({
            prefix: bytesOf(selection.index ?? selection.prefix),
            withPrimaryKey: true,
            ...options,
          });
    const entries: ClientEntry[] = [];
    let index = 0;
    for await (const page of pages) {
      entries.push(...page.entries);
      index = indexOf(page.readAt.versionstamp);
    }
    const keys = 'keys' in selection ? selection.keys : model.keysUnder(selection.prefix);
    model.checkState('Z-9', keys, entries, index);
    model.require(
      isStrong || index >= acknowledged,
      'Z-6',
      `a read of at least ${acknowledged} is served at ${index}`,
    );
    // The holder of a read lease may be behind in other keys.
    if (index < acknowledged) model.checkState('I-14', keys, entries, acknowledged);
    if ('keys' in selection || selection.prefix === plainPrefix) {
      const found = entries.map(({ key, value, versionstamp }) => ({
        key: textOf(key),
        value: value && modelValue(value),
        index: versionstamp && indexOf(versionstamp),
      }));
      record({ kind: 'read', entries: found, readAt: index });
    }
    this.#world.count('reads checked');
    return entries.length;
  }

  /** Call it when no call is pending. */
  checkHistory(): void {
    const { model } = this;
    for (const id of this.#refused)
      model.require(
        !model.commits.has(id),
        'I-23',
        `${id} is reported as not applied, and commits`,
      );
    this.#history.check(this.#world.findings, (number) => model.commits.get(`w${number}`)?.index);
  }

  #begin(operation: Operation): (result: OperationResult) => void {
    const { scheduler } = this.#world.cluster;
    const call = {
      client: (this.#count += 1),
      node: undefined,
      floor: this.acknowledged,
      invokedAt: scheduler.now,
      operation,
    };
    return (result) => this.#history.add(call, result, scheduler.now);
  }
}
