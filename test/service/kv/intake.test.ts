/** A write that waits on the leader, in each stage of the intake, whether it is local or forwarded. */
import { beforeEach, describe, expect, test, vi } from 'vitest';
import { encodeCommand } from '../../../storage/index.ts';
import { raiseVersion, startKvNode } from '../../support/rpc/kv-node.ts';
import { key } from './indexed-users.ts';
import { commitOf, mutation, ResolvingLeader } from './resolving-leader.ts';

let leader;
beforeEach(async () => {
  leader = new ResolvingLeader(await startKvNode());
  await raiseVersion(leader.node, 6);
});

const set = mutation('set', ['a'], 1);
const named = (number) => Buffer.alloc(16, number);

/** Each returns a command that will wait in that stage. */
const stages = {
  'at the gate': async () => {
    leader.node.gateway.throttle.allow('values', 0);
    return commitOf([], set);
  },
  'for a predecessor': async () => ({
    ...commitOf([], set),
    idempotency: { key: named(2), deadlineMs: 0, caller: '*' },
    after: [{ idempotencyKey: named(1) }],
  }),
  'for a transaction with priority': async () => {
    const { gateway, run } = leader.node;
    const losing = commitOf([{ key: key('a'), versionstamp: new Uint8Array(10) }], set);
    const priority = { id: 1, ageMs: 0, keepMs: 1000, unprotected: [] };
    await run(gateway.write(losing, { deadline: 1e9, priority }));
    return commitOf([{ key: key('a'), versionstamp: undefined }], set);
  },
  'for its range check': async () => commitOf([await leader.list(['a'], ['b'])], set),
};

/** Each resolves to the code of the refusal, if any. */
const routes = {
  local: async (command) => (await leader.send(command).catch((error) => error)).code,
  forwarded: async (command) => {
    const { gateway, raft } = leader.node;
    const bytes = encodeCommand(command);
    const rivalry = { waitMs: 1500 };
    return (await gateway.proposeForwarded(raft.status().term, bytes, undefined, rivalry)).code;
  },
};

const logEnd = () => leader.node.raft.status().lastIndex;

describe.each(Object.keys(routes))('a %s write that waits', (route) => {
  test.each(Object.keys(stages))('%s is refused if the disk fills meanwhile', async (stage) => {
    const { gateway, raft, clock, run } = leader.node;
    const command = await stages[stage]();
    const before = logEnd();
    const code = routes[route](command);
    vi.spyOn(raft, 'fullDisks', 'get').mockReturnValue(['n1']);
    gateway.throttle.allow('values', Infinity);
    await clock.advance(1000);
    expect([await run(code), logEnd()]).toEqual(['DISK_FULL', before]);
  });

  test.each(Object.keys(stages))('%s is not applied if the node stops', async (stage) => {
    const { gateway, run } = leader.node;
    const command = await stages[stage]();
    const before = logEnd();
    const code = routes[route](command);
    gateway.stop();
    await leader.idle();
    const refusal = route === 'local' ? 'STOPPING' : 'NOT_LEADER';
    expect([await run(code), logEnd()]).toEqual([refusal, before]);
  });
});

test.each(Object.keys(stages))(
  'a forwarded write that waits %s never enters the log after the end that its peer was given',
  async (stage) => {
    const { gateway, clock, run } = leader.node;
    const code = routes.forwarded(await stages[stage]());
    const { index } = await run(gateway.logEnd());
    gateway.throttle.allow('values', Infinity);
    await clock.advance(1500);
    await run(code);
    expect(logEnd()).toBe(index);
  },
);

test('a write that waits for a transfer of leadership passes the gate once', async () => {
  const { gateway, raft, clock, run } = leader.node;
  const isTransferring = vi.spyOn(raft, 'isTransferring', 'get').mockReturnValue(true);
  const proposeIn = vi.spyOn(raft, 'proposeIn');
  proposeIn.mockImplementation((_term, _bytes, settle) =>
    settle({ kind: 'refused', reason: 'transferring' }),
  );
  const enter = vi.spyOn(gateway.throttle, 'enter');
  const code = routes.local(commitOf([], set));
  await clock.advance(500);
  isTransferring.mockRestore();
  proposeIn.mockRestore();
  await clock.advance(100);
  expect([await run(code), enter.mock.calls.length]).toEqual([undefined, 1]);
});

test('the end of the log is not reported while a stage holds a write', async () => {
  const { gateway } = leader.node;
  void routes.forwarded(await stages['at the gate']());
  vi.spyOn(gateway.throttle, 'flush').mockReturnValue();
  await expect(gateway.logEnd()).rejects.toThrow('a proposal still waits after a flush');
});
