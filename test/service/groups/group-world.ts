/** Groups of one node each, whose commands commit at once. The simulator has the real Raft. */
import { DatabaseMovingError } from '../../../api/index.ts';
import { latestClusterVersion, oldestClusterVersion } from '../../../api/model/index.ts';
import { silentLogger } from '../../../base/logger.ts';
import { Scheduler } from '../../../base/scheduler.ts';
import { groupDefaults, Groups } from '../../../service/index.ts';
import { decodeCommand, groupWire as wire } from '../../../storage/index.ts';
import { detachState } from '../../../storage/kv/seeded-state.ts';
import { immediateClock } from '../../support/immediate-clock.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { DrivenMachine } from '../../support/storage/driven-machine.ts';
import { openMachine } from '../../support/storage/kv-fixture.ts';

const overWire = (codec, message) => codec.decode(codec.encode(message).finish());

export const uuidOf = (name) =>
  `00000000-0000-4000-8000-${Buffer.from(name).toString('hex').padEnd(12, '0')}`;

export const asideMs = 3_600_000;

/** A node runs no job below the oldest version. Here it does, so that the old rules of apply leave their records. */
function asRisen(machine) {
  if (machine.clusterVersion >= oldestClusterVersion) return machine;
  return new Proxy(machine, {
    get: (_, name) => {
      if (name === 'clusterVersion') return Math.max(machine[name], oldestClusterVersion);
      return typeof machine[name] === 'function' ? machine[name].bind(machine) : machine[name];
    },
  });
}

class TestGroup {
  isDown = false;
  /** Why the group's backup lacks commits. */
  unshipped: string | undefined;
  isDiskTight = false;
  region = 'default';
  /** It responds to calls, but cannot make any. */
  isDeaf = false;
  freeBytes = 0;
  /** Of each database. */
  size = undefined;

  constructor(world, name, driven, clusterId = name) {
    Object.assign(this, { world, name, driven, clusterId });
    this.start();
  }

  get machine() {
    return this.driven.machine;
  }

  get directory() {
    return this.machine.catalog.directory;
  }

  apply(command) {
    this.driven.now = this.world.clock.wall();
    const result = this.driven.apply(command);
    this.groups.onApplied();
    return result;
  }

  start(joins?) {
    const { world, name, clusterId } = this;
    const machine = asRisen(this.machine);
    const { clock } = world;
    const onFatal = (error) => world.failures.push(error);
    const gateway = {
      state: {
        get clusterVersion() {
          return machine.clusterVersion;
        },
        appliedIndex: 0,
      },
      readBarrier: () => Promise.resolve(),
      whenApplied: async (_, { deadline }) => {
        await this.groups.context.pause(20);
        return clock.monotonic() < deadline;
      },
      write: (command) => {
        const result = this.apply(command);
        return result.kind === 'notOwner'
          ? Promise.reject(new DatabaseMovingError())
          : Promise.resolve(result);
      },
    };
    const proposeInternal = (_, bytes, settle) =>
      queueMicrotask(() =>
        settle({ kind: 'committed', result: { result: this.apply(decodeCommand(bytes)) } }),
      );
    this.groups = new Groups(
      {
        name,
        clusterId,
        joins,
        clock,
        machine,
        gateway,
        onFatal,
        onCeilingRaised: () => world.onCeilingRaised?.(this),
        limits: { ...groupDefaults, batchRecords: 8, keptMs: 1000, asideMs },
        logger: silentLogger,
        scheduler: new Scheduler({ clock, onFatal }),
        node: {
          leaderTerm: this.driven.term,
          leadership: () => ({}),
          fullDisks: [],
          proposeInternal,
        },
        usage: {
          usageOf: (database) => ({ ...machine.usage.countsOf(database), size: this.size }),
          refresh: () => Promise.resolve(),
        },
        backup: { awaitShipped: () => Promise.resolve(this.unshipped) },
        impairedVoters: () => 0,
        membership: () => ({
          voters: [name],
          members: new Map([
            [name, { name, peerAddress: name, grpcAddress: name, region: this.region }],
          ]),
        }),
        disk: () => ({
          totalBytes: this.freeBytes,
          freeBytes: this.freeBytes,
          isTight: this.isDiskTight,
        }),
      },
      async (address, given) => {
        const [callee, request] = [world[address], overWire(wire.GroupRequest, given)];
        await world.beforeCall?.(request);
        if (this.isDown || this.isDeaf || callee?.isDown !== false)
          return { wasSent: false, reason: 'down' };
        const response = overWire(wire.GroupResponse, await callee.groups.serve(request));
        world.afterCall?.(request, response);
        return [this, callee].some(({ isDown }) => isDown)
          ? { wasSent: true, reason: 'down' }
          : response;
      },
    );
    this.groups.onApplied();
  }

