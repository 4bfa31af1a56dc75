/** Lets a transfer wait for a store that is unavailable. */
import { pause } from '../../base/clock.ts';
import { reasonOf } from '../../base/errors.ts';
import { hasCode, type Bytes, type Store } from '../../storage/backup/index.ts';
import type { BackupContext } from './context.ts';

const outageMsMax = 10 * 60_000;
const retryMs = 1000;
/** For a command that has read less than `patientBytesMin`: that command is cheap to repeat, and may have a wrong address. */
const briefOutageMsMax = 10_000;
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
  async wait(error: unknown, msMax = outageMsMax): Promise<void> {
    const { clock, signal } = this.#context;
    if (!hasCode(error, 'UNAVAILABLE') || clock.monotonic() >= (this.#endsAt ?? Infinity))
      throw error;
    if (this.#endsAt === undefined) {
      const limit = msMax < 60_000 ? `${msMax / 1000} s` : `${msMax / 60_000} minutes`;
      this.#warn(`${reasonOf(error)}; trying again for up to ${limit}`);
      this.#endsAt = clock.monotonic() + msMax;
    }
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

/**
 * Returns a store whose reads and listings continue after an outage. The S3 client's own attempts end within a second, and
 * sooner if many requests fail together. An object that was replaced meanwhile fails its checksums.
 */
export function withPatientReads(
  store: Store,
  ...how: ConstructorParameters<typeof StoreOutage>
): Store {
  let readBytes = 0;
  /** Requests that fail together share one outage, which any progress ends. */
  let outage: StoreOutage | undefined;
  const wait = async (error: unknown): Promise<void> => {
    outage ??= new StoreOutage(...how);
    await outage.wait(error, readBytes < patientBytesMin ? briefOutageMsMax : outageMsMax);
  };
  return {
    locate: (name) => store.locate(name),
    put: async (...args) => await store.put(...args),
    delete: async (...args) => await store.delete(...args),
    close: () => store.close(),
    async *list(...args): ReturnType<Store['list']> {
      // A listing begins anew, because some stores do not list by name.
      for (const listed = new Set<string>(); ;) {
        try {
          for await (const object of store.list(...args)) {
            if (listed.has(object.name)) continue;
            listed.add(object.name);
            outage = undefined;
            yield object;
          }
          return;
        } catch (error) {
          await wait(error);
        }
      }
    },
    async *get(name, signal, range = {}): Bytes {
      for (let { offset = 0 } = range; ;) {
        try {
          for await (const chunk of store.get(name, signal, { ...range, offset })) {
            offset += chunk.length;
            readBytes += chunk.length;
            outage = undefined;
            yield chunk;
          }
          return;
        } catch (error) {
          await wait(error);
        }
      }
    },
  };
}
