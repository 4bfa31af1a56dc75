/** The sender of a long-lived process: it batches and paces calls, and commits in sessions. */
import { BadResource } from '../errors.ts';
import { unordered } from '../order/held-keys.ts';
import { bytesOfEntries, bytesOfWrite, SizeEstimate } from './call-sizes.ts';
import type { Calls } from './calls.ts';
import { GetBatcher } from './get-batcher.ts';
import { Pacer } from './pacer.ts';
import type { Sender } from './sender.ts';
import { WriteBatcher } from './write-batcher.ts';
import { Writer } from './writer.ts';

/** `defer` runs a task when the calls of this tick have been made. */
export function sessionSender(calls: Calls, defer: (task: () => void) => void): Sender {
  const { client, clock } = calls;
  const writer = new Writer(client, clock);
  const newPacer = (): Pacer => new Pacer(clock);
  // Separate, so that eventual reads go on while the others wait for a quorum.
  const pacers = { commit: newPacer(), strong: newPacer(), eventual: newPacer() };
  const entrySize = new SizeEstimate(2 * 1024);
  const rangeSize = new SizeEstimate(8 * 1024);
  return {
    commit: (write, deadline, send) =>
      pacers.commit.run(
        deadline,
        () => bytesOfWrite(write),
        () => writer.commit(write, deadline, send),
      ),
    gets: new GetBatcher((keys) => calls.reads.get(keys, unordered), defer),
    writes: new WriteBatcher(calls, defer),
    pacing: {
      read(consistency, keyCount, deadline, start) {
        const bytes = (): number =>
          keyCount === undefined ? rangeSize.bytes : keyCount * entrySize.bytes;
        return pacers[consistency].run(deadline, bytes, start);
      },
      onEntries: (entries) =>
        entrySize.record(bytesOfEntries(entries) / Math.max(1, entries.length)),
      onRange() {
        let bytes = 0;
        return (page) => {
          if (page === undefined) rangeSize.record(bytes);
          else bytes += bytesOfEntries(page);
        };
      },
      close() {
        for (const pacer of Object.values(pacers)) pacer.waiting.failAll(new BadResource());
        return writer.close();
      },
    },
  };
}
