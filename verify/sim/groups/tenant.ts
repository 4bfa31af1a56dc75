/** The workload of one database. Each feature is in a third of the runs. */
import type { Mutation } from '../../../api/model/index.ts';
import { serialize } from '../../../api/values/index.ts';
import type { Random } from '../../../base/random.ts';
import { IndexCalls, type AtomicWrite, type KvorumClient } from '../../../client/core/index.ts';
import { textOf } from '../oracle/model/model-key.ts';
import {
  between,
  chance,
  exponential,
  isWorkloadEnabled,
  pick,
  streamOf,
} from '../seeded-random.ts';
import { bytesOf } from '../workload/client.ts';
import { checkOf, increment, remove } from '../workload/mutations.ts';
import type { Host } from '../world/host.ts';
import { CheckedCalls, markKey, plainPrefix, setText, type Send } from './calls.ts';
import { openClient } from './channel.ts';
import { indexOf, keyOf, type DatabaseModel } from './model.ts';
import { Subscribers } from './subscribers.ts';
import type { World } from './world.ts';

const features = ['expiries', 'users', 'blobs', 'queue', 'watch', 'feed'] as const;
const numbers = [0, 1, 2, 3];
const blobKey = keyOf('blob');
const users = { prefix: keyOf('users') };
const expiring = { prefix: keyOf('expiring') };
/** No session expires, so one that is missing was lost. */
const sessionMs = 3_600_000;
const retryMs = 200;

export class Tenant {
  readonly calls: CheckedCalls;
  readonly subscribers: Subscribers;
  pendingCount = 0;
  readonly #world: World;
  readonly #random: Random;
  readonly #client: KvorumClient;
  readonly #features: ReadonlySet<(typeof features)[number]>;
  readonly #hasOrdering: boolean;
  #session: Awaited<ReturnType<KvorumClient['openSession']>> | undefined;
  #hasIndex = false;
  #isRunning = false;

  constructor(model: DatabaseModel, world: World, hasOrdering: boolean) {
    this.#hasOrdering = hasOrdering;
    this.#world = world;
    this.#random = streamOf(world.seed, `tenant ${model.number}`);
    this.#features = new Set(
      features.filter((name) => isWorkloadEnabled(world.seed, `${name} ${model.number}`)),
    );
    this.calls = new CheckedCalls(model, world);
    this.#client = this.#clientOf(world.cluster.hosts);
    this.subscribers = new Subscribers(this.#client, this.calls, world);
  }

