/** A commit that reaches the leader before its predecessor. */
import { beforeEach, expect, test } from 'vitest';
import { raiseVersion, startKvNode } from '../../support/rpc/kv-node.ts';
import { commitOf, mutation, ResolvingLeader } from './resolving-leader.ts';

let leader;
let results;
beforeEach(async () => {
  leader = new ResolvingLeader(await startKvNode());
  await raiseVersion(leader.node, 6);
  results = [];
});

const keyOf = (number) => Buffer.alloc(16, number);

async function send(number, ...after) {
  const { gateway, clock } = leader.node;
  const command = {
    ...commitOf([], mutation('set', ['n'], number)),
    idempotency: { key: keyOf(number), deadlineMs: 0, caller: '*' },
    ...(after.length > 0 && { after: after.map((each) => ({ idempotencyKey: keyOf(each) })) }),
  };
  const note = ({ code, kind }) => results.push(`${number} ${code ?? kind}`);
  gateway.write(command, { deadline: clock.monotonic() + 10_000 }).then(note, note);
  await advance(0);
}

async function advance(ms) {
  await leader.node.clock.advance(ms);
  for (let round = 0; round < 4; round += 1) await leader.idle();
}

test('waits for all its predecessors, and so do its successors', async () => {
  await send(4, 3);
  await send(3, 1, 2);
  await send(2);
  await send(9);
  await send(1);
  expect(results).toEqual([2, 9, 1, 3, 4].map((number) => `${number} committed`));
});

test('does not wait for a predecessor that has been applied', async () => {
  await send(1);
  await advance(3000);
  await send(2, 1);
  expect(results).toEqual(['1 committed', '2 committed']);
});

test('is refused after a short wait, and its successors with it', async () => {
  await send(2, 1);
  await advance(150);
  await send(3, 2);
  expect(results).toEqual([]);
  await advance(50);
  expect(results).toEqual(['2 OUT_OF_ORDER', '3 OUT_OF_ORDER']);
});
