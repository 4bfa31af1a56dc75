/** Every kind of data that the release can store, written and read back with the release's own clients. */
/* oxlint-disable vitest/no-standalone-expect -- the methods run inside a test. */
// Vitest's own comparison takes seconds for large byte arrays.
import { OpenSessionRequest, OpenSessionResponse } from '../../../protos/gen/kv.ts';
import { deepStrictEqual } from 'node:assert';
import { expect } from 'vitest';
import type { ClusterClient } from '../../../client/core/index.ts';
import type { Kv, KvEntry, KvKey, KvReadOptions } from '../../../client/index.ts';
import { encodeKey, type TokenKind } from '../../../api/model/index.ts';
import { hashOf, tokenIdOf, uuidOf } from '../rpc/catalog-fixture.ts';
import { waitFor } from './cluster-process.ts';
import { u64 } from '../storage/kv-fixture.ts';
import { systemClock as clock } from '../rpc/peer-nodes.ts';
import type { ReleasedBuild } from './released-build.ts';

export const adminToken = 'the-admin-token';
const tokens: readonly (readonly [text: string, kind: TokenKind, database: string])[] = [
  ['the-full-token', 'full', 'shop'],
  ['the-read-only-token', 'readOnly', 'shop'],
  ['the-revoked-token', 'full', 'shop'],
  [adminToken, 'admin', ''],
];
const databases = ['default', 'shop'] as const;
const topics = ['', 'mail', 'failing'];
const timeoutMs = 30_000;
const hourMs = 3_600_000;
const quota = { bytes: 2 ** 30, writesPerSecond: 10_000 };
const publicKey = JSON.stringify({ kty: 'OKP', crv: 'Ed25519', x: 'a'.repeat(43) });
const issuer = 'https://id.example/';
const prefix = ['data'];
const blob = Uint8Array.from({ length: 700_000 }, (_, at) => at % 251);
const none = new Uint8Array();
const sum = { kind: 'sum', value: u64(1n), min: none, max: none, clamp: false } as const;
const countOnce = { checks: [], mutations: [{ ...sum, key: encodeKey(['data', 'once']) }] };

/** `state` and `hasConsumer` are not stored, and can be unknown in a leader's first seconds. */
function storedPart(items: readonly object[]): object[] {
  return items.map((item) => ({ ...item, state: undefined, hasConsumer: undefined }));
}

export class ReleasedData {
  readonly #release: ReleasedBuild;
  readonly #endpoints: readonly string[];
  /** Undefined until there is an admin token. */
  #token: string | undefined;
  #stored: unknown;
  #since = '';
  #changes: unknown;
  #inSession: { readonly request: Uint8Array; readonly response: Uint8Array } | undefined;

  constructor(release: ReleasedBuild, endpoints: readonly string[]) {
    this.#release = release;
    this.#endpoints = endpoints;
  }

  async open(
    options: { endpoints?: readonly string[]; database?: string; token?: string } = {},
  ): Promise<Kv> {
    return await this.#release.client.openKv({ ...this.#options(this.#endpoints), ...options });
  }

