/**
 * Writes 1, 2, 3, ... to both registers and records when each write was acknowledged, which bounds what readers may
 * see. It connects to all nodes and uses a session, so that no write is applied late or twice.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { encodeKey } from '../../../../api/model/index.ts';
import { systemClock } from '../../../support/rpc/peer-nodes.ts';
import { registerKeys } from './operation.ts';
import { KvorumClient } from '../../../../client/transport/client.ts';

const restMs = 10;
const timeoutMs = 60_000;
const sessionMs = 120_000;

/** A write of `value` to both registers, with wall-clock times. */
export type RegisterWrite = {
  readonly value: number;
  readonly beginMs: number;
  /** Infinity until acknowledged. */
  endMs: number;
};

export class RegisterWriter {
  readonly writes: RegisterWrite[] = [];
  readonly #client: KvorumClient;
  readonly #loop: Promise<void>;
  #isStopping = false;

  /** Resolves once the initial value is written. */
  static async start(endpoints: readonly string[]): Promise<RegisterWriter> {
    const client = new KvorumClient({ endpoints, timeoutMs }, { clock: systemClock });
    const session = await client.openSession(sessionMs);
    const keys = registerKeys.map((key) => encodeKey(key));
    const write = async (value: number): Promise<void> => {
      const bytes = Buffer.alloc(8);
      bytes.writeBigUInt64LE(BigInt(value));
      const mutations = keys.map((key) => {
        return { kind: 'set' as const, key, value: { bytes, encoding: 'le64' as const } };
      });
      await session.atomic({ checks: [], mutations }, {});
    };
    await write(0);
    return new RegisterWriter(client, write);
  }

  private constructor(client: KvorumClient, write: (value: number) => Promise<void>) {
    this.#client = client;
    this.#loop = this.#run(write);
    // A failure is reported by stop().
    this.#loop.catch(() => undefined);
  }

  get last(): number {
    return this.writes.at(-1)?.value ?? 0;
  }

  /** Throws if a write was not acknowledged. */
  async stop(): Promise<void> {
    this.#isStopping = true;
    try {
      await this.#loop;
    } finally {
      this.#client.close();
    }
  }

  async #run(write: (value: number) => Promise<void>): Promise<void> {
    for (let value = 1; !this.#isStopping; value += 1) {
      const begun: RegisterWrite = { value, beginMs: Date.now(), endMs: Infinity };
      this.writes.push(begun);
      await write(value);
      begun.endMs = Date.now();
      await pause(restMs);
    }
  }
}