  async restart(joins?) {
    await this.world.finish(this.groups.stop());
    await this.driven.restart();
    this.start(joins);
  }

  /** Returns a function that puts the present state back, as a restore does. */
  async backUp() {
    await this.machine.checkpoint();
    const directory = this.driven.directory.crash();
    return async () => {
      await this.world.finish(this.groups.stop());
      await detachState(directory.engine, {
        indexAfter: (last) => last + 2 ** 32,
        stopsBackup: true,
      });
      Object.assign(this.driven, {
        directory,
        machine: await openMachine(directory, immediateClock),
      });
      this.clusterId += '-restored';
      this.start();
    };
  }

  /** Returns a function that starts a copy of the present state at `address`, in place of any group there. */
  async copy() {
    await this.machine.checkpoint();
    const {
      world,
      clusterId,
      driven: { term: last },
    } = this;
    const saved = this.driven.directory.crash();
    return async ({ address = this.name, isRestored = false } = {}) => {
      const directory = saved.crash();
      if (isRestored)
        await detachState(directory.engine, {
          indexAfter: (index) => index + 2 ** 32,
          stopsBackup: true,
        });
      if (world[address]) await world.finish(world[address].groups.stop());
      await world.pass(100);
      const driven = await DrivenMachine.open(directory);
      driven.term = last + 1;
      driven.now = world.clock.wall();
      driven.apply({ kind: 'addReads', reads: [] });
      const group = new TestGroup(
        world,
        address,
        driven,
        isRestored ? `${address}-restored` : clusterId,
      );
      world.all = [...world.all.filter(({ name }) => name !== address), group];
      return (world[address] = group);
    };
  }

  /** Returns the stored records of some key spaces. */
  async records(spaces) {
    const keys = await this.driven.storedKeys(spaces);
    return new Map(keys.map((key) => [key, this.machine.findStored(key)]));
  }

  administer(request) {
    return this.world.finish(this.groups.catalog.administer(request, this.world.deadline));
  }

  write(command) {
    return this.world.finish(this.groups.catalog.write(command, this.world.deadline));
  }

  overview(moved?) {
    return this.world.finish(this.groups.catalog.overview(this.world.deadline, moved));
  }
}

export class GroupWorld {
  clock = new ManualClock();
  failures: Error[] = [];
  all = [];

  /** Of the groups that start from now on. */
  version = latestClusterVersion;

  static async open(count = 2, version = latestClusterVersion) {
    const world = Object.assign(new GroupWorld(), { version });
    for (let number = 1; number <= count; number += 1) {
      const { name } = await world.start(`g${number}`);
      if (number > 1) await world.add(name);
    }
    return world;
  }

  get deadline() {
    return this.clock.monotonic() + 10_000;
  }

  async start(name) {
    const driven = await DrivenMachine.open(undefined, this.version);
    this[name] = new TestGroup(this, name, driven);
    this.all.push(this[name]);
    return this[name];
  }

  add(name, address = name) {
    return this.g1.administer({ add: { name, peerAddresses: [address] } });
  }

  /** Returns the database's number. */
  async create(name, group = '', region = '') {
    await this.g1.administer({ create: { id: uuidOf(name), name, group, region } });
    return this.g1.machine.catalog.findByName(name).number;
  }

  async move(database, group) {
    await this.g1.administer({ move: { database, group } });
    await this.whenSettled(database);
  }

  whenSettled(database) {
    return this.until(() => this.g1.directory.locationOf(database).target === undefined);
  }

  ownersOf(database) {
    return this.all.filter(({ directory }) => directory.serves(database)).map(({ name }) => name);
  }

  async until(isDone, ms = 120_000) {
    for (let passed = 0; !isDone(); passed += 50) {
      if (passed > ms) throw new Error(`never true: ${isDone}`);
      await this.clock.advance(50);
      const [failure] = this.failures;
      if (failure !== undefined) throw failure;
    }
  }

  async pass(ms) {
    const end = this.clock.monotonic() + ms;
    await this.until(() => this.clock.monotonic() >= end, Infinity);
  }

  async finish(promise) {
    let isDone = false;
    void Promise.allSettled([promise]).then(() => (isDone = true));
    await this.until(() => isDone);
    return await promise;
  }
}
