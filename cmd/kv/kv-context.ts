/** What the actions of the `kv` commands share. */
import type { Command } from 'commander';
import { reasonOf } from '../../base/errors.ts';
import type { KeyPart } from '../../api/model/index.ts';
import { exitCodes } from '../exit-codes.ts';
import type { KeyRange, KvClient } from '../common/client-port.ts';
import type { CommandIo } from '../common/command-io.ts';
import { CommandError, UsageError } from '../common/errors.ts';
import type { Output } from '../common/output.ts';
import { formatKey } from './key-syntax.ts';
import { mapRange } from './range-syntax.ts';
import type { PartsRange } from './range-syntax.ts';

export type KvContext = {
  readonly client: KvClient;
  readonly output: Output;
  readonly io: CommandIo;
  readonly encodeKey: (parts: readonly KeyPart[]) => Uint8Array;
  /** Sends writes through a session. */
  readonly exactlyOnce: boolean;
  /** Called before a commit is sent. From then on, a failure may leave the outcome unknown. */
  readonly onSending: () => void;
};

/** Opens a client and runs `action`, whose result becomes the exit code. */
export type RunWithKv = (
  command: Command,
  action: (context: KvContext) => Promise<number>,
  how?: {
    /** Handles Ctrl-C and returns the exit code. By default Ctrl-C is a failure. */
    readonly onInterrupt: () => number;
  },
) => Promise<void>;

export function encode(context: KvContext, parts: readonly KeyPart[]): Uint8Array {
  try {
    return context.encodeKey(parts);
  } catch (error) {
    const reason = reasonOf(error);
    throw new UsageError(`key ${formatKey(parts).slice(0, 80)}: ${reason}`, { cause: error });
  }
}

export function encodeRange(context: KvContext, range: PartsRange): KeyRange {
  // With one boundary and no prefix, the empty prefix supplies the other end of the range.
  const isBounded = range.start !== undefined && range.end !== undefined;
  const prefix = range.prefix ?? (isBounded ? undefined : []);
  return mapRange({ ...range, prefix }, (parts) => encode(context, parts));
}

export function notFound(message: string): CommandError {
  return new CommandError(message, { exitCode: exitCodes.notFound, code: 'NOT_FOUND' });
}
