/** A watch, a live list, a change feed and a queue consumer of one database. Each is one call that must outlast all moves (Z-9). */
import { deserializeOrThrow } from '../../../api/values/index.ts';
import type { KvorumClient } from '../../../client/core/index.ts';
import { modelValue } from '../oracle/model/model-key.ts';
import { bytesOf } from '../workload/client.ts';
import { markKey, plainPrefix, setText, type CheckedCalls } from './calls.ts';
import { indexOf, keyOf } from './model.ts';
import type { World } from './world.ts';

const forever = { timeoutMs: Infinity };
const retryMs = 100;

export class Subscribers {
  readonly #client: KvorumClient;
  readonly #calls: CheckedCalls;
  readonly #world: World;
  readonly #positions = new Map<'watch' | 'feed', number>();
  #handlerCount = 0;
  /** The index of the live list's last page. */
  #listedAt = Infinity;

  constructor(client: KvorumClient, calls: CheckedCalls, world: World) {
    this.#client = client;
    this.#calls = calls;
    this.#world = world;
  }

  /** Names one that has not received everything. */
  findLagging(): string | undefined {
    const { model } = this.#calls;
    if (model.queued.size + this.#handlerCount > 0) return 'consumer';
    if (this.#pageAt(this.#listedAt) !== this.#pageAt(model.lastIndex)) return 'live list';
    return [...this.#positions].find(([, index]) => index < model.lastIndex)?.[0];
  }

  async watch(): Promise<void> {
    const { model } = this.#calls;
    const keys = [markKey, keyOf('plain', 0)];
    this.#positions.set('watch', 0);
    for await (const { entries, versionstamp } of this.#client.watch(keys.map(bytesOf), forever)) {
      model.checkState('watch', keys, entries, indexOf(versionstamp));
      this.#advance('watch', indexOf(versionstamp));
      this.#world.count('watched states');
    }
  }

  async watchList(): Promise<void> {
    const { model } = this.#calls;
    this.#listedAt = -1;
    for await (const page of this.#client.watchList({ prefix: bytesOf(plainPrefix) }, forever)) {
      const [before, index] = [this.#listedAt, indexOf(page.versionstamp)];
      model.checkState('A-9', model.keysUnder(plainPrefix), page.entries, index);
      model.require(
        index > before && this.#pageAt(index) !== this.#pageAt(before),
        'A-9',
        `the live list has nothing newer at ${index} than at ${before}`,
      );
      this.#listedAt = index;
      this.#world.count('watched states');
    }
  }

  /** Follows the key that every commit writes. */
  async follow(): Promise<void> {
    const { model } = this.#calls;
    const range = { start: bytesOf(markKey), end: bytesOf(`${markKey}\0`) };
    let after: number | undefined;
    this.#positions.set('feed', 0);
    for await (const event of this.#client.changes(range, forever)) {
      const upTo = indexOf(event.versionstamp);
      const commits = event.kind === 'commits' ? event.commits : [];
      const from = after ?? (commits[0] ? indexOf(commits[0].versionstamp) - 1 : upTo);
      this.#world.cluster.trace(
        undefined,
        () => `database ${model.number}: the feed receives ${event.kind} up to ${upTo}`,
      );
      after = upTo;
      model.onSeen(upTo);
      if (event.kind === 'resync') {
        model.require(
          event.reason === 'windowPassed' || event.reason === 'replaced',
          'changes',
          `a resync for the reason ${event.reason}`,
        );
        this.#positions.set('feed', upTo);
        this.#world.count('resyncs');
        continue;
      }
      const actual = commits
        .flatMap(({ versionstamp, changes }) =>
          changes.map(({ value }) => `${value && modelValue(value)}@${indexOf(versionstamp)}`),
        )
        .join();
      const expected = model
        .versionsOf(markKey)
        .filter(({ index }) => index > from && index <= upTo)
        .map(({ value, index }) => `${value}@${index}`)
        .join();
      model.require(
        actual === expected,
        'changes',
        `the feed has [${actual}] from ${from} to ${upTo}, instead of [${expected}]`,
      );
      this.#advance('feed', upTo);
      commits.forEach(() => this.#world.count('commits streamed'));
    }
  }

  /** Acknowledges each message in a commit, which the model allows once. */
  async consume(): Promise<void> {
    await this.#client.listen({
      topic: '',
      inFlightMax: 3,
      leaseMs: 2000,
      consumerId: 'the only consumer',
      signal: new AbortController().signal,
      handle: async ({ payload }, delivery) => {
        const id = String(deserializeOrThrow(payload));
        this.#calls.model.checkTurn(id);
        const mutations = [setText(keyOf('handled'), id)];
        this.#handlerCount += 1;
        for (let isSettled = false; !isSettled;) {
          await this.#world.cluster.scheduler.sleep(retryMs);
          const { kind } = await this.#calls.write(
            async (write) => await this.#client.atomic(write),
            () => ({ mutations, acknowledge: [delivery] }),
          );
          isSettled = kind === 'committed' || kind === 'conflict';
        }
        this.#handlerCount -= 1;
        return 'acknowledged';
      },
    });
  }

  #pageAt(index: number): string | undefined {
    const { model } = this.#calls;
    if (index < 0) return undefined;
    return model
      .keysUnder(plainPrefix)
      .map((key) => model.versionAt(key, index)?.index)
      .join();
  }

  #advance(name: 'watch' | 'feed', index: number): void {
    const before = this.#positions.get(name) ?? 0;
    this.#calls.model.require(
      index >= before,
      'Z-6',
      `the ${name} goes back from ${before} to ${index}`,
    );
    this.#positions.set(name, index);
  }
}
