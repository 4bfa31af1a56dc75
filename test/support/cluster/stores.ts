/** Two more transports for the workloads of verify/chaos. */
import { SystemClock } from '../../../base/system.ts';
import { KvorumCallError, KvorumClient } from '../../../client/core/index.ts';
import {
  toEntry,
  toStored,
  toStoredKey,
  toStoredRange,
  toStoredWrite,
  toWriteResult,
} from '../../../verify/chaos/workload/encoding.ts';
import { callTimeoutMs, tryRead } from '../../../verify/chaos/workload/store.ts';
import type { ReadResult, Store } from '../../../verify/chaos/workload/store.ts';
import type { Mutation } from '../../../verify/sim/linearizability/index.ts';
import type { ClientMutation, ReadResult as WireResult, TestClient } from './cluster-client.ts';

/** Unary calls through grpc-js. The stores of chaos pipeline theirs, which takes another path through the server. */
export function unaryStore(
  client: Pick<TestClient, 'get' | 'list' | 'atomic'>,
  { eventual = false } = {},
): Store {
  const options = { eventual, timeoutMs: callTimeoutMs };
  return {
    get: async (keys) => fromWire(await client.get(keys.map(toStoredKey), options)),
    list: async (range) => fromWire(await client.list(toStoredRange(range), callTimeoutMs)),
    atomic: async (write) => {
      const checks = write.checks.map(({ key, versionstamp = '' }) => ({
        key: toStoredKey(key),
        versionstamp: Buffer.from(versionstamp, 'hex'),
      }));
      const mutations = write.mutations.map(toWire);
      const result = await client.atomic({ checks, mutations }, callTimeoutMs);
      if (result.kind !== 'failed') return toWriteResult(result);
      return {
        kind: result.outcome === 'unknown' ? 'unknown' : 'notApplied',
        reason: result.error,
      };
    },
  };
}

function toWire(mutation: Mutation): ClientMutation {
  const key = toStoredKey(mutation.key);
  const kind = `MUTATION_KIND_${mutation.kind.toUpperCase()}`;
  if (mutation.kind === 'delete') return { key, kind };
  const { bytes, encoding } = toStored(mutation.kind === 'set' ? mutation.value : mutation.operand);
  return {
    key,
    kind,
    value: { data: bytes, encoding: `VALUE_ENCODING_${encoding.toUpperCase()}` },
  };
}

function fromWire(result: WireResult): ReadResult {
  if (result.kind === 'failed') return { kind: 'failed', reason: result.error };
  const entries = result.entries.flatMap(({ key, value, versionstamp }) => {
    if (value === null) return [];
    const encoding = value.encoding === 'VALUE_ENCODING_LE64' ? 'le64' : 'bytes';
    return toEntry({ key, value: { bytes: value.data, encoding }, versionstamp });
  });
  return { kind: 'read', entries };
}

/** Pipelined calls that fail over, but have no session to hide an unknown outcome. */
export function pipelinedStore(
  endpoints: readonly string[],
  timeoutMs = callTimeoutMs,
): Store & { close(): void } {
  const client = new KvorumClient({ endpoints, timeoutMs }, { clock: new SystemClock() });
  return {
    get: async (keys) =>
      await tryRead(async () => (await client.get(keys.map(toStoredKey))).flatMap(toEntry)),
    list: async (range) =>
      await tryRead(async () => {
        const entries = [];
        for await (const page of client.list(toStoredRange(range))) entries.push(...page.entries);
        return entries.flatMap(toEntry);
      }),
    atomic: async (write) =>
      await client.atomic(toStoredWrite(write)).then(toWriteResult, (error: unknown) => {
        if (!(error instanceof KvorumCallError)) throw error;
        const kind = error.outcome === 'unknown' ? 'unknown' : 'notApplied';
        return { kind, reason: error.message } as const;
      }),
    close: () => client.close(),
  };
}
