/** One leading node for tests of continuous backup: a real state machine, with its log and its store in arrays. */
import { asClusterId, asLogIndex, asNodeId, asTerm } from '../../../base/brand.ts';
import { pause } from '../../../base/clock.ts';
import { silentLogger } from '../../../base/logger.ts';
import type { Entry } from '../../../raft/index.ts';
import { ContinuousBackup, type BackupLimits } from '../../../service/index.ts';
import type {
  BackupRepository,
  LogSegment,
  StoredObject,
} from '../../../storage/backup/continuous/index.ts';
import { BackupError } from '../../../storage/backup/index.ts';
import {
  encodeCommand,
  entryChecksum,
  MemoryEngine,
  type Command,
  type KvStateMachine,
} from '../../../storage/index.ts';
import type { DiskStatus } from '../../../base/node-state.ts';
import type { BackupPoint, BackupSetting } from '../../../api/model/index.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { atomic, bytesValue, openMachine, setOf } from '../../support/storage/kv-fixture.ts';

export const hourMs = 3_600_000;
const setting = { target: '/backups', everyMs: hourMs, keepMs: 24 * hourMs, recipients: [] };

const live = <T>(get: () => T) => ({ get, enumerable: true });

export class BackupNode {
  readonly clock: ManualClock;
  readonly machine: KvStateMachine;
  readonly entries: Entry[] = [];
  /** From the second history on, `kind` ends with its number. */
  objects: (StoredObject & { readonly kind: string; readonly hash?: string | undefined })[] = [];
  newestHistory = 1;
  watermark: BackupPoint | undefined;
  /** Undefined for a leader that cannot tell whether it still leads. */
  ageMs: number | undefined = 0;
  readonly segments: LogSegment[] = [];
  readonly damaged = new Set<string>();
  readonly incomplete = new Set<string>();
  bytesPerMs = Infinity;
  medium: 'directory' | 's3' = 's3';
  /** `hanging` ignores the abort signal, as a network file system does. */
  store: 'up' | 'down' | 'hanging' = 'up';
  /** The kind of call that fails, or with `slowFull` never ends, while the store is up. */
  fault: 'full' | 'slowFull' | 'remove' | 'probe' | undefined;
  /** The kinds of object for which the store has no space. */
  noSpaceFor: readonly string[] = [];
  /** The kinds of the writes that were refused for space. */
  readonly refused: string[] = [];
  /** The store refuses to delete these names. */
  readonly locked = new Set<string>();
  callCount = 0;
  readonly hung: (() => void)[] = [];
  firstIndex = 1;
  /** The first entry that a peer has; undefined while no peer responds. */
  peerFirstIndex: number | undefined = Infinity;
  logBytes = 0;
  isSalvaged = false;
  leads = true;
  /** Only then does the node check its own access to the target. */
  isRealStore = false;
  probeCount = 0;
  takesSettings = false;
  hasEncrypted = false;
  /** The target has the note of a stop. */
  isStopNoted = false;
  disk: DiskStatus = { freeBytes: undefined, isLow: false };
  backup: ContinuousBackup;
  readonly #limits: Partial<BackupLimits>;
  #term = 1;

