/** Clients that name their database or present one of its tokens. They call any machine that runs, old ones too. */
import type { Random } from '../../../base/random.ts';
import { QueueCalls, type KvorumClient } from '../../../client/core/index.ts';
import { setText } from '../groups/calls.ts';
import { openClient } from '../groups/channel.ts';
import { keyOf } from '../groups/model.ts';
import type { World } from '../groups/world.ts';
import { modelValue, textOf } from '../oracle/model/model-key.ts';
import { pick, streamOf } from '../seeded-random.ts';
import { bytesOf } from '../workload/client.ts';
import { ignoreCallError } from '../workload/single-call.ts';
import type { Host } from '../world/host.ts';
import { writesPrefix, type Database, type LossModel } from './model.ts';

type Way = { readonly hosts: readonly Host[]; readonly name?: string; readonly token?: string };

export class Clients {
  pendingCount = 0;
  readonly #model: LossModel;
  readonly #world: World;
  readonly #random: Random;

  constructor(model: LossModel, world: World) {
    this.#model = model;
    this.#world = world;
    this.#random = streamOf(world.seed, 'recovery clients');
  }

  /** Reads or writes at any machine. Resolves whatever the outcome. */
  async attempt(database: Database, call: 'read' | 'write'): Promise<void> {
    const { name, sharedName, tokens } = database;
    const { hosts } = this.#world.cluster;
    const ways: Way[] = tokens.map((token) => ({ hosts, token }));
    if (sharedName === undefined) ways.push({ hosts, name });
    if (ways.length === 0) return;
    this.pendingCount += 1;
    await this[call](database, pick(this.#random, ways)).catch(ignoreCallError);
    this.pendingCount -= 1;
  }

  async write(database: Database, way: Way): Promise<void> {
    const client = this.#open(way);
    const kind = pick(this.#random, ['entry', 'entry', 'blob', 'message'] as const);
    const write = this.#model.addWrite(database, kind);
    const data = bytesOf(write.id);
    const blob = kind === 'blob' ? await client.blobs.begin() : undefined;
    if (blob !== undefined) {
      this.#model.repeats.onGiven(database.name, 'upload id', blob, write.id);
      await client.blobs.write({ blob, chunk: 0, data });
    }
    const message = {
      payload: data,
      delayMs: 0,
      backoffMs: [],
      keysIfUndelivered: [],
      topic: '',
      deduplicationKey: new Uint8Array(),
    };
    const outcome = await client.atomic({
      checks: [],
      mutations: [
        blob === undefined
          ? setText(write.key, write.id)
          : { kind: 'setBlob', key: bytesOf(write.key), blob, bytes: data.length },
      ],
      enqueues: kind === 'message' ? [message] : [],
    });
    write.isAcknowledged = outcome.kind === 'committed';
  }

  /** Reads the whole database. Returns the keys of the writes that have their entry, and their blob or message. */
  async read(database: Database, way: Way): Promise<readonly string[]> {
    const model = this.#model;
    const client = this.#open(way);
    const keys: string[] = [];
    for await (const { entries } of client.list({ prefix: bytesOf(writesPrefix) }))
      for (const { key, value } of entries) {
        const isBlob = model.writes.get(textOf(key))?.kind === 'blob';
        const content = isBlob ? await readBlob(client, key) : String(value && modelValue(value));
        // The database may have gone back in time since the list.
        if (content === '') continue;
        model.onSeen(database, textOf(key), content);
        keys.push(textOf(key));
      }
    const queued = new Set<string>();
    for await (const page of new QueueCalls(client).pages(''))
      for (const { id, payload } of page) {
        const key = keyOf('writes', textOf(payload));
        model.onSeen(database, key, textOf(payload));
        model.repeats.onGiven(
          database.name,
          'message id',
          Buffer.from(id).toString('hex'),
          textOf(payload),
        );
        queued.add(key);
      }
    this.#world.count('reads checked');
    return keys.filter((key) => model.writes.get(key)?.kind !== 'message' || queued.has(key));
  }

  #open({ hosts, name, token }: Way): KvorumClient {
    const database = { authorization: token && `Bearer ${token}`, database: name };
    // An audit takes dozens of calls, all of which must succeed.
    return openClient({ database, random: this.#random, hosts, isReliable: true }, this.#world);
  }
}

async function readBlob({ blobs }: KvorumClient, key: Uint8Array): Promise<string> {
  let text = '';
  for await (const { data } of blobs.read(key)) text += textOf(data);
  return text;
}
