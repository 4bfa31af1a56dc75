/**
 * Reference model of the counters and of the limit on size. It knows the true size, and none of the ledger's estimates:
 * so it says which refusals are allowed and which are required, and takes the rest from the node. Limited databases
 * must hold only entries without expiry.
 */
import type { Applied, AtomicCommand, Command, KvStateMachine } from '../../../storage/index.ts';
import type { HoldModel } from '../copies/hold-model.ts';
import type { CatalogModel } from '../oracle/model/catalog-model.ts';
import type { CommitOutcome } from '../oracle/model/commit-model.ts';
import type { KvModel } from '../oracle/model/kv-model.ts';
import { splitModelKey } from '../oracle/model/model-key.ts';
import type { Findings } from '../world/findings.ts';

type Limit = {
  readonly bytes: number;
  readonly since: number;
  readonly isMeasured: boolean;
  /** The bytes of results from before `since`, on which all measurements must agree. */
  readonly earlierResults?: number;
};
type Deps = {
  readonly model: KvModel;
  readonly catalog: CatalogModel;
  readonly holds: HoldModel;
  readonly findings: Findings;
};

export class UsageChecker {
  readonly #deps: Deps;
  readonly #reads = new Map<number, number>();
  readonly #writes = new Map<number, number>();
  readonly #limits = new Map<number, Limit>();

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  /** Takes each entry's command as it is in the log. */
  onApplied(
    command: Command | undefined,
    { index, term }: { readonly index: number; readonly term: number },
  ): void {
    const { catalog, findings } = this.#deps;
    if (command?.kind === 'addReads') {
      for (const { database, count } of command.reads)
        if (catalog.isLive(database)) add(this.#reads, database, count);
    } else if (command?.kind === 'setQuota' && catalog.isLive(command.database)) {
      const { database, quota } = command;
      const before = this.#limits.get(database) ?? { since: index, isMeasured: false };
      if (quota.bytes === 0) this.#limits.delete(database);
      else if (quota.bytes !== undefined)
        this.#limits.set(database, { ...before, bytes: quota.bytes });
    } else if (command?.kind === 'recordSize' && command.term === term) {
      const { database } = command;
      const bytes = this.#sizeOf(database, command.index);
      findings.require(
        command.bytes === bytes,
        'quota',
        () => `entry ${index} measures ${command.bytes} bytes instead of ${bytes}`,
      );
      const limit = this.#limits.get(database);
      if (limit === undefined || command.index < limit.since) return;
      const earlierResults = (command.results?.bytes ?? 0) - (command.results?.added ?? 0);
      findings.require(
        earlierResults >= 0 && earlierResults === (limit.earlierResults ?? earlierResults),
        'quota',
        () => `entry ${index} measures other results than apply has counted`,
      );
      this.#limits.set(database, { ...limit, isMeasured: true, earlierResults });
    }
  }

  onReplaced(database: number, index: number): void {
    const bytes = this.#limits.get(database)?.bytes;
    if (bytes !== undefined) this.#limits.set(database, { bytes, since: index, isMeasured: false });
  }

  /** For the model of idempotency keys, which do not remember every refusal. */
  describe(
    command: Command | undefined,
    result: Applied['result'],
  ): Record<'isKept' | 'isLimited' | 'isOverQuota', boolean> {
    const code = result?.kind === 'rejected' ? result.code : undefined;
    const isOverQuota = code === 'QUOTA_EXCEEDED';
    return {
      isKept: code !== 'OVERLOADED' && !isOverQuota,
      isLimited: command?.kind === 'atomic' && this.#limits.has(command.database),
      isOverQuota,
    };
  }

  /** Returns the code with which the commit's sets must be refused, if any. `command` has a slot. */
  findRefusal(command: AtomicCommand, result: Applied['result']): string | undefined {
    const { catalog, model } = this.#deps;
    const database = catalog.ownerOf(command.database);
    const limit = this.#limits.get(database);
    if (limit === undefined) return undefined;
    const refusal = result?.kind === 'committed' ? result.refusals?.[0] : result;
    const code = refusal !== undefined && 'code' in refusal ? refusal.code : undefined;
    if (code === 'OVERLOADED') return code;
    const isFull = limit.isMeasured && this.#sizeOf(database, model.lastIndex) >= limit.bytes;
    return isFull ? 'QUOTA_EXCEEDED' : undefined;
  }

  /** `command` has a slot. */
  onExecuted(command: AtomicCommand, outcome: CommitOutcome): void {
    if (outcome.kind !== 'committed') return;
    const count = command.mutations.length - (outcome.refusals?.length ?? 0);
    add(this.#writes, this.#deps.catalog.ownerOf(command.database), count);
  }

  /** Compares a node's counters with the model's, if it has applied the same entries. */
  check(where: string, machine: KvStateMachine): void {
    const { model, catalog, holds, findings } = this.#deps;
    if (machine.lastApplied !== model.lastIndex) return;
    for (const database of catalog.numbers.filter((each) => catalog.isLive(each))) {
      // The model does not count messages and ticks.
      if ([database, catalog.slotOf(database)].some((slot) => holds.isCopy(slot))) continue;
      const { reads, writes } = machine.usage.countsOf(database);
      const [read, written] = [this.#reads.get(database) ?? 0, this.#writes.get(database) ?? 0];
      findings.require(
        reads === read && writes === written,
        'usage',
        () =>
          `${where} counts ${reads} reads and ${writes} writes of database ${database} instead of ${read} and ${written}`,
      );
    }
  }

  #sizeOf(database: number, index: number): number {
    const { model, catalog } = this.#deps;
    let bytes = 0;
    for (const text of model.keys) {
      const { database: slot, key } = splitModelKey(text);
      if (slot !== catalog.slotOf(database, index)) continue;
      const { value } = model.at(text, index).version;
      if (value !== undefined) bytes += key.length + (typeof value === 'number' ? 8 : value.length);
    }
    return bytes;
  }
}

function add(counts: Map<number, number>, database: number, count: number): void {
  counts.set(database, (counts.get(database) ?? 0) + count);
}
