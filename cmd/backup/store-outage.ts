/** Lets a long transfer wait for a store that is unavailable. */
import { pause } from '../../base/clock.ts';
import { reasonOf } from '../../base/errors.ts';
import { hasCode, type Bytes, type Store } from '../../storage/backup/index.ts';
import type { BackupContext } from './context.ts';

const outageMsMax = 10 * 60_000;
const retryMs = 1000;
/** A command that has read less fails at once. */
const patientBytesMin = 16 * 1024 * 1024;

/** One outage, from its first failure. */
export class StoreOutage {
  readonly #context: Pick<BackupContext, 'clock' | 'signal'>;
  readonly #warn: (text: string) => void;
  #endsAt: number | undefined;

  constructor(context: Pick<BackupContext, 'clock' | 'signal'>, warn: (text: string) => void) {
    this.#context = context;
    this.#warn = warn;
  }

  /** Resolves when the failed call should be repeated. Otherwise throws its error. */
  async wait(error: unknown): Promise<void> {
    const { clock, signal } = this.#context;
    if (!hasCode(error, 'UNAVAILABLE') || clock.monotonic() >= (this.#endsAt ?? Infinity))
      throw error;
    if (this.#endsAt === undefined)
      this.#warn(`${reasonOf(error)}; trying again for up to ${outageMsMax / 60_000} minutes`);
    this.#endsAt ??= clock.monotonic() + outageMsMax;
    await pause(clock, retryMs);
    signal.throwIfAborted();
  }

  async repeat(call: () => Promise<void>): Promise<void> {
    for (;;) {
      try {
        return await call();
      } catch (error) {
        await this.wait(error);
      }
    }
  }
}

/** Returns a store whose reads continue after an outage. An object that was replaced meanwhile fails its checksums. */
export function withPatientReads(
  store: Store,
  ...how: ConstructorParameters<typeof StoreOutage>
): Store {
  let readBytes = 0;
  return {
    locate: (name) => store.locate(name),
    list: (...args) => store.list(...args),
    put: async (...args) => await store.put(...args),
    delete: async (...args) => await store.delete(...args),
    close: () => store.close(),
    async *get(name, signal, range = {}): Bytes {
      let { offset = 0 } = range;
      for (let outage: StoreOutage | undefined; ;) {
        try {
          for await (const chunk of store.get(name, signal, { ...range, offset })) {
            offset += chunk.length;
            readBytes += chunk.length;
            outage = undefined;
            yield chunk;
          }
          return;
        } catch (error) {
          if (readBytes < patientBytesMin) throw error;
          await (outage ??= new StoreOutage(...how)).wait(error);
        }
      }
    },
  };
}