  /** Resolves once the first full backup is taken. */
  static async start(
    own: Partial<BackupSetting> = {},
    limits: Partial<BackupLimits> = {},
    version = 3,
  ): Promise<BackupNode> {
    const clock = new ManualClock();
    const node = new BackupNode(clock, await openMachine(new MemoryEngine(), clock), limits);
    node.#commit(
      'internal',
      encodeCommand({ kind: 'raiseClusterVersion', term: asTerm(1), version }),
    );
    node.set(own);
    await clock.run();
    return node;
  }

  private constructor(clock: ManualClock, machine: KvStateMachine, limits: Partial<BackupLimits>) {
    this.clock = clock;
    this.machine = machine;
    this.#limits = limits;
    this.backup = this.#open('a');
  }

  /** Undefined turns it off. */
  set(own: Partial<BackupSetting> | undefined): void {
    const command = { kind: 'setBackup', setting: own && { ...setting, ...own } } as const;
    this.#commit('normal', encodeCommand(command));
  }

  /** Returns the index of the last write. */
  write(count = 1, bytes = 1): number {
    const value = { ...bytesValue(1), bytes: new Uint8Array(bytes) };
    const command = encodeCommand(atomic({ mutations: [setOf(['key'], value)] }));
    for (let written = 0; written < count; written += 1) this.#commit('normal', command);
    return this.entries.length;
  }

  async writeFor(seconds: number): Promise<void> {
    for (let second = 0; second < seconds; second += 1) {
      this.write();
      await this.clock.advance(1000);
    }
  }

  commit(command: Command): void {
    this.#commit('normal', encodeCommand(command));
  }

  reportReads(): void {
    this.commit({ kind: 'addReads', reads: [{ database: 0, count: 1 }] });
  }

  /** A new process leads a new term, with the same state. */
  failOver(clusterDigit = 'a'): void {
    this.backup.close();
    this.#term += 1;
    this.backup = this.#open(clusterDigit);
    this.#commit('leaderStart', new Uint8Array());
  }

  names(kind: string): string[] {
    return this.objects.filter((object) => object.kind === kind).map(({ name }) => name);
  }

  #commit(kind: Entry['kind'], command: Uint8Array): void {
    const index = asLogIndex(this.entries.length + 1);
    const term = asTerm(this.#term);
    const fields = { index, term, kind, stampedAt: this.clock.wall(), command };
    const entry = { ...fields, crc: entryChecksum(fields) };
    this.entries.push(entry);
    this.machine.apply([entry]);
    this.backup.update();
  }

  #open(clusterDigit: string): ContinuousBackup {
    const zero = asLogIndex(0);
    const log = {
      firstIndex: zero,
      lastIndex: zero,
      sizeBytes: 0,
      termAt: (index: number) => this.entries[index - 1]?.term,
      entries: ({ start, end, bytesMax }: { start: number; end: number; bytesMax: number }) => {
        let bytes = 0;
        return this.entries
          .slice(start - 1, end - 1)
          .filter(({ command }, at) => (bytes += command.length) <= bytesMax || at === 0);
      },
    };
    return new ContinuousBackup({
      clusterId: asClusterId(clusterDigit.repeat(32)),
      nodeId: asNodeId('1'.repeat(16)),
      limits: this.#limits,
      log: Object.defineProperties(log, {
        firstIndex: live(() => this.firstIndex),
        lastIndex: live(() => this.entries.length),
        sizeBytes: live(() => this.logBytes),
      }),
      stateMachine: this.machine,
      readPeerLog: (index) =>
        Promise.resolve(
          this.peerFirstIndex &&
            (index < this.peerFirstIndex ? [] : this.entries.slice(index - 1, index + 2)),
        ),
      node: () => ({
        leaderTerm: this.leads ? asTerm(this.#term) : undefined,
        proposeInternal: (_, command, settle) =>
          this.clock.soon(() => {
            this.#commit('internal', command);
            settle({ kind: 'committed', result: {} });
          }),
      }),
      gateway: {
        ageMs: () => this.ageMs,
        readBarrier: async () => await Promise.resolve({ kind: 'lease', confirm: () => true }),
        write: async (command) => {
          if (!this.takesSettings) throw new Error('the setting was proposed');
          this.commit(command);
          return await Promise.resolve({ kind: 'backupSet' });
        },
      },
      isSalvaged: this.isSalvaged,
      disk: () => this.disk,
      dataDirectory: '/data',
      openRepository: async ({ history }) => await Promise.resolve(this.#repository(history)),
      clock: this.clock,
      logger: silentLogger,
      onFatal: (error) => {
        throw error;
      },
    });
  }

  #repository(history: number | undefined): BackupRepository {
    const folder = (kind: string) => `${kind}${history ?? ''}`;
    const reach = async (): Promise<void> => {
      this.callCount += 1;
      if (this.store === 'hanging') await new Promise<void>((resolve) => this.hung.push(resolve));
      if (this.store === 'down') throw new Error(`request ${this.callCount} was\nrefused`);
    };
    const admit = async (kind: string): Promise<void> => {
      await reach();
      if (!this.noSpaceFor.includes(kind)) return;
      this.refused.push(kind);
      throw new BackupError('DISK_FULL', 'over quota');
    };
    const put = async (kind: string, first: number, last: StoredObject['last'], hash?: string) => {
      const saved = kind === 'full' && { savedAtMs: this.clock.wall() };
      await admit(kind);
      const name = `${first}-${last.index}`;
      this.objects.push({ kind: folder(kind), name, first, last, hash, ...saved });
    };
    return {
      medium: this.medium,
      newestHistory: async () => await reach().then(() => this.newestHistory),
      putHistory: async () => {
        await reach();
        this.newestHistory = history ?? 1;
      },
      check: async ({ name }) =>
        await reach().then(() => (this.incomplete.has(name) ? 'incomplete' : 'complete')),
      isDamaged: async (name) => await reach().then(() => this.damaged.has(name)),
      list: async ({ kind, from, countMax }) => {
        await reach();
        const found = this.objects.filter(
          (each) => each.kind === folder(kind) && each.first >= from,
        );
        return found
          .toSorted((a, b) => a.first - b.first)
          .slice(0, countMax)
          .map((each) => ({ ...each, name: `${each.kind} ${each.name}` }));
      },
      putSegment: async (segment, signal) => {
        const { entries, hash } = segment;
        for (const { command } of this.bytesPerMs < Infinity ? entries : []) {
          await pause(this.clock, command.length / this.bytesPerMs);
          signal.throwIfAborted();
        }
        this.segments.push(segment);
        const { index = asLogIndex(0), stampedAt: timeMs = 0 } = entries.at(-1) ?? {};
        await put('log', entries[0]?.index ?? 0, { index, timeMs }, hash);
      },
      putFull: async () => {
        const { lastApplied: index, now: timeMs } = this.machine;
        if (this.fault === 'full') throw new Error('no space left');
        if (this.fault === 'slowFull') await new Promise(() => undefined);
        await put('full', index, { index, timeMs });
      },
      putGap: async ({ after, until }) => await put('gap', after.index + 1, until),
      putWatermark: async (point) => {
        await reach();
        this.watermark = point;
        this.isStopNoted = false;
      },
      noteStop: async () => {
        await reach();
        this.isStopNoted = true;
      },
      inspect: async () =>
        await Promise.resolve({ warnings: [], keptMs: 0, isEncrypted: this.hasEncrypted }),
      remove: async (name) => {
        await reach();
        if (this.fault === 'remove' || this.locked.has(name)) throw new Error('access denied');
        this.objects = this.objects.filter((each) => `${each.kind} ${each.name}` !== name);
      },
      probe: async ({ name }) => {
        this.probeCount += 1;
        if (this.fault === 'probe') throw new Error('access denied');
        return await admit('probe').then(() => [name]);
      },
      ...(this.isRealStore && { sharesDiskWith: async () => await Promise.resolve(false) }),
      close: () => undefined,
    };
  }
}
