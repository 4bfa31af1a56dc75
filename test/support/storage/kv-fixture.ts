/** Builders of commands, entries and state machines for tests. */
import { encodeBlobHeader } from '../../../storage/kv/model/blob.ts';
import { asLogIndex, asTerm, asWallMs } from '../../../base/brand.ts';
import type { Clock } from '../../../base/clock.ts';
import { silentLogger } from '../../../base/logger.ts';
import type { Entry } from '../../../raft/core/types.ts';
import { SimDisk } from '../../../verify/sim/disk/sim-disk.ts';
import type { Disk } from '../../../storage/disk/disk.ts';
import type { EngineDirectory } from '../../../storage/engine/engine-directory.ts';
import type { Engine } from '../../../storage/engine/engine.ts';
import { encodeCommand } from '../../../storage/kv/command-codec.ts';
import type { AtomicCommand, Command } from '../../../storage/kv/model/command.ts';
import { encodeKey, inlineChunkKeys } from '../../../api/model/index.ts';
import type { Check, KeyPart, Mutation, Value } from '../../../api/model/index.ts';
import type { KvStateMachineOptions } from '../../../storage/kv/state-machine.ts';
import { KvStateMachine, stateMachineDefaults } from '../../../storage/kv/state-machine.ts';

export function atomic(parts: {
  readonly checks?: readonly Check[];
  readonly mutations?: readonly Mutation[];
  readonly database?: number;
}): AtomicCommand {
  const { checks = [], mutations = [], database = 0 } = parts;
  return { kind: 'atomic', database, checks, mutations };
}

/** The entry's timestamp grows with `index`. */
export function entryOf(index: number, command: Command): Entry {
  return {
    index: asLogIndex(index),
    term: asTerm(1),
    kind: 'normal',
    stampedAt: asWallMs(1000 + index),
    command: encodeCommand(command),
    crc: 0,
  };
}

/** The entry at `index` that sets the key [`name`]. */
export function setEntry(index: number, name: string, ...bytes: readonly number[]): Entry {
  return entryOf(index, atomic({ mutations: [setOf([name], bytesValue(...bytes))] }));
}

/** Returns the value of the key [`name`] in hex. */
export function valueOf(source: Pick<KvStateMachine, 'get'>, name: string): string | undefined {
  const found = source.get(0, encodeKey([name]));
  return found === undefined ? undefined : Buffer.from(found.value.bytes).toString('hex');
}

export function setOf(key: readonly KeyPart[], value: Value): Mutation {
  return { kind: 'set', key: encodeKey(key), value };
}

export function bytesValue(...bytes: readonly number[]): Value {
  return { bytes: Uint8Array.from(bytes), encoding: 'bytes' };
}

/** A KvU64. */
export function u64(value: bigint): Value {
  const bytes = Buffer.alloc(8);
  bytes.writeBigUInt64LE(value);
  return { bytes, encoding: 'le64' };
}

/** A V8 value from hex without its header. */
export function v8(hex: string, header = 'ff0f'): Value {
  return { bytes: Buffer.from(header + hex.replaceAll(' ', ''), 'hex'), encoding: 'v8' };
}

/** Returns an engine directory with one engine and no staging. Other files go to `disk`. */
export function directoryOf(engine: Engine, disk: Disk = new SimDisk(1)): EngineDirectory {
  return {
    engine,
    files: { disk, directory: '/beside' },
    syncNames: async () => await Promise.resolve(),
    stage: async () =>
      await Promise.reject(new Error('this engine directory does not support staging')),
    clearStaged: async () => await Promise.resolve(),
    retire: async () => await Promise.resolve(),
    close: async () => {
      await engine.close();
    },
  };
}

/** Given a bare engine, it disables the change log. */
export async function openMachine(
  engine: Engine | EngineDirectory,
  clock: Clock,
  options: Partial<KvStateMachineOptions> = {},
): Promise<KvStateMachine> {
  const isDirectory = 'stage' in engine;
  return await KvStateMachine.open(
    { ...stateMachineDefaults, ...(!isDirectory && { changeLogBytesMax: 0 }), ...options },
    {
      directory: isDirectory ? engine : directoryOf(engine),
      clock,
      logger: silentLogger,
      onFatal: () => undefined,
    },
  );
}

/** The mutations of the client's `setBlob`. */
export function inlineBlobOf(key: Uint8Array, length: number, expiry = {}): Mutation[] {
  const value = { encoding: 'v8', bytes: encodeBlobHeader(length, 1) } as const;
  const rest = inlineChunkKeys(key).map((chunkKey, number): Mutation => {
    const size = Math.min(65_536, length - number * 65_536);
    if (size <= 0) return { kind: 'delete', key: chunkKey };
    const bytes = new Uint8Array(size).fill(number);
    return { kind: 'set', key: chunkKey, value: { encoding: 'bytes', bytes }, ...expiry };
  });
  return [{ kind: 'set', key, value, ...expiry }, ...rest];
}
