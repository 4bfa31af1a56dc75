/** A lease holder whose users have an index by email, which is unique, and one by tag. */
import { serialize } from 'node:v8';
import { encodeKey, type KeyPart, type Mutation } from '../../../api/model/index.ts';
import type { Command, EngineDirectory } from '../../../storage/index.ts';
import { immediateClock } from '../../support/immediate-clock.ts';
import { term } from '../../support/storage/driven-machine.ts';
import { openMachine } from '../../support/storage/kv-fixture.ts';
import { MemoryDirectory } from '../../support/storage/memory-directory.ts';
import { LeaseHolder } from './lease-holder.ts';

export const key = (...parts: readonly KeyPart[]): Uint8Array => Buffer.from(encodeKey(parts));

export function setUser(id: number, user: object, ttlMs?: number): Mutation {
  return {
    kind: 'set',
    key: key('users', id),
    value: { bytes: serialize(user), encoding: 'v8' },
    ...(ttlMs !== undefined && { expiry: { kind: 'in', ms: ttlMs } }),
  };
}

export function deleteUsers(from: number, to: number): Mutation {
  return { kind: 'deleteRange', key: key('users', from), end: key('users', to) };
}

export function creationOf(name: string, field = 'email', unique = true, database = 0): Command {
  return { kind: 'createIndex', database, name, prefix: key('users'), fields: [field], unique };
}

export function rangeOf(name: string): {
  database: number;
  start: Uint8Array;
  end: Uint8Array;
  reverse: boolean;
} {
  return { database: 0, start: key(name), end: Uint8Array.of(...key(name), 0xff), reverse: false };
}

export class IndexedUsers extends LeaseHolder {
  static override async open(
    directory: EngineDirectory = new MemoryDirectory(),
    options = {},
  ): Promise<IndexedUsers> {
    const users = new IndexedUsers(await openMachine(directory, immediateClock, options));
    if (users.machine.lastApplied > 0) return users;
    for (const version of [2, 3]) users.apply({ kind: 'raiseClusterVersion', term, version });
    users.apply(creationOf('email'), creationOf('tag', 'tags[]', false));
    await users.build();
    return users;
  }

  apply(...commands: readonly Command[]): void {
    for (const command of commands) this.applyUpTo(this.append(command));
  }

  /** Returns what the leader would propose for a build now. */
  async findStep(): Promise<readonly Command[]> {
    return (await this.machine.sweeps.findIndexing(term))?.commands ?? [];
  }

  async build(): Promise<void> {
    while (this.machine.sweeps.unfinishedIndexCount > 0) this.apply(...(await this.findStep()));
  }

  /** Gives each of `count` users its id as its email. */
  fill(count: number, ttlMs?: number): void {
    this.commit(...Array.from({ length: count }, (_, id) => setUser(id, { email: id }, ttlMs)));
  }

  /** Advances log time. */
  pass(ms: number): void {
    this.now += ms;
    this.commit();
  }
}
