/**
 * Scans a node's whole state in small steps with pauses, like a slow client's list or a snapshot for a peer. A view
 * must keep showing its own log index while entries are applied and checkpointed. The result is checked against the
 * log.
 */
import type { Random } from '../../../base/random.ts';
import { decodeRecord, isUnderRepair, ViewEndedError } from '../../../storage/index.ts';
import type { ListedEntry } from '../../../storage/index.ts';
import type { Cluster } from '../cluster.ts';
import type { NodeProcess } from '../node/node-process.ts';
import {
  indexOfVersionstamp,
  modelKey,
  modelValue,
  splitModelKey,
} from '../oracle/model/model-key.ts';
import type { KvModel } from '../oracle/model/kv-model.ts';
import type { CatalogModel } from '../oracle/model/catalog-model.ts';
import { printable } from '../oracle/result-text.ts';
import { between, chance, exponential, pick, streamOf } from '../seeded-random.ts';
import type { Findings } from '../world/findings.ts';
import type { Host } from '../world/host.ts';

/** Mean time between the starts of two scans. */
const pauseMs = 300;
/** Probability of scanning the same node again, so that views overlap. */
const sameNodeShare = 0.7;
/** Probability of scanning the default database, which holds the most data. */
const defaultShare = 0.7;
/** The longest pause between two steps, long enough for some checkpoints. */
const restMsMax = 60;
const stepBytesMax = 1024 * 1024;

export type SlowReaderDeps = {
  readonly cluster: Cluster;
  readonly model: KvModel;
  readonly catalog: CatalogModel;
  readonly findings: Findings;
};

export class SlowReader {
  readonly #deps: SlowReaderDeps;
  readonly #random: Random;
  #host: Host | undefined;
  /** Views that were read to the end and checked. */
  count = 0;

  constructor(seed: number, deps: SlowReaderDeps) {
    this.#deps = deps;
    this.#random = streamOf(seed, 'lingering reader');
  }

  /** Scans until the run ends. */
  start(): void {
    const { cluster } = this.#deps;
    cluster.scheduler.after(exponential(this.#random, pauseMs), () => {
      this.#readSomewhere();
      this.start();
    });
  }

  /** Opens one view while a checkpoint is written, and another as soon as it is durable. */
  readAcrossCheckpoint(host: Host): void {
    this.#enter(host, async (process) => {
      const written = process.stateMachine.checkpoint();
      void this.#read(host, process);
      await written;
      if (!process.isClosing) await this.#read(host, process);
    });
  }

  #readSomewhere(): void {
    const { cluster } = this.#deps;
    const isSame = chance(this.#random, sameNodeShare);
    const host = (isSame ? this.#host : undefined) ?? pick(this.#random, cluster.hosts);
    this.#host = host;
    this.#enter(host, async (process) => await this.#read(host, process));
  }

  #enter(host: Host, read: (process: NodeProcess) => Promise<void>): void {
    const process = host.isAlive ? this.#deps.cluster.processOn(host.number) : undefined;
    if (process === undefined) return;
    host.enter(0, () => {
      if (!process.isClosing) void read(process);
    });
  }

  async #read(host: Host, process: NodeProcess): Promise<void> {
    const view = process.stateMachine.openView();
    const { appliedIndex } = view;
    const isDefault = chance(this.#random, defaultShare);
    const database = isDefault ? 0 : pick(this.#random, this.#deps.catalog.numbers);
    const range = { database, start: Uint8Array.of(), end: Uint8Array.of(0xff), reverse: false };
    const found: ListedEntry[] = [];
    try {
      const scan = view.scan(range);
      for (;;) {
        const countMax = pick(this.#random, [1, 2, 5]);
        const entries = await scan.next({ countMax, bytesMax: stepBytesMax });
        found.push(...entries);
        if (entries.length === 0) break;
        await new Promise<void>((resolve) => {
          host.clock.after(between(this.#random, 0, restMsMax), resolve);
        });
        // A node that shuts down ends its views.
        if (process.isClosing) return;
      }
      await scan.close();
      const slot = this.#deps.catalog.slotOf(database, appliedIndex);
      this.#check(host, appliedIndex, slot, found);
    } catch (error) {
      // A scan fails at a damaged record until a peer sends a copy (S-14).
      if (isUnderRepair(error)) return;
      if (!(error instanceof ViewEndedError) && !process.isClosing) throw error;
    } finally {
      view.close();
    }
  }

  #check(host: Host, index: number, database: number, found: readonly ListedEntry[]): void {
    const { model, findings } = this.#deps;
    this.count += 1;
    const byKey = new Map(
      found.map(({ key, record }) => [modelKey(database, key), decodeRecord(record)]),
    );
    for (const key of model.keys) {
      if (splitModelKey(key).database !== database) continue;
      const { version } = model.at(key, index);
      const entry = byKey.get(key);
      byKey.delete(key);
      const isRight =
        entry === undefined
          ? version.value === undefined
          : modelValue(entry.value) === version.value &&
            indexOfVersionstamp(entry.versionstamp) ===
              model.stamps.stampAt(version.loadedAt ?? version.index) +
                Number(version.loadedAt !== undefined);
      findings.require(
        isRight,
        'I-14',
        () =>
          `a view at index ${index} on ${host.name} has ${printable(key)} ` +
          (entry === undefined
            ? 'missing'
            : `of index ${indexOfVersionstamp(entry.versionstamp)}`) +
          `, expected ${version.value === undefined ? 'no entry' : version.index}`,
      );
    }
    findings.require(
      byKey.size === 0,
      'I-14',
      () =>
        `a view at index ${index} on ${host.name} has keys that were never written: ${[...byKey.keys()].map(printable).join(' ')}`,
    );
  }
}
