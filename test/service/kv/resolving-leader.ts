/** A real leader with indexes, whose disk and scans the test controls. */
import { serialize } from 'node:v8';
import { vi } from 'vitest';
import type { KeyPart, Mutation } from '../../../api/model/index.ts';
import { asMonotonicMs } from '../../../base/brand.ts';
import { encodeCommand, rangeCheckOf, recordVersionstamp } from '../../../storage/index.ts';
import type {
  AtomicCommand,
  ClientCommand,
  Command,
  CommandCheck,
  CommandResult,
} from '../../../storage/index.ts';
import { startKvNode, type KvNode } from '../../support/rpc/kv-node.ts';
import { creationOf, key } from './indexed-users.ts';

export function mutation(
  kind: 'set' | 'setVersionstampedKey' | 'increment' | 'max',
  parts: readonly KeyPart[],
  value: unknown,
): Mutation {
  return { kind, key: key(...parts), value: { bytes: serialize(value), encoding: 'v8' } };
}

export function commitOf(
  checks: readonly CommandCheck[],
  ...mutations: readonly Mutation[]
): AtomicCommand {
  return { kind: 'atomic', database: 0, checks, mutations };
}

export class ResolvingLeader {
  readonly node: KvNode;

  /** `users` has the indexes `email`, which is unique, and `room`. `scores` has `top`, on the whole value. */
  static async start(): Promise<ResolvingLeader> {
    const leader = new ResolvingLeader(await startKvNode());
    await leader.apply(creationOf('email'), creationOf('room', 'room', false), {
      kind: 'createIndex',
      database: 0,
      name: 'top',
      prefix: key('scores'),
      fields: ['.'],
      unique: false,
    });
    await leader.build();
    return leader;
  }

  constructor(node: KvNode) {
    this.node = node;
  }

  /** Bypasses the gateway, like the leader's own commands. */
  async apply(...commands: readonly Command[]): Promise<void> {
    const { raft, run } = this.node;
    for (const command of commands)
      await run(new Promise((resolve) => raft.propose(encodeCommand(command), resolve)));
  }

  async build(): Promise<void> {
    const { machine, raft, run } = this.node;
    while (machine.sweeps.unfinishedIndexCount > 0)
      await this.apply(
        ...((await run(machine.sweeps.findIndexing(raft.status().term)))?.commands ?? []),
      );
  }

  send(command: ClientCommand): Promise<CommandResult> {
    return this.node.gateway.write(command, { deadline: asMonotonicMs(1e9) });
  }

  async write(command: ClientCommand): Promise<CommandResult> {
    return await this.node.run(this.send(command));
  }

  /** Returns the check for what the range has now. */
  async list(from: readonly KeyPart[], to: readonly KeyPart[]): Promise<Required<CommandCheck>> {
    const range = { database: 0, start: key(...from), end: key(...to), reverse: false };
    const view = this.node.machine.openView();
    const scan = view.scan(range);
    const entries = await this.node.run(scan.next({ countMax: Infinity, bytesMax: Infinity }));
    await scan.close();
    view.close();
    return rangeCheckOf(
      range,
      entries.map((each) => ({
        key: Buffer.from(each.key, 'latin1'),
        versionstamp: Buffer.from(recordVersionstamp(each.record), 'hex'),
      })),
    );
  }

  /** Runs `during` after the commit's view was opened, and before the view is read. */
  async writeAround(
    command: AtomicCommand,
    during: () => Promise<unknown>,
  ): Promise<CommandResult> {
    const { gateway, machine, run } = this.node;
    let resume: (() => void) | undefined;
    const paused = new Promise<void>((resolve) => {
      resume = resolve;
    });
    vi.spyOn(gateway.state, 'view').mockImplementationOnce(() => {
      const view = machine.openView();
      const open = view.scan.bind(view);
      view.scan = (range) => {
        const scan = open(range);
        return { next: (limit) => paused.then(() => scan.next(limit)), close: () => scan.close() };
      };
      return view;
    });
    const result = this.send(command);
    await this.idle();
    await during();
    resume?.();
    return await run(result);
  }

  async idle(): Promise<void> {
    for (let turn = 0; turn < 4; turn += 1) await this.node.clock.run();
  }

  /** From now on, only `sync` makes the log durable. */
  stall(): void {
    this.node.log.settleAtOnce = false;
  }

  /** Completes the log's present writes: one round of commits. */
  async sync(): Promise<void> {
    await this.idle();
    const { log } = this.node;
    for (let left = log.unsettledCount; left > 0; left -= 1) log.settleNext();
    await this.idle();
  }

  async resume<T>(result: Promise<T>): Promise<T> {
    await this.idle();
    this.node.log.settleAtOnce = true;
    await this.sync();
    return await this.node.run(result);
  }
}
