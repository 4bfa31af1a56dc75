/** Everyone who uses the cluster in a run. A run with regions has only those whose writes can touch a strong read. */
import { BookingUsers } from '../bookings/booking-users.ts';
import { Contest } from '../bookings/contest.ts';
import { UntouchedWriter } from '../bookings/untouched-writer.ts';
import type { World } from '../groups/world.ts';
import { Savers } from '../saves/savers.ts';
import type { Cluster } from '../cluster.ts';
import type { Selectivity } from '../indexes/index-script.ts';
import { IndexUsers } from '../indexes/index-users.ts';
import type { ClientOracle } from '../oracle/client-oracle.ts';
import type { HistoryRecorder } from '../oracle/history-recorder.ts';
import type { Plan } from '../plan.ts';
import { isWorkloadEnabled, streamOf } from '../seeded-random.ts';
import type { Findings } from '../world/findings.ts';
import type { Host } from '../world/host.ts';
import { BackupOperator } from './backup-operator.ts';
import { ChangeChaser } from './change-chaser.ts';
import { drawChangeReaders } from './change-reader.ts';
import type { ChangeReader } from './change-reader.ts';
import { Client } from './client.ts';
import type { User } from './client.ts';
import { CounterWriter } from './counters/counter-writer.ts';
import { DatabaseOwner } from './database-owner.ts';
import { ExpiryScript, expiryClients } from './expiry-script.ts';
import { drawListWatchers, type ListWatcher } from './list-watcher.ts';
import { KeyAdmin } from './key-admin.ts';
import { MixedScript } from './mixed-script.ts';
import type { OperationResult } from './operation.ts';
import { QueueUsers } from './queue-users.ts';
import { drawRangeUsers } from './range-users.ts';
import type { RangeUsers } from './range-users.ts';
import { CopyUser } from '../copies/copy-user.ts';
import { Importer } from '../imports/importer.ts';
import { JobRunner } from '../schedules/job-runner.ts';
import { ScheduleUser } from '../schedules/schedule-user.ts';
import { QuotaUser, usesQuotas } from '../usage/quota-user.ts';
import { SessionWriter } from './session-writer.ts';
import { SlowReader } from './slow-reader.ts';
import { TokenAdmin } from './token-admin.ts';
import { drawWatchers } from './watcher.ts';
import type { Watcher } from './watcher.ts';

const requestTimeoutMs = 1500;
/** A node keeps trying a KV Connect write for this long. After recovery it must know the outcome much sooner. */
const longDeadlineMs = 240_000;
/** Above the numbers of all other clients. */
const hostClientBase = 200;

type UsersDeps = {
  readonly cluster: Cluster;
  readonly oracle: ClientOracle;
  readonly history: HistoryRecorder;
  readonly findings: Findings;
};

export class Users {
  readonly script: MixedScript;
  /** Recovery calls each node through it. */
  readonly prober: Client;
  readonly clients: readonly User[];
  readonly watchers: readonly (Watcher | ListWatcher)[];
  readonly changeReaders: readonly ChangeReader[];
  readonly owner: DatabaseOwner;
  readonly tokenAdmin: TokenAdmin;
  readonly queueUsers: QueueUsers;
  readonly schedules: ScheduleUser;
  readonly backups: BackupOperator | undefined;
  readonly slowReader: SlowReader | undefined;
  readonly #chaser: ChangeChaser | undefined;
  readonly #indexUsers: IndexUsers | undefined;
  readonly #seed: number;
  readonly #plan: Plan;
  readonly #hasBookings: boolean;
  readonly #deps: UsersDeps;
  readonly #writers: ReadonlyMap<number | undefined, SessionWriter>;
  readonly #ranges: RangeUsers;
  readonly #transactions = { 'transactions committed': 0, 'transactions validated': 0 };

