/**
 * Checks every client response against the log. The log totally orders the writes, so a history is linearizable in that
 * order if each operation can be given a log position such that:
 * - a write is at the index of its entry;
 * - a read returns the state at its position;
 * - an operation invoked after another's response is not before it.
 *
 * Each read gets the lowest possible position, which is a lower bound (the floor) for later operations, so no
 * backtracking is needed. An eventual read must return the state at some position within its bounds.
 *
 * The commit index at its invocation is a floor for a strong operation too, even if no client has seen that entry. A
 * holder of a read lease may report a versionstamp below the floor. Its entries must then equal both the state at that
 * versionstamp and a state that was committed during the call.
 *
 * The oracle also checks that no write is lost after its acknowledgement, executed twice, or executed after being
 * reported as not applied, and that a retry in a session gets the original result (I-14, I-20, I-23).
 */
import { asSlot } from '../../../base/brand.ts';
import { defaultCoreConfig } from '../../../raft/index.ts';
import type { Entry } from '../../../raft/index.ts';
import { decodeCommand, userDataPrefix } from '../../../storage/index.ts';
import type { Applied, AtomicCommand, Command } from '../../../storage/index.ts';
import { encodeKey } from '../../../api/model/index.ts';
import type { OperationResult, Call, Operation, Read } from '../workload/operation.ts';
import type { Findings } from '../world/findings.ts';
import { AccessModel } from './model/access-model.ts';
import { CatalogModel } from './model/catalog-model.ts';
import { KvModel } from './model/kv-model.ts';
import {
  indexOfVersionstamp,
  modelKey,
  modelValue,
  splitModelKey,
  textOf,
} from './model/model-key.ts';
import type { CommitOutcome } from './model/commit-model.ts';
import { QueueChecker } from './queue-checker.ts';
import { checkLoadStep } from './load-checker.ts';
import { describeFound, isWellFormed, positionOf, withAbsentKeys } from './read-position.ts';
import {
  describeConflict,
  describeExpired,
  describeOutcome,
  describeRefusals,
  formatResult,
  isOutcome,
} from './result-text.ts';
import { BookingModel } from '../bookings/booking-model.ts';
import { SaveModel } from '../saves/save-model.ts';
import { HoldModel } from '../copies/hold-model.ts';
import { ImportRecordModel } from '../imports/import-record-model.ts';
import { IndexHistory } from '../indexes/index-history.ts';
import { ScheduleChecker } from '../schedules/schedule-checker.ts';
import { UsageChecker } from '../usage/usage-checker.ts';
import { SessionModel } from './model/session-model.ts';
import { TokenModel } from './model/token-model.ts';
import { checkUntouched } from './untouched-checker.ts';
import { VersionGate } from './version-gate.ts';

const clockGrainMs = 1;

/** The first mutation of a tracked write stores the write's id under a key with this prefix. */
export const markPrefix = textOf(encodeKey(['mark']));

type ExpireEntries = Extract<Command, { readonly kind: 'expireEntries' }>;

type WriteRecord = {
  /** The index of the write's entry, once any node has applied it. */
  index: number | undefined;
  outcome: CommitOutcome | undefined;
  response: OperationResult | undefined;
};

const outOfOrder = 'rejected with OUT_OF_ORDER';

export class ClientOracle {
  readonly model = new KvModel();
  readonly sessions = new SessionModel();
  readonly catalog = new CatalogModel();
  readonly access = new AccessModel();
  readonly imports = new ImportRecordModel(this.catalog);
  readonly #tokens = new TokenModel();
  readonly queues: QueueChecker;
  readonly holds: HoldModel;
  readonly schedules: ScheduleChecker;
  readonly indexes: IndexHistory;
  readonly bookings: BookingModel;
  readonly saves: SaveModel;
  readonly usage: UsageChecker;
  readonly #gate: VersionGate;
  readonly #findings: Findings;
  readonly #writes = new Map<number, WriteRecord>();
  /** Each entry's result on the first node that applied it, by index minus one. */
  readonly #results: string[] = [];
  /** The lowest position for a strong operation invoked from now on. */
  #floor = 0;
  /** Every rise of the floor, with its time. */
  readonly #floors: { readonly at: number; readonly floor: number }[] = [];
  /** Reads whose floor is committed, but applied on no node yet. */
  #earlyReads: { readonly floor: number; readonly check: () => void }[] = [];
  readonly #now: () => number;
  readonly #committedIndex: () => number;
  checkedCount = 0;
  indexReadCount = 0;