  async fill(): Promise<void> {
    await this.#fillCatalog();
    await using kv = await this.open();
    this.#since = (await kv.set(['began'], true)).versionstamp;
    await this.#fillEntries(kv);
    await using shop = await this.open({ database: 'shop' });
    await this.#fillEntries(shop);
    await this.#fillQueues(kv);
    if ('createIndex' in shop) await this.#fillVersion3(shop);
    if ('watchList' in shop) await this.#fillVersion4(shop);
    if (this.#release.version >= '0.5.0') await this.#fillVersion5(shop);
    if (this.#release.version >= '0.6.0') await this.#fillVersion6(shop);
    const [first = ''] = this.#endpoints;
    const opened = await this.#call(
      first,
      'OpenSession',
      OpenSessionRequest.encode({ ttlMs: hourMs }).finish(),
    );
    const id = OpenSessionResponse.decode(opened).session;
    const request = this.#release.rpc.encodeAtomicRequest(countOnce, { id, seq: 1, ackedUpTo: 0 });
    this.#inSession = { request, response: await this.#call(first, 'Atomic', request) };
    const { versionstamp } = await kv.set([...prefix, 'last'], true);
    this.#changes = await this.#readChanges(kv);
    this.#stored = await this.#readAll(first, versionstamp);
  }

  /** Expects the node's own state to hold all of it, with the same versionstamps. */
  async verify(endpoint: string): Promise<void> {
    await using kv = await this.open({ endpoints: [endpoint] });
    const { versionstamp } = await kv.set(['verified'], true);
    // A write that is sent again in its session gets the first response, and the sum stays.
    const { request = none, response } = this.#inSession ?? {};
    expect(await this.#call(endpoint, 'Atomic', request)).toEqual(response);
    deepStrictEqual(await this.#readAll(endpoint, versionstamp), this.#stored);
    await using full = await this.open({ endpoints: [endpoint], token: 'the-full-token' });
    await full.set(['verified'], true);
    if ('createIndex' in full) await this.#verifyVersion3(full, endpoint);
    if ('watchList' in full) await this.#verifyVersion4(full, endpoint);
    if (this.#release.version >= '0.5.0') await this.#verifyVersion5(full, endpoint);
    if (this.#release.version >= '0.6.0') await this.#verifyVersion6(full);
    await using readOnly = await this.open({ endpoints: [endpoint], token: 'the-read-only-token' });
    expect((await readOnly.get(['verified'])).value).toBe(true);
    await expect(readOnly.set(['verified'], false)).rejects.toMatchObject({
      code: 'PERMISSION_DENIED',
    });
    await expect(
      this.open({ endpoints: [endpoint], token: 'the-revoked-token' }),
    ).rejects.toMatchObject({
      code: 'UNAUTHENTICATED',
    });
  }

  /** Only for a node that never installed a snapshot, which starts an empty change log. */
  async verifyChanges(endpoint: string): Promise<void> {
    await using kv = await this.open({ endpoints: [endpoint] });
    deepStrictEqual(await this.#readChanges(kv), this.#changes);
  }

  /** Uses up the messages, so it comes last. */
  async consumeMessages(): Promise<void> {
    await using kv = await this.open();
    await using mail = kv.queue({ topic: 'mail' });
    const take = async (queue: typeof mail): Promise<unknown> => {
      const message = await queue.receive();
      expect(await message.accept()).toBe(true);
      return message.value;
    };
    await kv.enqueue('duplicate', { topic: 'mail', deduplicationKey: 'once' });
    await kv.enqueue('new', { topic: 'mail' });
    expect([await take(mail), await take(mail)]).toEqual(['deduplicated', 'new']);
    await using plain = kv.queue();
    expect(await take(plain)).toEqual({ job: new Uint8Array(60_000).fill(200) });
    await this.#withAdmin(this.#endpoints, async ({ queues }) => {
      const numbers = (await queues.deadLetters('failing')).map(({ number }) => number);
      expect(await queues.changeDeadLetters('retry', 'failing', numbers)).toBe(1);
    });
    await using failing = kv.queue({ topic: 'failing' });
    expect(await take(failing)).toBe('dead');
    if (!('watchList' in kv)) return;
    await using shop = await this.open({ database: 'shop' });
    await using ordered = shop.queue({ topic: 'ordered' });
    expect([await take(ordered), await take(ordered)]).toEqual([1, 2]);
  }

  async #fillCatalog(): Promise<void> {
    await this.#withAdmin(this.#endpoints, async ({ catalog }) => {
      await catalog.createDatabase({ name: 'shop', id: uuidOf(1) });
      await catalog.createDatabase({ name: 'dropped', id: uuidOf(2) });
      await using dropped = await this.open({ database: 'dropped' });
      await dropped.set(['gone'], true);
      await catalog.dropDatabase(uuidOf(2));
      for (const [at, [text, tokenKind, database]] of tokens.entries()) {
        const id = tokenIdOf(at + 1);
        await catalog.createToken({ id, hash: hashOf(text), tokenKind, database, label: text });
        if (text === 'the-revoked-token') await catalog.revokeToken(id);
      }
    });
    this.#token = adminToken;
    for (const endpoint of this.#endpoints) {
      const kv = await waitFor(
        'the admin token',
        async () => await this.open({ endpoints: [endpoint] }),
      );
      kv.close();
    }
  }

  async #fillEntries(kv: Kv): Promise<void> {
    const { KvU64 } = this.#release.client;
    const allBytes = Uint8Array.from({ length: 256 }, (_, byte) => byte);
    const parts = [
      allBytes,
      '',
      'é\0😀',
      'k'.repeat(2000),
      -1.5,
      Infinity,
      -(2n ** 70n),
      0n,
      true,
      false,
    ];
    const values = [
      undefined,
      null,
      'text é😀',
      -0,
      2n ** 100n,
      { date: new Date(1), map: new Map([[1, new Set(['a'])]]), pattern: /a/giu, list: [1.5] },
      new KvU64(2n ** 64n - 1n),
      new Uint8Array(),
      allBytes,
      Uint8Array.from({ length: 65_536 }, (_, at) => at % 253),
      'large '.repeat(10_000),
    ];
    const written: (readonly [KvKey, unknown])[] = [
      ...parts.map((part, at) => [[...prefix, 'key', part], at] as const),
      ...values.map((value, at) => [[...prefix, 'value', at], value] as const),
    ];
    // At once, so that the client batches them into separate commits of one entry.
    await Promise.all(written.map(async ([key, value]) => await kv.set(key, value)));
    for (const [at, value] of values.entries()) {
      await kv.set([...prefix, 'expiring', at], value, { expireIn: hourMs });
    }
    await kv.set([...prefix, 'stamped', kv.commitVersionstamp()], 'stamped');
    await kv.set([...prefix, 'deleted'], 1);
    await kv.delete([...prefix, 'deleted']);
    await kv.setBlob(['blob'], blob);
    const found = await kv.getMany(written.map(([key]) => key));
    deepStrictEqual(
      found.map(({ key, value }) => [key, value]),
      written,
    );
  }

