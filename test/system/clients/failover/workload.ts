/**
 * Runs one loop per kind of operation, each with one operation in flight, until stdin closes. It runs in both Deno and
 * Node, so it imports only types, `node:` built-ins and this folder.
 */
import process from 'node:process';
import type { Kv, KvKey } from '@deno/kv';
import type { Client } from '../case.ts';
import { isWatch, registerKeys } from './operation.ts';
import type { OperationKind, OperationRecord, WatchKind } from './operation.ts';

/** The pause between two operations of a loop, since nodes and clients share the CPU. */
const restMs = 10;
const restAfterErrorMs = 100;

export type WorkloadProgram = {
  /** Also the first part of every key that it writes. */
  readonly client: Client;
  readonly open: () => Promise<Kv>;
  /** The operations that this client supports. */
  readonly kinds: readonly OperationKind[];
};

type Result = Pick<OperationRecord, 'error' | 'values'>;

/** Aborted when stdin closes. */
const stopping = new AbortController();

/** Resolves once stdin has closed and every loop has finished its last operation. */
export async function runWorkload(program: WorkloadProgram): Promise<void> {
  process.stdin.once('end', () => {
    stopping.abort();
  });
  process.stdin.resume();
  await Promise.all(
    program.kinds.map(async (kind) => {
      const kv = await program.open();
      await (isWatch(kind) ? watchLoop(kv, kind) : repeat(kv, kind, program.client));
      kv.close();
    }),
  );
}

async function repeat(
  kv: Kv,
  kind: Exclude<OperationKind, WatchKind>,
  client: Client,
): Promise<void> {
  for (let number = 0; !isStopping(); number += 1) {
    const marker = [client, kind, number];
    const result = await record(kind, number, async () => await operate(kv, kind, marker));
    await pause(result.error === undefined ? restMs : restAfterErrorMs);
  }
}

async function operate(
  kv: Kv,
  kind: Exclude<OperationKind, WatchKind>,
  marker: KvKey,
): Promise<Result> {
  switch (kind) {
    case 'get':
      return { values: (await kv.getMany([...registerKeys])).map(({ value }) => plain(value)) };
    case 'get eventual': {
      const options = { consistency: 'eventual' } as const;
      const entries = await kv.getMany([...registerKeys], options);
      return { values: entries.map(({ value }) => plain(value)) };
    }
    case 'list': {
      const values: (number | null)[] = [];
      for await (const { value } of kv.list({ prefix: ['register'] })) values.push(plain(value));
      return { values };
    }
    case 'set':
      await kv.set(marker, true);
      return {};
    case 'checked set':
      await createOnce(kv, kv.atomic(), marker);
      return {};
    case 'sum':
      await createOnce(kv, kv.atomic().sum([marker[0] ?? '', 'counter'], 1n), marker);
      return {};
    case 'enqueue':
      await createOnce(kv, kv.atomic().enqueue(marker), marker);
      return {};
  }
}

/**
 * Commits `commit` with a marker that must be absent. The client may send it twice; a failed check with the marker
 * present means that the first attempt was applied.
 */
async function createOnce(kv: Kv, commit: ReturnType<Kv['atomic']>, marker: KvKey): Promise<void> {
  const { ok } = await commit.check({ key: marker, versionstamp: null }).set(marker, true).commit();
  if (!ok && (await kv.get(marker)).versionstamp === null)
    throw new Error('the check failed although the marker is absent');
}

/** Reads a watch. When it ends or fails, records the error and opens another. */
async function watchLoop(kv: Kv, kind: WatchKind): Promise<void> {
  let beginMs = now();
  while (!isStopping()) {
    const reader = kv.watch([...registerKeys], { raw: kind === 'raw watch' }).getReader();
    const stop = (): void => void reader.cancel();
    stopping.signal.addEventListener('abort', stop);
    try {
      for (;;) {
        const { done, value } = await reader.read();
        if (isStopping()) return;
        if (done) throw new Error('the watch ended');
        print({
          kind,
          beginMs,
          endMs: now(),
          values: value.map((entry) => plain(entry.value)),
        });
        beginMs = now();
      }
    } catch (error) {
      if (isStopping()) return;
      print({ kind, beginMs, endMs: now(), error: textOf(error) });
      await pause(restAfterErrorMs);
    } finally {
      stopping.signal.removeEventListener('abort', stop);
    }
  }
}

async function record(
  kind: OperationKind,
  number: number,
  run: () => Promise<Result>,
): Promise<Result> {
  const beginMs = now();
  let result: Result;
  try {
    result = await run();
  } catch (error) {
    result = { error: textOf(error) };
  }
  print({ kind, number, beginMs, endMs: now(), ...result });
  return result;
}

function isStopping(): boolean {
  return stopping.signal.aborted;
}

/** Unwraps a register's `KvU64`, whose class differs between clients. */
function plain(value: unknown): number | null {
  if (value === null) return null;
  return Number((value as { readonly value: bigint }).value);
}

function textOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  return error.cause === undefined ? error.message : `${error.message}: ${textOf(error.cause)}`;
}

/**
 * Returns wall-clock time, the only clock that all processes share. `performance.timeOrigin` can differ between
 * processes by more than the gap between two writes, which would make fresh reads look stale.
 */
function now(): number {
  return Date.now();
}

/** Records an unhandled rejection as a watch error; it does not say which watch failed. */
export function reportUnhandled(error: unknown): void {
  print({ kind: 'watch', beginMs: now(), endMs: now(), error: `unhandled: ${textOf(error)}` });
}

function print(line: OperationRecord): void {
  process.stdout.write(`${JSON.stringify(line)}\n`);
}

async function pause(ms: number): Promise<void> {
  await new Promise((resolve) => setTimeout(resolve, ms));
}
