/** A state machine that a test drives command by command, with a log time that the test advances. */
import { asTerm, asWallMs } from '../../../base/brand.ts';
import type { EngineDirectory } from '../../../storage/engine/engine-directory.ts';
import type { Command, CommandResult } from '../../../storage/kv/model/command.ts';
import type { Mutation } from '../../../api/model/index.ts';
import type { KvStateMachine } from '../../../storage/kv/state-machine.ts';
import { immediateClock } from '../immediate-clock.ts';
import { atomic, entryOf, openMachine } from './kv-fixture.ts';
import { MemoryDirectory } from './memory-directory.ts';

export const term = asTerm(1);

export class DrivenMachine {
  now = 1_000_000;
  term = term;
  machine: KvStateMachine;
  directory: EngineDirectory;

  constructor(machine: KvStateMachine, directory: EngineDirectory) {
    this.machine = machine;
    this.directory = directory;
  }

  /** Opens `directory`. An empty one rises to `version`. */
  static async open(
    directory: EngineDirectory = new MemoryDirectory(),
    version = 6,
  ): Promise<DrivenMachine> {
    const driven = new DrivenMachine(await openMachine(directory, immediateClock), directory);
    if (driven.machine.lastApplied === 0)
      driven.apply({ kind: 'raiseClusterVersion', term, version });
    return driven;
  }

  /** Opens `directory` at cluster version 2, for the rules that only old logs reach. */
  static async openOld(directory?: EngineDirectory): Promise<DrivenMachine> {
    return await DrivenMachine.open(directory, 2);
  }

  apply(command: Command): CommandResult | undefined {
    const entry = {
      ...entryOf(this.machine.lastApplied + 1, command),
      term: this.term,
      stampedAt: asWallMs(this.now),
    };
    return this.machine.apply([entry])[0]?.result;
  }

  commit(...mutations: readonly Mutation[]): CommandResult | undefined {
    return this.apply(atomic({ mutations }));
  }

  /** Uploads the chunks and returns the blob's id. */
  upload(chunks: readonly Uint8Array[], database = 0): number {
    this.apply({ kind: 'beginBlob', database });
    const blob: number = this.machine.lastApplied;
    for (const [chunk, data] of chunks.entries())
      this.apply({ kind: 'writeBlob', database, blob, chunk, data });
    return blob;
  }

  /** Returns the commands that a leader would propose now. */
  async findCleanup(): Promise<Command[]> {
    const wall = asWallMs(this.now);
    const found = [
      await this.machine.sweeps.findExpiry(wall, this.term),
      await this.machine.sweeps.findReclaim(this.term),
      await this.machine.sweeps.findBlobRemoval(wall, this.term),
      await this.machine.sweeps.findClearing(this.term),
      await this.machine.sweeps.findIndexing(this.term),
    ];
    return found.flatMap((work) => work?.commands ?? []);
  }

  /** Applies cleanup commands until there are none. */
  async cleanUp(): Promise<void> {
    for (let found = await this.findCleanup(); found.length > 0; found = await this.findCleanup()) {
      for (const command of found) this.apply(command);
    }
  }

  async restart(): Promise<void> {
    await this.machine.close();
    if (!(this.directory instanceof MemoryDirectory))
      throw new Error('only a memory directory reopens');
    this.directory = this.directory.reopen();
    this.machine = await openMachine(this.directory, immediateClock);
  }

  /** Returns the engine's keys in the given key spaces, after a checkpoint. */
  async storedKeys(spaces: string): Promise<string[]> {
    await this.machine.checkpoint();
    const snapshot = this.directory.engine.snapshot();
    const iterator = snapshot.iterate({ start: '', end: '\x7f', reverse: false });
    const keys: string[] = [];
    for (
      let pairs = await iterator.next(1000);
      pairs.length > 0;
      pairs = await iterator.next(1000)
    ) {
      keys.push(...pairs.map(([key]) => key));
    }
    await iterator.close();
    snapshot.close();
    return keys.filter((key) => spaces.includes(key.charAt(0)));
  }
}