  /** What release 0.3.0 added. */
  async #fillVersion3(shop: Kv): Promise<void> {
    await shop.set(['users', 'ada'], { name: 'Ada' });
    await shop.createIndex('by_name', { on: ['users'], fields: ['name'], unique: true });
    await shop.schedule('report', '0 0 29 2 *', 'leap day');
    await shop.increment([...prefix, 'counter'], 5, { expireIn: hourMs });
    await this.#withAdmin(this.#endpoints, async ({ catalog }) => {
      await catalog.setQuota(uuidOf(1), quota);
      await catalog.createToken({
        id: tokenIdOf(9),
        hash: hashOf('the-narrowed-token'),
        tokenKind: 'full',
        database: 'shop',
        label: 'narrowed',
        scope: { prefixes: [encodeKey(['users'])], expiresMs: Date.now() + hourMs },
      });
    });
  }

  async #verifyVersion3(shop: Kv, endpoint: string): Promise<void> {
    expect((await shop.get(['by_name', 'Ada'])).value).toEqual({ name: 'Ada' });
    await expect(shop.set(['users', 'other'], { name: 'Ada' })).rejects.toThrow('by_name');
    expect(await shop.schedules()).toMatchObject([{ name: 'report' }]);
    await using narrowed = await this.open({ endpoints: [endpoint], token: 'the-narrowed-token' });
    expect((await narrowed.get(['users', 'ada'])).value).toEqual({ name: 'Ada' });
    await expect(narrowed.get(['blob'])).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
    await this.#withAdmin([endpoint], async ({ catalog }) => {
      const listed = await catalog.databases({ withUsage: true });
      expect(listed.find(({ name }) => name === 'shop')).toMatchObject({ quota });
    });
  }

  /** What release 0.4.0 added. */
  async #fillVersion4(shop: Kv): Promise<void> {
    await shop.createIndex('open', {
      on: ['tasks'],
      fields: ['title'],
      depth: 1,
      where: { done: false },
    });
    await shop.transaction(async (tx) => {
      for await (const { key } of tx.list({ prefix: ['tasks'] })) tx.delete(key);
      tx.set(['tasks', 1], { title: 'write', done: false });
    });
    for (const value of [1, 2]) await shop.enqueue(value, { topic: 'ordered', orderingKey: 'ada' });
    await this.#withSigningKeys(this.#endpoints, (keys) => keys.add({ publicKey }));
  }

  async #verifyVersion4(shop: Kv, endpoint: string): Promise<void> {
    await shop.set(['tasks', 2], { title: 'read', done: true });
    await shop.set(['tasks', 1, 'step'], { title: 'draft', done: false });
    expect(await shop.count({ prefix: ['open'] })).toBe(1);
    expect(await this.#withSigningKeys([endpoint], (keys) => keys.list())).toHaveLength(1);
  }

  /** What release 0.5.0 added. */
  async #fillVersion5(shop: Kv): Promise<void> {
    await shop.createIndex('title', {
      on: ['cards'],
      leadingParts: 1,
      fields: ['.'],
      unique: true,
    });
    for (const board of ['home', 'work']) await shop.set(['cards', board, 1], 'tea');
    await shop.increment([...prefix, 'seats'], 2, { max: 2 });
    // At once, so that one entry repeats the key.
    await Promise.all(
      [1, 2, 3].map((value) => shop.set([...prefix, 'repeated'], value, { expireIn: hourMs })),
    );
    const read = [encodeKey(['users', '$sub'])];
    await this.#withSigningKeys(this.#endpoints, (keys) =>
      keys.setIssuer({ name: issuer, audiences: ['shop'], keys: publicKey, read }),
    );
  }

  async #verifyVersion5(shop: Kv, endpoint: string): Promise<void> {
    expect((await shop.get(['title', 'work', 'tea'])).value).toBe('tea');
    await expect(shop.set(['cards', 'home', 2], 'tea')).rejects.toThrow('title');
    expect(await shop.increment([...prefix, 'seats'], 1, { max: 2 })).toBeNull();
    const count = await shop.transaction((tx) =>
      tx.delete(['absent']).count({ prefix: ['cards'] }),
    );
    expect(count).toBe(2);
    expect(await this.#withSigningKeys([endpoint], (keys) => keys.listIssuers())).toMatchObject([
      { name: issuer },
    ]);
  }

  /** What release 0.6.0 added. */
  async #fillVersion6(shop: Kv): Promise<void> {
    await shop.setBlob(['small', 'blob'], blob.subarray(0, 100_000));
    await shop.schedule('report', '0 0 29 2 *', 'leap day', { orderingKey: 'reports' });
  }

  async #verifyVersion6(shop: Kv): Promise<void> {
    const { value } = await shop.getBlob(['small', 'blob']);
    expect(Buffer.from(value ?? []).equals(blob.subarray(0, 100_000))).toBe(true);
    expect(await shop.count({ prefix: ['small'] })).toBe(1);
    expect(await shop.schedules()).toMatchObject([{ orderingKey: 'reports' }]);
  }

  async #withSigningKeys<T>(
    endpoints: readonly string[],
    use: (keys: ClusterClient['signingKeys']) => Promise<T>,
  ): Promise<T> {
    const client = new this.#release.rpc.ClusterClient(
      { ...this.#options(endpoints), database: 'shop' },
      { clock },
    );
    return await use(client.signingKeys).finally(() => client.close());
  }

  async #fillQueues(kv: Kv): Promise<void> {
    await kv.enqueue({ job: new Uint8Array(60_000).fill(200) });
    await kv.enqueue('delayed', { delay: hourMs, backoffSchedule: [1, 2] });
    await kv.enqueue('deduplicated', { topic: 'mail', deduplicationKey: 'once' });
    const undelivered = [...prefix, 'undelivered'];
    await kv.enqueue('dead', {
      topic: 'failing',
      backoffSchedule: [],
      keysIfUndelivered: [undelivered],
    });
    await kv.enqueue('retried', { topic: 'failing', backoffSchedule: [hourMs] });
    await using failing = kv.queue({ topic: 'failing' });
    (await failing.receive()).reject();
    (await failing.receive()).reject();
    await this.#withAdmin(this.#endpoints, async ({ queues }) => {
      await waitFor('both rejections', async () => {
        const [next] = await queues.peek('failing', 10);
        return (next !== undefined && next.dueMs > Date.now() + hourMs / 2) || undefined;
      });
    });
    expect((await kv.get(undelivered)).value).toBe('dead');
  }

  async #readAll(endpoint: string, atLeastVersionstamp: string): Promise<unknown> {
    const own: KvReadOptions = { consistency: 'eventual', atLeastVersionstamp };
    const entries: Record<string, KvEntry<unknown>[]> = {};
    for (const database of databases) {
      await using kv = await this.open({ endpoints: [endpoint], database });
      const listed: KvEntry<unknown>[] = [];
      for await (const entry of kv.list({ prefix }, own)) listed.push(entry);
      expect(listed.length).toBeGreaterThan(30);
      deepStrictEqual(
        await kv.getMany(
          listed.map(({ key }) => key),
          own,
        ),
        listed,
      );
      expect(Buffer.from((await kv.getBlob(['blob'], own)).value ?? []).equals(blob)).toBe(true);
      entries[database] = listed;
    }
    return await this.#withAdmin([endpoint], async ({ catalog, queues }) => ({
      entries,
      databases: await catalog.databases(),
      tokens: await catalog.tokens(),
      queues: storedPart(await queues.stats()),
      messages: await Promise.all(
        topics.map(async (topic) => storedPart(await queues.peek(topic, 10))),
      ),
      deadLetters: await queues.deadLetters('failing'),
    }));
  }

  async #readChanges(kv: Kv): Promise<unknown> {
    const commits = [];
    for await (const event of kv.changes({ prefix }, { since: this.#since, timeoutMs })) {
      expect(event).not.toMatchObject({ kind: 'resync' });
      if (event.kind !== 'commit') continue;
      commits.push(event);
      if (event.changes.some(({ key }) => key[1] === 'last')) break;
    }
    expect(commits.length).toBeGreaterThan(30);
    return commits;
  }

  async #call(endpoint: string, method: string, request: Uint8Array): Promise<Uint8Array> {
    const channel = new this.#release.rpc.Channel(endpoint, { token: adminToken }, { clock });
    try {
      const timing = { deadline: Date.now() + timeoutMs };
      await channel.connect(timing.deadline);
      return Uint8Array.from(await channel.unary(`/kvorum.kv.v1.KV/${method}`, request, timing));
    } finally {
      channel.close();
    }
  }

  async #withAdmin<T>(
    endpoints: readonly string[],
    use: (clients: {
      catalog: InstanceType<ReleasedBuild['rpc']['CatalogClient']>;
      queues: InstanceType<ReleasedBuild['rpc']['QueueClient']>;
    }) => Promise<T>,
  ): Promise<T> {
    const { AdminClient, CatalogClient, QueueClient } = this.#release.rpc;
    const options = this.#options(endpoints);
    const admin = new AdminClient(options, { clock });
    try {
      const queues = new QueueClient(options, { admin, clock });
      return await use({ catalog: new CatalogClient(admin), queues });
    } finally {
      admin.close();
    }
  }

  #options(endpoints: readonly string[]) {
    return { endpoints, timeoutMs, ...(this.#token !== undefined && { token: this.#token }) };
  }
}