  /** Starts an operation every `meanMs`, whether or not the earlier ones have ended. */
  start(meanMs: number): void {
    const { cluster, spawn } = this.#world;
    this.#isRunning = true;
    if (this.#features.has('watch')) spawn(this.subscribers.watch());
    if (this.#features.has('feed')) spawn(this.subscribers.follow());
    if (this.#features.has('queue')) spawn(this.subscribers.consume());
    const next = (): void => {
      this.#launch(async () => await this.#operate());
      if (this.#isRunning) cluster.scheduler.after(exponential(this.#random, meanMs), next);
    };
    next();
  }

  stop(): void {
    this.#isRunning = false;
  }

  /** Writes at `host`, and then at once reads at each of `readers`. */
  race(host: Host, readers: readonly Host[]): void {
    this.#launch(async () => {
      await this.calls.write(this.#sendBy(this.#clientOf([host])), (id) => this.#draw(id));
      for (const reader of readers)
        this.#launch(
          async () =>
            await this.calls.read(
              this.#clientOf([reader]),
              { keys: [markKey] },
              this.#consistency(),
            ),
        );
    });
  }

  /** Resolves once it has read everything, and all that must expire has. */
  async audit(): Promise<void> {
    const { calls } = this;
    calls.acknowledged = calls.model.lastIndex;
    for (;;) {
      try {
        for (const selection of [{ prefix: plainPrefix }, users])
          await calls.read(this.#client, selection, 'strong');
        if (this.#hasIndex) await this.#readIndex();
        if (this.#features.has('blobs')) await this.#readBlob();
        if ((await calls.read(this.#client, expiring, 'strong')) === 0) return;
      } catch (error) {
        calls.tolerate(error);
      }
      await this.#world.cluster.scheduler.sleep(retryMs);
    }
  }

  #launch(operate: () => Promise<unknown>): void {
    if (!this.#isRunning) return;
    this.pendingCount += 1;
    this.#world.spawn(
      operate()
        .catch(this.calls.tolerate)
        .finally(() => (this.pendingCount -= 1)),
    );
  }

  async #operate(): Promise<unknown> {
    const [random, client, { calls }] = [this.#random, this.#client, this];
    if (this.#draws('blobs', 0.15))
      return await (chance(random, 0.5) ? this.#readBlob() : this.#writeBlob());
    if (this.#draws('users', 0.1))
      return await (this.#hasIndex ? this.#readIndex() : this.#createIndex());
    if (this.#draws('users', 0.1)) return await calls.read(client, users, this.#consistency());
    if (this.#draws('expiries', 0.2))
      return await calls.read(client, expiring, this.#consistency());
    if (chance(random, 0.4)) {
      const keys = [keyOf('plain', pick(random, numbers)), keyOf('plain', 'sum')];
      return await calls.read(
        client,
        pick(random, [{ keys }, { prefix: plainPrefix }]),
        this.#consistency(),
      );
    }
    if (chance(random, 0.5)) return await calls.write(this.#sendBy(client), (id) => this.#draw(id));
    if (chance(random, 0.1)) this.#session = undefined;
    const session = (this.#session ??= await client.openSession(sessionMs));
    return await calls.write(
      async (write) => await session.atomic(write, { timeoutMs: 5000 }),
      (id) => this.#draw(id),
    );
  }

  #sendBy(client: KvorumClient): Send {
    return async (write, id) =>
      await (chance(this.#random, 0.5)
        ? client.atomic(write)
        : client.atomicOnce(write, bytesOf(id), {}));
  }

  #draw(id: string): AtomicWrite {
    const random = this.#random;
    const drawKey = (kind: string): string => keyOf(kind, pick(random, numbers));
    const key = drawKey('plain');
    const mutations: Mutation[] = [
      pick(random, [setText(key, id), setText(key, id), remove(key)]),
      increment(keyOf('plain', 'sum')),
    ];
    if (this.#draws('expiries', 0.5))
      mutations.push({
        ...setText(drawKey('expiring'), id),
        expiry: { kind: 'in', ms: Math.floor(between(random, 1, 1500)) },
      });
    if (this.#draws('users', 0.15))
      mutations.push({
        kind: 'deleteRange',
        key: bytesOf(drawKey('users')),
        end: bytesOf(keyOf('users', numbers.length)),
      });
    while (this.#draws('users', 0.6))
      mutations.push({
        kind: 'set',
        key: bytesOf(drawKey('users')),
        value: { encoding: 'v8', bytes: serialize({ id }) },
      });
    if (this.#draws('blobs', 0.05)) mutations.push(remove(blobKey));
    const seenAt = this.calls.acknowledged - pick(random, [0, 0, 30]);
    const checks = chance(random, 0.3)
      ? [checkOf(key, this.calls.model.versionAt(key, seenAt)?.index)]
      : [];
    if (!this.#draws('queue', 0.3)) return { checks, mutations };
    const message = {
      payload: serialize(id),
      delayMs: pick(random, [0, 0, 1000]),
      backoffMs: Array.from({ length: 10 }, () => 100),
      keysIfUndelivered: [],
      topic: '',
      deduplicationKey: new Uint8Array(),
      orderingKey:
        this.#hasOrdering && chance(random, 0.8) ? pick(random, ['a', 'a', 'b']) : undefined,
    };
    return { checks, mutations, enqueues: [message] };
  }

  async #createIndex(): Promise<void> {
    await new IndexCalls(this.#client).create({
      name: 'byId',
      prefix: bytesOf(users.prefix),
      fields: ['id'],
    });
    // An eventual read of at least this commit finds the index.
    const { kind } = await this.calls.write(this.#sendBy(this.#client), (id) => this.#draw(id));
    this.#hasIndex ||= kind === 'committed';
  }

  async #readIndex(): Promise<void> {
    await this.calls.read(this.#client, { ...users, index: keyOf('byId') }, this.#consistency());
    this.#world.count('index reads');
  }

  /** Each of its two chunks is the id of the write. It is slow, so that the database moves in between. */
  async #writeBlob(): Promise<void> {
    const { blobs } = this.#client;
    await this.calls.write(this.#sendBy(this.#client), async (id) => {
      const blob = await blobs.begin();
      for (const chunk of [0, 1]) {
        await blobs.write({ blob, chunk, data: bytesOf(id) });
        await this.#world.cluster.scheduler.sleep(between(this.#random, 0, 500));
      }
      return {
        mutations: [{ kind: 'setBlob', key: bytesOf(blobKey), blob, bytes: 2 * id.length }],
      };
    });
  }

  async #readBlob(): Promise<void> {
    const { model, acknowledged } = this.calls;
    let text = '';
    let index = 0;
    for await (const { head, data } of this.#client.blobs.read(bytesOf(blobKey))) {
      index ||= indexOf(head?.versionstamp);
      text += textOf(data);
    }
    const allowed = [
      model.versionAt(blobKey, acknowledged),
      ...model.versionsOf(blobKey).filter((each) => each.index > acknowledged),
    ];
    const isAllowed = allowed.some((each) =>
      each?.value === undefined
        ? index === 0
        : each.index === index && text === String(each.value).repeat(2),
    );
    model.require(isAllowed, 'Z-9', `the blob is "${text}" of ${index}, after ${acknowledged}`);
    if (index > 0) this.#world.count('blobs read');
  }

  #draws(feature: (typeof features)[number], share: number): boolean {
    return this.#features.has(feature) && chance(this.#random, share);
  }

  #consistency(): 'strong' | 'eventual' {
    return chance(this.#random, 0.7) ? 'strong' : 'eventual';
  }

  #clientOf(hosts: readonly Host[]): KvorumClient {
    return openClient(
      { database: this.calls.model.number, random: this.#random, hosts },
      this.#world,
    );
  }
}
