/** Assertion helpers for the cases, built on `node:assert`, which both Deno and Node have. */
import assert from 'node:assert/strict';
import type { Kv, KvEntry, KvKey, KvListOptions, KvListSelector, KvMutation } from '@deno/kv';
import type { CaseContext } from './case.ts';

/** Asserts equal type and value: -0 differs from 0, and NaN equals NaN. */
export function same(actual: unknown, expected: unknown): void {
  assert.deepStrictEqual(actual, expected);
}

/** Asserts equal bytes. Accepts a Buffer, which `@deno/kv` may return. */
export function sameBytes(actual: unknown, expected: Uint8Array): void {
  assert.ok(actual instanceof Uint8Array, 'expected a Uint8Array');
  assert.deepStrictEqual(new Uint8Array(actual), expected);
}

/** Asserts that `run` throws or rejects with a message containing `text` (clients add a prefix to server errors). */
export async function failsWith(run: () => unknown, text: string): Promise<void> {
  let result: unknown;
  try {
    result = await run();
  } catch (error) {
    const message = error instanceof Error ? error.message : String(error);
    assert.ok(message.includes(text), `expected an error with "${text}", but got "${message}"`);
    return;
  }
  assert.fail(`expected an error with "${text}", but got the result ${JSON.stringify(result)}`);
}

export async function entriesOf(
  kv: Kv,
  selector: KvListSelector,
  options?: KvListOptions,
): Promise<readonly KvEntry<unknown>[]> {
  const entries: KvEntry<unknown>[] = [];
  for await (const entry of kv.list(selector, options)) entries.push(entry);
  return entries;
}

export async function keysOf(
  kv: Kv,
  selector: KvListSelector,
  options?: KvListOptions,
): Promise<readonly KvKey[]> {
  return (await entriesOf(kv, selector, options)).map(({ key }) => key);
}

export async function valuesOf(
  kv: Kv,
  selector: KvListSelector,
  options?: KvListOptions,
): Promise<readonly unknown[]> {
  return (await entriesOf(kv, selector, options)).map(({ value }) => value);
}

export async function valueOf(kv: Kv, key: KvKey): Promise<unknown> {
  return (await kv.get(key)).value;
}

/** Returns the versionstamp of an entry that must exist. */
export async function stampOf(kv: Kv, key: KvKey): Promise<string> {
  const { versionstamp } = await kv.get(key);
  if (versionstamp === null) return assert.fail('the entry does not exist');
  return versionstamp;
}

/** Returns the versionstamp of a commit that must have succeeded. */
export function committed(result: {
  readonly ok: boolean;
  readonly versionstamp?: string;
}): string {
  if (!result.ok || result.versionstamp === undefined) return assert.fail('the commit failed');
  return result.versionstamp;
}

/** Commits one mutation with an operand that the clients' types may forbid, such as a plain number. */
export async function mutate(
  kv: Kv,
  type: 'sum' | 'min' | 'max',
  key: KvKey,
  value: unknown,
): Promise<void> {
  const mutation = { type, key, value } as KvMutation;
  committed(await kv.atomic().mutate(mutation).commit());
}

/** Asserts that the entry is a KvU64 with this value, not a plain bigint. */
export async function holdsU64(context: CaseContext, key: KvKey, value: bigint): Promise<void> {
  const stored = await valueOf(context.kv, key);
  assert.ok(context.isU64(stored), `expected a KvU64, but got ${String(stored)}`);
  same((stored as { readonly value: bigint }).value, value);
}

/** The lifetime of an entry that a case must use before it expires. */
export const lifetimeMs = 6000;

export async function pause(ms: number): Promise<void> {
  await new Promise((resolve) => setTimeout(resolve, ms));
}

/** Runs `count` concurrent calls of `work`, numbered from 0. */
export async function concurrently(
  count: number,
  work: (index: number) => Promise<void>,
): Promise<void> {
  await Promise.all(Array.from({ length: count }, async (_, index) => await work(index)));
}

/** A generous timeout for one chunk. */
const chunkMsMax = 20_000;

type Chunk = Awaited<ReturnType<ReadableStreamDefaultReader<unknown>['read']>>;

/** Reads a watch's chunks one at a time, with a timeout. Closing the database ends the watch. */
export class WatchReader {
  readonly #reader: ReadableStreamDefaultReader<unknown>;
  #pending: Promise<Chunk> | undefined;

  constructor(stream: ReadableStream<unknown>) {
    this.#reader = stream.getReader();
  }

  /** Returns the next chunk, one entry per key. Fails after `withinMs`, or if the stream ends. */
  async next(withinMs = chunkMsMax): Promise<readonly KvEntry<unknown>[]> {
    const result = await this.#poll(withinMs);
    if (result === undefined) return assert.fail(`no chunk within ${withinMs} ms`);
    if (result.done) return assert.fail('the watch ended');
    return result.value as readonly KvEntry<unknown>[];
  }

  /** Returns the values of the next chunk. */
  async values(withinMs?: number): Promise<readonly unknown[]> {
    return (await this.next(withinMs)).map(({ value }) => value);
  }

  /** Asserts that nothing arrives for `ms`. */
  async silent(ms = 150): Promise<void> {
    const result = await this.#poll(ms);
    if (result !== undefined) assert.fail('unexpected chunk');
  }

  /** Returns the next read result, or undefined after `ms`. A pending read carries over to the next call. */
  async #poll(ms: number): Promise<Chunk | undefined> {
    this.#pending ??= this.#reader.read();
    let timer: ReturnType<typeof setTimeout> | undefined;
    const timeout = new Promise<undefined>((resolve) => {
      timer = setTimeout(() => resolve(undefined), ms);
    });
    const result = await Promise.race([this.#pending, timeout]);
    clearTimeout(timer);
    if (result !== undefined) this.#pending = undefined;
    return result;
  }
}
