/**
 * Overwrites and deletes large values while every node serves lookups and a slow list of them. That makes the nodes
 * collect their value logs while views are held, which the other workloads' small data never does.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { waitFor } from '../../../tools/launcher/index.ts';
import type { Entry } from '../../sim/linearizability/index.ts';
import { BulkPlan, headKey, checkBulk, keysPerWrite } from '../checks/bulk.ts';
import type { CheckResult } from '../record.ts';
import { Loops, retryPauseMs } from './pacing.ts';
import { keysMax, rangeOf } from './store.ts';
import type { Range, Store } from './store.ts';

export type BulkStore = Pick<Store, 'get' | 'atomic'> & {
  /** Streams one strong list at the reader's pace. Throws if it fails. */
  pages(range: Range): AsyncIterable<readonly Entry[]>;
};

/** One cycle writes the data's size once, and looks it up and lists it once on each node. */
const cycleMsDefault = 16_000;
const keysPerGet = keysMax - 1;

export class BulkWorkload extends Loops {
  readonly #nodes: readonly BulkStore[];
  readonly #plan: BulkPlan;
  #acknowledged = 0;
  #sent = 0;
  /** The head key's versionstamp after the last acknowledged write. */
  #versionstamp: string | undefined;
  /** An attempt at the current write had an unknown outcome. */
  #mayBeApplied = false;
  #attempts = 0;
  #gets = 0;
  #lists = 0;
  #violation: string | undefined;

  constructor(nodes: readonly BulkStore[], dataMiB: number, cycleMs = cycleMsDefault) {
    super();
    this.#nodes = nodes;
    this.#plan = new BulkPlan(dataMiB);
    const keyMs = cycleMs / this.#plan.keys.length;
    for (const [at, node] of nodes.entries()) {
      let turn = 0;
      this.repeat(async () => await this.#get(node, at, turn++), keysPerGet * keyMs);
      this.repeat(async () => await this.#list(node, at, keyMs), retryPauseMs);
    }
    this.repeat(async () => await this.#write(), keysPerWrite * keyMs);
  }

  get violations(): readonly string[] {
    return this.#violation === undefined ? [] : [this.#violation];
  }

  /** Reads everything once more through each node, then returns the verdict. */
  async check(): Promise<CheckResult> {
    for (const [at, node] of this.#nodes.entries()) {
      for (let turn = 0; turn * keysPerGet < this.#plan.keys.length; turn += 1) {
        await waitFor('a bulk get', async () => await this.#get(node, at, turn));
      }
      await waitFor('a bulk list', async () => await this.#list(node, at, 0));
    }
    const facts = { gets: this.#gets, lists: this.#lists, violation: this.#violation };
    return checkBulk({ writes: this.#acknowledged, ...facts });
  }

  /** Makes one attempt. The check on the head key makes it safe to retry until the outcome is known. */
  async #write(): Promise<void> {
    const node = this.#nodes[this.#attempts++ % this.#nodes.length];
    if (node === undefined) return;
    const write = this.#acknowledged + 1;
    this.#sent = write;
    const versionstamp = this.#versionstamp;
    const checks = [versionstamp === undefined ? { key: headKey } : { key: headKey, versionstamp }];
    const result = await node.atomic({ checks, mutations: this.#plan.mutationsOf(write) });
    if (result.kind === 'committed') this.#onAcknowledged(result.versionstamp);
    if (result.kind === 'unknown') this.#mayBeApplied = true;
    if (result.kind !== 'conflict') return;
    const read = await node.get([headKey]);
    if (read.kind === 'failed') return;
    const [head] = read.entries;
    if (this.#mayBeApplied && head?.versionstamp !== undefined && head.value === String(write))
      this.#onAcknowledged(head.versionstamp);
    else
      this.#violation ??= `the check of write ${write} failed, although nothing else writes its key`;
  }

  #onAcknowledged(versionstamp: string): void {
    this.#acknowledged += 1;
    this.#versionstamp = versionstamp;
    this.#mayBeApplied = false;
  }

  /** Returns undefined if the call failed. */
  async #get(node: BulkStore, at: number, turn: number): Promise<true | undefined> {
    const all = this.#plan.keys;
    const start = (turn % Math.ceil(all.length / keysPerGet)) * keysPerGet;
    const keys = all.slice(start, start + keysPerGet);
    const acknowledged = this.#acknowledged;
    const read = await node.get([headKey, ...keys]);
    if (read.kind === 'failed') return undefined;
    this.#verify(`a get on node ${at + 1}`, { keys, entries: read.entries, acknowledged });
    this.#gets += keys.length;
    return true;
  }

  /** Waits `keyMs` per entry while the workload runs. Returns undefined if the list failed. */
  async #list(node: BulkStore, at: number, keyMs: number): Promise<true | undefined> {
    const { keys } = this.#plan;
    const { signal } = this;
    const acknowledged = this.#acknowledged;
    const entries: Entry[] = [];
    try {
      for await (const page of node.pages({ ...rangeOf(headKey), limit: keys.length + 2 })) {
        entries.push(...page);
        if (keyMs > 0) await pause(page.length * keyMs, undefined, { signal });
      }
    } catch {
      return undefined;
    }
    this.#verify(`a list on node ${at + 1}`, { keys, entries, acknowledged });
    this.#lists += 1;
    return true;
  }

  #verify(name: string, { keys, entries, acknowledged }: Read): void {
    const violation = this.#plan.findViolation(keys, entries, { acknowledged, sent: this.#sent });
    if (violation !== undefined) this.#violation ??= `${name}: ${violation}`;
  }
}

type Read = {
  readonly keys: readonly string[];
  readonly entries: readonly Entry[];
  /** The last write acknowledged before the read began. */
  readonly acknowledged: number;
};
