/**
 * Key spaces, one after the other, so that each history stays some thousand operations long and is judged by itself. That happens at the end:
 * a verdict may take seconds, in which this process would carry nothing, and the network of the cluster may go through it. Until then
 * histories are packed, to some 20 bytes for an operation.
 *
 * A space is read when it is left, and once more at the end: what was there must still be.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import { decodeHistory, encodeHistory } from '../../sim/linearizability/index.ts';
import { findLoss, judgeEndurance, LinearizabilityCheck } from '../checks/linearizability.ts';
import type { SettledSpace } from '../checks/linearizability.ts';
import type { CheckResult, PackedHistory } from '../record.ts';
import { KeySpace } from './key-space.ts';
import type { KeySpaceOptions } from './key-space.ts';
import { insist } from './pacing.ts';
import { listWell, rangeOf } from './store.ts';

const spaceMs = 10_000;
const pack = promisify(gzip);
const unpack = promisify(gunzip);

export type RegisterOptions = Omit<KeySpaceOptions, 'name' | 'signal'>;

export class RegisterLoad {
  readonly #options: RegisterOptions;
  readonly #stopping = new AbortController();
  readonly #check = new LinearizabilityCheck();
  readonly #settled: SettledSpace[] = [];
  /** Left, and nobody has answered a read since. */
  readonly #unread: KeySpace[] = [];
  readonly #packed: PackedHistory[] = [];
  readonly #running: Promise<void>;

  constructor(options: RegisterOptions) {
    this.#options = options;
    this.#running = this.#run();
  }

  /** Of all key spaces, after `readLast`. */
  get histories(): readonly PackedHistory[] {
    return this.#packed;
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#running;
  }

  /** Reads all spaces for the last time, and tells whether they have kept what they had. */
  async readLast(): Promise<CheckResult> {
    const { stores } = this.#options;
    const losses: string[] = [];
    for (const settled of this.#settled) {
      const entries = await listWell(stores, rangeOf(`${settled.space}/`));
      const loss = findLoss(settled, entries);
      if (loss !== undefined) losses.push(loss);
    }
    for (const space of this.#unread) {
      for (const store of stores) {
        await insist(`a read of ${space.name}`, async () => await space.readAll(store));
      }
      await this.#keep(space);
    }
    return judgeEndurance(this.#settled.length, losses);
  }

  /** After `readLast`. Makes no calls. */
  async judge(): Promise<CheckResult> {
    for (const { space, history } of this.#packed) {
      this.#check.judge(space, decodeHistory((await unpack(history)).toString()));
    }
    return this.#check.result();
  }

  async #run(): Promise<void> {
    const { signal } = this.#stopping;
    const leaving: Promise<void>[] = [];
    for (let number = 0; !signal.aborted; number += 1) {
      const end = new AbortController();
      const seed = this.#options.seed * 1000 + number;
      const name = `registers-${number}`;
      const space = new KeySpace({ ...this.#options, name, seed, signal: end.signal });
      await pause(spaceMs, undefined, { signal }).catch(() => undefined);
      end.abort();
      leaving.push(this.#leave(space));
    }
    await Promise.all(leaving);
  }

  async #leave(space: KeySpace): Promise<void> {
    await space.ended;
    for (const store of this.#options.stores) {
      if (this.#stopping.signal.aborted) break;
      const entries = await space.readAll(store);
      if (entries === undefined) continue;
      this.#settled.push({ space: space.name, entries, uncertain: space.uncertain });
      await this.#keep(space);
      return;
    }
    this.#unread.push(space);
  }

  async #keep(space: KeySpace): Promise<void> {
    const history = await pack(encodeHistory(space.operations));
    this.#packed.push({ space: space.name, history });
  }
}
