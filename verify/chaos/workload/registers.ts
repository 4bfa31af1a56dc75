/**
 * Runs a series of key spaces, so that each history has only a few thousand operations and can be checked separately.
 * Checking waits until the end: it can block for seconds, which would stall the clients.
 * Until then histories are gzipped, to about 20 bytes per operation.
 *
 * A space is read when it is retired and again at the end, to check durability.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import { waitFor } from '../../../tools/launcher/index.ts';
import { decodeHistory, encodeHistory } from '../../sim/linearizability/index.ts';
import { findLoss, checkDurability, LinearizabilityChecker } from '../checks/linearizability.ts';
import type { RetiredSpace } from '../checks/linearizability.ts';
import type { CheckResult, PackedHistory } from '../record.ts';
import { KeySpace } from './key-space.ts';
import type { KeySpaceOptions } from './key-space.ts';
import { Loops } from './pacing.ts';
import { listWithRetry, rangeOf } from './store.ts';

const spaceMs = 10_000;
const pack = promisify(gzip);
const unpack = promisify(gunzip);

export type RegisterOptions = Omit<KeySpaceOptions, 'name'>;

export class RegisterWorkload extends Loops {
  readonly #options: RegisterOptions;
  readonly #checker = new LinearizabilityChecker();
  readonly #retired: RetiredSpace[] = [];
  /** Retired spaces whose final read has not succeeded yet. */
  readonly #unread: KeySpace[] = [];
  /** Complete only after `readLast`. */
  readonly histories: PackedHistory[] = [];

  constructor(options: RegisterOptions) {
    super();
    this.#options = options;
    this.track(this.#run());
  }

  /** Reads all spaces a last time and returns the durability verdict. */
  async readLast(): Promise<CheckResult> {
    const { stores } = this.#options;
    const losses: string[] = [];
    for (const retired of this.#retired) {
      const entries = await listWithRetry(stores, rangeOf(`${retired.space}/`));
      const loss = findLoss(retired, entries);
      if (loss !== undefined) losses.push(loss);
    }
    for (const space of this.#unread) {
      for (const store of stores) {
        await waitFor(`a read of ${space.name}`, async () => await space.readAll(store));
      }
      await this.#keep(space);
    }
    return checkDurability(this.#retired.length, losses);
  }

  /** Checks linearizability. Call it after `readLast`; it does not contact the cluster. */
  async check(): Promise<CheckResult> {
    for (const { space, history } of this.histories) {
      this.#checker.check(space, decodeHistory((await unpack(history)).toString()));
    }
    return this.#checker.result();
  }

  async #run(): Promise<void> {
    const { signal } = this;
    for (let number = 0; !signal.aborted; number += 1) {
      const seed = this.#options.seed * 1000 + number;
      const name = `registers-${number}`;
      const space = new KeySpace({ ...this.#options, name, seed });
      await pause(spaceMs, undefined, { signal }).catch(() => undefined);
      this.track(this.#retire(space));
    }
  }

  async #retire(space: KeySpace): Promise<void> {
    await space.stop();
    for (const store of this.#options.stores) {
      if (this.signal.aborted) break;
      const entries = await space.readAll(store);
      if (entries === undefined) continue;
      this.#retired.push({ space: space.name, entries, unknownKeys: space.history.unknownKeys });
      await this.#keep(space);
      return;
    }
    this.#unread.push(space);
  }

  async #keep(space: KeySpace): Promise<void> {
    const history = await pack(encodeHistory(space.history.operations));
    this.histories.push({ space: space.name, history });
  }
}