  constructor(
    seed: number,
    plan: Plan & {
      readonly indexes: boolean;
      readonly selectiveIndexes: Selectivity;
      readonly signingKeys: boolean;
      readonly ordering: boolean;
      readonly bookings: boolean;
      readonly savers: boolean;
      readonly importRecords: boolean;
      readonly cronJob: boolean;
      readonly copies: boolean;
      readonly liveLists: boolean;
    },
    deps: UsersDeps,
  ) {
    this.#seed = seed;
    this.#plan = plan;
    this.#hasBookings = plan.bookings;
    this.#deps = deps;
    const { cluster, oracle, findings } = deps;
    const { model, catalog } = oracle;
    const shared = { ...deps, model, catalog };
    const isFull = plan.regions === undefined;
    this.script = new MixedScript(streamOf(seed, 'workload'), plan);
    this.#writers = this.#drawWriters();
    this.#ranges = drawRangeUsers({ ...plan, seed }, shared);
    this.#chaser = isFull ? undefined : new ChangeChaser(seed, deps);
    this.#indexUsers = plan.indexes ? new IndexUsers(seed, plan, deps) : undefined;
    this.prober = this.#client(0);
    this.clients = [
      ...Array.from({ length: plan.clientCount }, (_, position) =>
        this.#client(position + 1, this.#writers.get(plan.sessionOfClient[position])),
      ),
      ...this.#drawExpiryClients(),
      ...this.#ranges.clients,
      ...(isFull && isWorkloadEnabled(seed, 'counters') ? [new CounterWriter(seed, deps)] : []),
      ...(plan.signingKeys ? [new KeyAdmin(0, { seed, cluster, findings })] : []),
      ...(isFull && usesQuotas(seed) ? [new QuotaUser(seed, deps)] : []),
      ...(plan.bookings ? [this.#bookingUsers(), new UntouchedWriter(seed, deps)] : []),
      ...(plan.savers ? [new Savers(0, oracle.saves, this.#world)] : []),
      ...(plan.importRecords ? [new Importer(seed, deps)] : []),
      ...(plan.copies ? [new CopyUser(seed, deps)] : []),
      ...(plan.cronJob ? [new JobRunner(seed, deps)] : []),
      ...[this.#chaser, this.#indexUsers].filter((user) => user !== undefined),
    ];
    this.watchers = [
      ...(isFull ? drawWatchers(seed, this.script.watchable, shared) : []),
      ...this.#ranges.watchers,
      ...(this.#indexUsers?.watchers ?? []),
      ...(isFull && plan.liveLists ? drawListWatchers(seed, plan.indexes, deps) : []),
    ];
    this.changeReaders = isFull
      ? [...drawChangeReaders(seed, shared), ...this.#ranges.changeReaders]
      : [];
    this.owner = new DatabaseOwner(seed, { cluster, catalog, now: () => model.now });
    this.tokenAdmin = new TokenAdmin(seed, cluster);
    this.queueUsers = new QueueUsers(seed, {
      cluster,
      checker: oracle.queues,
      ordering: plan.ordering,
    });
    this.schedules = new ScheduleUser(seed, deps);
    this.slowReader = isFull ? new SlowReader(seed, shared) : undefined;
    this.backups = isFull ? new BackupOperator(seed, cluster, findings) : undefined;
  }

  start(): void {
    const { clients, watchers, changeReaders, owner, tokenAdmin, queueUsers, backups } = this;
    const others = [owner, tokenAdmin, queueUsers, this.slowReader, backups];
    for (const each of [...clients, ...watchers, ...changeReaders, ...others]) each?.start();
    this.schedules.start();
  }

  /** Starts no more writes, except those that clean up. */
  stop(): void {
    this.schedules.stop();
    for (const each of [...this.clients, this.owner, this.tokenAdmin, this.queueUsers]) each.stop();
  }

  /** Returns undefined in a run without bookings. */
  newContest(): Contest | undefined {
    return this.#hasBookings ? new Contest(this.#world) : undefined;
  }

  /** Call it when the model has applied an entry. */
  onApplied(): void {
    this.#chaser?.onApplied();
    this.#indexUsers?.onApplied();
  }

  /** Sends one write to `host`, as a client that waits for `timeoutMs`. Each host may have one in progress. */
  writeOnce(host: Host, timeoutMs: number, done: (response: OperationResult) => void): void {
    const number = hostClientBase + host.number;
    this.#client(number, undefined, timeoutMs).call(host, this.script.plainWrite(number), done);
  }

  /** Their part of a run's statistics. */
  get counts(): Record<
    | 'sessionRetries'
    | 'statesWatched'
    | 'viewsRead'
    | 'databases'
    | 'commitsStreamed'
    | 'blobsRead'
    | 'transactionsCommitted'
    | 'transactionsValidated'
    | 'segmentsShipped',
    number
  > {
    return {
      sessionRetries: [...this.#writers.values()].reduce(
        (sum, { retryCount }) => sum + retryCount,
        0,
      ),
      statesWatched: this.watchers.reduce((sum, { count }) => sum + count, 0),
      viewsRead: this.slowReader?.count ?? 0,
      databases: this.owner.count,
      commitsStreamed: this.changeReaders.reduce((sum, { count }) => sum + count, 0),
      blobsRead: this.#ranges.blobReader?.count ?? 0,
      transactionsCommitted: this.#transactions['transactions committed'],
      transactionsValidated: this.#transactions['transactions validated'],
      segmentsShipped: this.backups?.checker?.segmentCount ?? 0,
    };
  }

  #bookingUsers(): BookingUsers {
    return new BookingUsers(0, this.#deps.oracle.bookings, {
      ...this.#world,
      count: (name) => void (this.#transactions[name] += 1),
    });
  }

  /** What the users of the real client need. */
  get #world(): Pick<World, 'seed' | 'cluster' | 'findings' | 'spawn'> {
    const { cluster, findings } = this.#deps;
    return {
      seed: this.#seed,
      cluster,
      findings,
      spawn: (task) =>
        void task.catch((error: unknown) => findings.report('unexpected error', String(error))),
    };
  }

  /** Returns a writer for each session that clients use. */
  #drawWriters(): ReadonlyMap<number | undefined, SessionWriter> {
    const numbers = new Set(this.#plan.sessionOfClient.filter((number) => number !== undefined));
    return new Map(
      [...numbers].map((number) => {
        const random = streamOf(this.#seed, `session ${number}`);
        return [number, new SessionWriter(this.#plan.session, { ...this.#deps, random })];
      }),
    );
  }

  #client(number: number, writer?: SessionWriter, timeoutMs = requestTimeoutMs): Client {
    const { cluster, oracle, history } = this.#deps;
    const deadlineMs = number % 3 === 2 ? longDeadlineMs : timeoutMs;
    return new Client(
      { number, thinkMs: this.#plan.thinkMs, timeoutMs, deadlineMs },
      {
        cluster,
        oracle,
        script: this.script,
        writer,
        random: streamOf(this.#seed, `client ${number}`),
        onCompleted: (call, response) => history.add(call, response, cluster.scheduler.now),
      },
    );
  }

  /** Their operations stay out of the history, because the linearizability checker does not model expiry. */
  #drawExpiryClients(): readonly Client[] {
    if (!isWorkloadEnabled(this.#seed, 'expiring entries')) return [];
    const { clientCount, thinkMs } = this.#plan;
    const script = new ExpiryScript(streamOf(this.#seed, 'expiry'));
    return Array.from({ length: expiryClients }, (_, position) => {
      const number = clientCount + position + 1;
      const random = streamOf(this.#seed, `client ${number}`);
      return new Client(
        { number, thinkMs, timeoutMs: requestTimeoutMs, deadlineMs: requestTimeoutMs },
        { ...this.#deps, script, random, onCompleted: () => undefined },
      );
    });
  }
}
