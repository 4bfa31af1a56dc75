/** Applies the rest of the Raft log to a salvaged state, and adds the keys whose outcome the damage may have changed. */
import { hasTarget, mutationTraits } from '../../api/model/index.ts';
import type { Slot } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import { nextTurn } from '../../base/waits.ts';
import { IoError, NewerVersionError, UnknownFormatError } from '../errors.ts';
import { commandOf } from '../kv/command-codec.ts';
import type { AtomicCommand, CommandResult } from '../kv/model/command.ts';
import { queuesPrefix, textOfBytes, userDataPrefix } from '../kv/model/keyspace.ts';
import { prefixOf } from '../kv/records/kinds.ts';
import type { KvStateMachine } from '../kv/state-machine.ts';
import type { Losses, LostRange } from './losses.ts';
import type { SalvagedLog } from './salvaged-log.ts';

/** Besides entries, these records decide whether a commit is applied, and with which versionstamp. */
const decidingKinds = [
  'idempotency',
  'index',
  'pointer',
  'queue',
  'tombstone',
  'session',
  'jumps',
  'slot',
  'resultSpace',
] as const;

type Deps = {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly signal?: AbortSignal | undefined;
  readonly losses: Losses;
};

/** Like a recovery, it includes the entries that are not known to be committed, since they may have been acknowledged. */
export async function replayLog(
  machine: KvStateMachine,
  log: SalvagedLog,
  { clock, logger, signal, losses }: Deps,
): Promise<void> {
  const { lastApplied: index, lastAppliedTerm: term } = machine;
  for (const entries of log.entriesAfter({ index, term })) {
    for (const entry of entries) {
      let result: CommandResult | undefined;
      try {
        result = machine.apply([entry])[0]?.result;
      } catch (error) {
        if ([IoError, NewerVersionError, UnknownFormatError].some((type) => error instanceof type))
          throw error;
        // Apply asserts that its records agree. The failed entry has written nothing.
        logger.warn({ err: error, index: entry.index }, 'salvaging: cannot apply an entry');
        return;
      }
      const command = losses.isEmpty ? undefined : commandOf(entry);
      if (command?.kind === 'atomic')
        addDoubts(command, machine.catalog.slots.of(command.database), result, losses);
    }
    if (machine.isFull) await machine.whenDrained();
    await nextTurn(clock);
    signal?.throwIfAborted();
  }
}

function addDoubts(
  { checks, mutations, enqueues = [], acknowledgements = [] }: AtomicCommand,
  slot: Slot,
  result: CommandResult | undefined,
  losses: Losses,
): void {
  const rangeOf = (first: Uint8Array, last = first): LostRange => [
    userDataPrefix(slot) + textOfBytes(first),
    userDataPrefix(slot) + textOfBytes(last),
  ];
  // Any other mutation may depend on what is stored, if only on an upload.
  const read = [...checks, ...mutations.filter(({ kind }) => !mutationTraits[kind].isSeparable)];
  const readsLoss =
    read.some(({ key }) => key.length > 0 && losses.overlaps(rangeOf(key))) ||
    decidingKinds.some((name) => losses.overlapsPrefix(prefixOf(name)));
  const isDecidedByChecks =
    result?.kind === 'committed' || (result?.kind === 'conflict' && result.failedChecks.length > 0);
  if (isDecidedByChecks && !readsLoss) return;
  for (const mutation of mutations) {
    const [first, last] = rangeOf(mutation.key, 'end' in mutation ? mutation.end : undefined);
    losses.add([first, hasTarget(mutation, 'newKey') ? `${last}\xff` : last]);
  }
  if (enqueues.length + acknowledgements.length > 0)
    losses.add([queuesPrefix(slot), `${queuesPrefix(slot)}\xff`]);
}