  /** `now` returns the simulation's true time in milliseconds, and `committedIndex` the highest of any node. */
  constructor(findings: Findings, now: () => number, committedIndex: () => number = () => 0) {
    this.#findings = findings;
    this.queues = new QueueChecker(findings, () => this.#gate.version);
    this.holds = new HoldModel(this.catalog, findings);
    this.schedules = new ScheduleChecker(findings, this.queues.model, () => this.#gate.version);
    this.indexes = new IndexHistory(this.model, findings);
    this.bookings = new BookingModel(findings);
    this.saves = new SaveModel(findings);
    this.usage = new UsageChecker({
      model: this.model,
      catalog: this.catalog,
      holds: this.holds,
      findings,
    });
    this.#gate = new VersionGate(findings);
    this.#now = now;
    this.#committedIndex = committedIndex;
  }

  /** Returns the lowest valid position for `operation` if it is invoked now. */
  floorOf(operation: Operation): number {
    if (operation.kind === 'atomic' || operation.consistency === 'strong') return this.strongFloor;
    const { maxStalenessMs = Infinity, atLeast = 0 } = operation.bounds ?? {};
    // A node measures staleness in whole milliseconds on its own clock, which may run slow.
    const ageMs = maxStalenessMs / (1 - defaultCoreConfig.clockDriftMax) + clockGrainMs;
    const bound = this.#now() - ageMs;
    const known = this.#floors.findLast(({ at }) => at < bound);
    return Math.max(known?.floor ?? 0, atLeast);
  }

  get strongFloor(): number {
    return Math.max(this.#floor, this.#committedIndex());
  }

  #raiseFloor(position: number): void {
    if (position <= this.#floor) return;
    this.#floor = position;
    this.#floors.push({ at: this.#now(), floor: position });
  }

  get acknowledgedCount(): number {
    return [...this.#writes.values()].filter(({ response }) => response?.kind === 'committed')
      .length;
  }

  /** Returns the index at which write `id` committed, if it did. */
  indexOf(id: number): number | undefined {
    const record = this.#writes.get(id);
    return record?.outcome?.kind === 'committed' ? record.index : undefined;
  }

  /** Called for every entry on every node that applies it. */
  onApplied(where: string, entry: Entry, applied: Applied): void {
    const result = formatResult(applied);
    const known = this.#results[entry.index - 1];
    if (known !== undefined) {
      this.#findings.require(
        known === result,
        'I-5',
        () => `entry ${entry.index} returns ${result} on ${where}, but ${known} on another node`,
      );
      return;
    }
    if (entry.index !== this.model.lastIndex + 1) {
      this.#findings.report('I-5', `${where} applies ${entry.index} after ${this.model.lastIndex}`);
      return;
    }
    this.#results[entry.index - 1] = result;
    this.#execute(where, entry, { applied, result });
    this.indexes.record();
    if (this.#earlyReads.length === 0) return;
    for (const { floor, check } of this.#earlyReads) if (floor === entry.index) check();
    this.#earlyReads = this.#earlyReads.filter(({ floor }) => floor > entry.index);
  }

  /** Applies the next entry to the models, and compares their result with the node's. */
  #execute(
    where: string,
    entry: Entry,
    { applied, result }: { readonly applied: Applied; readonly result: string },
  ): void {
    const logged = findCommand(entry);
    const command = this.catalog.resolve(logged);
    if (command !== undefined) this.#gate.onApplied(entry, command);
    this.model.advance(entry);
    this.model.changes.onEntry(entry.index, this.model.now, this.#gate.version);
    this.model.stamps.apply(entry, logged, this.model.now);
    this.bookings.advance(this.model.now);
    if (command?.kind === 'atomic' && applied.result?.kind === 'committed') {
      const { versionstamp, refusals } = applied.result;
      this.bookings.onCommitted(command.mutations, indexOfVersionstamp(versionstamp));
      const accepted = command.mutations.filter(
        (_, at) => refusals?.some(({ position }) => position === at) !== true,
      );
      this.saves.onCommitted(accepted, indexOfVersionstamp(versionstamp));
    }
    const stamp = this.model.stamps.stampAt(entry.index);
    const at = { index: entry.index, term: entry.term, now: this.model.now, stamp };
    this.schedules.onApplied(command, applied.result, at);
    this.usage.onApplied(logged, at);
    if (command?.kind === 'expireEntries') this.#checkExpired(where, entry, { command, result });
    // Before the session's turn, because a request may acknowledge the result of its own predecessor.
    const isEarly = logged?.kind === 'atomic' && !this.#isInOrder(logged);
    const ofSession = this.sessions.apply(entry, command, stamp);
    const ofKey = { result, ...this.usage.describe(logged, applied.result) };
    const verdict = this.model.idempotency.apply(logged, at, ofKey) ?? ofSession;
    if (verdict.kind === 'handled') {
      this.#findings.require(
        result === verdict.result,
        verdict.isRepeat ? 'I-20' : 'I-5',
        () =>
          `entry ${entry.index} returns ${result} on ${where}, but ${verdict.result} in the model` +
          (verdict.isRepeat ? ' (the result of the original request)' : ''),
      );
    }
    const token = this.#tokens.apply(command);
    this.#findings.require(
      token === undefined || result === `catalog ${token}`,
      'tokens',
      () => `entry ${entry.index} returns ${result} on ${where}, but catalog ${token} in the model`,
    );
    if (command?.kind === 'revokeToken' && token?.startsWith('done') === true)
      this.access.onLost(entry.index);
    if (command?.kind === 'removeSigningKey' || command?.kind === 'changeIssuer')
      this.access.onLost(entry.index, this.catalog.slotOf(command.database));
    const dropped =
      command?.kind === 'dropDatabase' ? this.catalog.numberOf(command.id) : undefined;
    if (dropped !== undefined && this.catalog.isLive(dropped))
      this.access.onLost(entry.index, this.catalog.slotOf(dropped));
    const blob = this.model.blobs.apply(command, at, (slot) => this.catalog.isSlotLive(slot));
    this.#findings.require(
      blob === undefined || result === `blob ${blob}`,
      'blobs',
      () => `entry ${entry.index} returns ${result} on ${where}, but blob ${blob} in the model`,
    );
    const lingering = this.model.blobs.findLingering(command);
    this.#findings.require(
      lingering === undefined,
      'blobs',
      () => `entry ${entry.index} removes the small blob ${lingering}, which has outlived its key`,
    );
    const ofImport = this.imports.apply(command, entry.index);
    this.#findings.require(
      ofImport === undefined || result.startsWith(ofImport),
      'I-5',
      () => `entry ${entry.index} returns ${result} on ${where}, but ${ofImport} in the model`,
    );
    const cleared = this.catalog.apply(command, entry.term);
    if (cleared !== undefined) this.model.clear(entry.index, clearedKeys(cleared));
    this.catalog.dropIdleLoad(command, at);
    if (command?.kind === 'replaceDatabase') {
      const outcome = this.catalog.replace(command, entry.index, (swap) => {
        this.model.idempotency.onReplaced(swap, entry.index);
        this.usage.onReplaced(swap.target, entry.index);
        this.holds.onReplaced(swap, entry.index);
      });
      this.#findings.require(
        result.startsWith(`catalog ${outcome} `),
        'I-5',
        () => `entry ${entry.index} returns ${result} on ${where}, but ${outcome} in the model`,
      );
    }
    const ofIndex = this.model.indexes.apply(command, entry.term, (slot) =>
      this.catalog.isSlotLive(slot),
    );
    this.#findings.require(
      ofIndex === undefined || result.startsWith(ofIndex),
      'Y-6',
      () => `entry ${entry.index} returns ${result} on ${where}, but ${ofIndex} in the model`,
    );
    if (command?.kind === 'loadDatabase') {
      const deps = { catalog: this.catalog, model: this.model, findings: this.#findings };
      checkLoadStep(command, { at, where, result }, deps);
    }
    this.holds.apply(command, entry.index);
    const isOfCopy = this.holds.concerns(command);
    const executed =
      verdict.kind === 'executed' && command?.kind === 'atomic' ? command : undefined;
    if (executed !== undefined && isEarly) {
      this.model.apply(entry.index, undefined);
      this.#findings.require(
        result.startsWith(outOfOrder),
        'A-20',
        () =>
          `entry ${entry.index} returns ${result} on ${where}, but a predecessor was not executed`,
      );
      this.sessions.cacheResult(executed, result);
      return;
    }
    if (executed !== undefined && !this.catalog.isSlotLive(executed.database)) {
      this.model.apply(entry.index, undefined);
      this.#findings.require(
        applied.result?.kind === 'rejected',
        'I-5',
        () => `entry ${entry.index} returns ${result} on ${where}, but its database is not live`,
      );
      return;
    }
    const seen = { where, result: applied.result };
    if (executed === undefined) {
      this.model.apply(
        entry.index,
        isOfCopy ? undefined : this.queues.onSettled(command, at, seen),
      );
      return;
    }
    const failedChecks = this.model.failedChecks(executed);
    const hasStaleAck = this.queues.hasStaleAcknowledgement(executed, at, seen);
    const full = this.usage.findRefusal(executed, applied.result);
    const tried = this.model.apply(entry.index, hasStaleAck ? undefined : executed, full);
    let outcome: CommitOutcome = tried ?? { kind: 'conflict', failedChecks, missingEntries: [] };
    if (outcome.kind === 'committed') {
      checkUntouched(executed, entry.index, { model: this.model, findings: this.#findings });
      const duplicates = isOfCopy ? [] : this.queues.model.commit(executed, at);
      outcome = { duplicates, ...outcome };
    }
    this.usage.onExecuted(executed, outcome);
    const expected = describeOutcome(outcome);
    this.#findings.require(
      isOutcome(applied.result, outcome),
      'I-5',
      () => `entry ${entry.index} returns ${result} on ${where}, but ${expected} in the model`,
    );
    this.sessions.cacheResult(executed, result);
    this.#noteExecution(entry.index, executed, outcome);
  }

  #isInOrder({ after = [], database }: AtomicCommand): boolean {
    return after.every((name) => {
      const result =
        name.idempotencyKey === undefined
          ? this.sessions.resultOf(name.session, name.seq)
          : this.model.idempotency.resultOf(database, name.idempotencyKey);
      return (
        result !== undefined && !result.startsWith(outOfOrder) && !result.includes('but OVERLOADED')
      );
    });
  }

  /** Checks that the leader's command removes exactly the entries that are due by log time (N-3, X-7). */
  #checkExpired(
    where: string,
    { index, term }: Entry,
    { command, result }: { readonly command: ExpireEntries; readonly result: string },
  ): void {
    const { expiries, changes, now } = this.model;
    const expired = expiries.expire(command, { term, now });
    const change = { kind: 'expired' } as const;
    changes.add({ index, ranges: [], changes: new Map(expired.map((key) => [key, change])) });
    const count = expired.length + this.model.idempotency.expire(command, { term, now });
    const hiddenCount = expiries.expireHidden(command, { term, now });
    const allowed = Array.from({ length: hiddenCount + 1 }, (_, more) =>
      describeExpired(count + more),
    );
    this.#findings.require(
      allowed.includes(result),
      'I-5',
      () =>
        `entry ${index} returns ${result} on ${where}, but ${describeExpired(count)} in the model`,
    );
  }

  check(call: Call, response: OperationResult): void {
    const { operation } = call;
    this.checkedCount += 1;
    if (operation.kind === 'atomic') this.#checkWrite(call, operation.id, response);
    else if (response.kind === 'read')
      this.#checkFrom(call, () => this.#checkRead(call, operation, response));
    else if (response.kind === 'notApplied' && response.code === 'INDEX_NOT_READY')
      this.#checkFrom(call, () => this.#checkNotReady(call, operation));
  }

  #checkFrom({ floor }: Call, check: () => void): void {
    if (floor <= this.model.lastIndex) check();
    else this.#earlyReads.push({ floor, check });
  }

  #checkNotReady({ client, node, floor }: Call, read: Read): void {
    this.#findings.require(
      this.indexes.positionOf(read, undefined, floor) !== undefined,
      'Y-6',
      () => `client ${client} gets INDEX_NOT_READY from n${node}, which is stale at index ${floor}`,
    );
  }

  /** Checks that no acknowledged write is missing. Call it once every node has applied the whole log. */
  checkEnd(): void {
    for (const [id, { response, index }] of this.#writes) {
      this.#findings.require(
        response?.kind !== 'committed' || index !== undefined,
        'lost',
        () => `write ${id} was acknowledged but is not in the log`,
      );
    }
  }

  #recordOf(id: number): WriteRecord {
    return this.#writes.getOrInsert(id, {
      index: undefined,
      outcome: undefined,
      response: undefined,
    });
  }

  #noteExecution(index: number, command: AtomicCommand, outcome: CommitOutcome): void {
    const [mark] = command.mutations;
    if (mark?.kind !== 'set' || !textOf(mark.key).startsWith(markPrefix)) return;
    const id = Number(modelValue(mark.value));
    const record = this.#recordOf(id);
    this.#findings.require(
      record.index === undefined,
      'I-20',
      () => `write ${id} is executed twice, at ${record.index} and at ${index}`,
    );
    record.index = index;
    record.outcome = outcome;
    this.#checkNotApplied(id, record);
  }

  #checkWrite(call: Call, id: number, response: OperationResult): void {
    const record = this.#recordOf(id);
    record.response = response;
    this.#checkNotApplied(id, record);
    this.#checkRefusals(id, record);
    if (response.kind !== 'committed' && response.kind !== 'conflict') return;
    const { index, outcome } = record;
    if (index === undefined || outcome?.kind !== response.kind) {
      const reported = response.kind === 'committed' ? 'acknowledged' : 'reported as a conflict';
      this.#findings.report(
        'I-14',
        `write ${id} was ${reported}, but no node executed it with that result`,
      );
      return;
    }
    if (response.kind === 'committed') {
      this.#findings.require(
        response.index === index,
        'I-14',
        () => `write ${id} was acknowledged at index ${response.index} but is at index ${index}`,
      );
    } else {
      this.#findings.require(
        describeConflict(response) === describeOutcome(outcome),
        'I-14',
        () =>
          `write ${id} reports ${describeConflict(response)}, but ${describeOutcome(outcome)} in the model`,
      );
    }
    this.#findings.require(
      index > call.floor,
      'I-14',
      () =>
        `write ${id} is at index ${index}, but index ${call.floor} was observed before its invocation`,
    );
    this.#raiseFloor(index);
  }

  /** Checks that the client learns what indexes have refused, and no more (Y-4). */
  #checkRefusals(id: number, { response, outcome }: WriteRecord): void {
    const message = (): string =>
      `write ${id} gets ${JSON.stringify(response)}, but is ${outcome && describeOutcome(outcome)} in the model`;
    if (response?.kind === 'committed' && outcome?.kind === 'committed')
      this.#findings.require(
        describeRefusals(response.refusals) === describeRefusals(outcome.refusals),
        'Y-4',
        message,
      );
    if (response?.kind !== 'notApplied' || response.code === undefined) return;
    const expected = outcome?.kind === 'rejected' ? outcome.code : undefined;
    this.#findings.require(
      (response.code === 'UNIQUE_VIOLATION') === (expected === 'UNIQUE_VIOLATION'),
      'Y-4',
      message,
    );
  }

  #checkNotApplied(id: number, { response, outcome, index }: WriteRecord): void {
    this.#findings.require(
      response?.kind !== 'notApplied' || outcome?.kind !== 'committed',
      'I-23',
      () => `write ${id} was reported as not applied, but committed at index ${index}`,
    );
  }

  #checkRead(
    call: Call,
    operation: Read,
    { entries, readAt }: Extract<OperationResult, { readonly kind: 'read' }>,
  ): void {
    const isStrong = operation.consistency === 'strong';
    const seen = withAbsentKeys(this.model, operation, entries);
    const positionFrom = (lowest: number): number | undefined =>
      this.indexes.concerns(operation)
        ? this.indexes.positionOf(operation, entries, lowest)
        : positionOf(this.model, seen, lowest);
    if (this.indexes.concerns(operation)) this.indexReadCount += 1;
    const where = `client ${call.client} reads${call.node === undefined ? '' : ` from n${call.node}`}`;
    this.#findings.require(
      isWellFormed(operation, entries),
      'I-14',
      () => `${where} entries out of order or without their expiry: ${describeFound(entries)}`,
    );
    this.#findings.require(
      readAt === undefined || positionFrom(readAt) === readAt,
      'I-14',
      () =>
        `n${call.node} reports a read at index ${readAt}, but that state does not match ${describeFound(seen)}`,
    );
    const { floor } = call;
    const { database } = splitModelKey(
      operation.kind === 'get' ? (operation.keys[0] ?? '') : operation.prefix,
    );
    const loss = isStrong ? this.access.findLoss(database, readAt ?? floor, floor) : undefined;
    this.#findings.require(
      loss === undefined,
      'G-7',
      () => `${where} at index ${readAt}, although ${loss}`,
    );
    const position = positionFrom(floor);
    if (position !== undefined) {
      if (isStrong) this.#raiseFloor(position);
      return;
    }
    const stale = positionFrom(0);
    const what = describeFound(seen);
    if (stale === undefined)
      this.#findings.report('I-14', `${where} a state that never existed: ${what}`);
    else {
      this.#findings.report(
        'I-14',
        `${where} the stale state at index ${stale}; expected at least ${floor}: ${what}`,
      );
    }
  }
}

function findCommand({ kind, command }: Entry): Command | undefined {
  return kind === 'normal' || kind === 'internal' ? decodeCommand(command) : undefined;
}

/** Returns the model keys of the user entries among the storage keys of a `clearDatabase` command. */
function clearedKeys({
  database,
  keys,
}: {
  readonly database: number;
  readonly keys: readonly string[];
}): readonly string[] {
  const prefix = userDataPrefix(asSlot(database));
  return keys
    .filter((key) => key.startsWith(prefix))
    .map((key) => modelKey(database, key.slice(prefix.length)));
}
