/** Single queue commands; queues-model.slow.test.ts covers the rest. */
import { beforeEach, expect, test } from 'vitest';
import { asLogIndex, asTerm, asWallMs } from '../../../../base/brand.ts';
import { MemoryEngine } from '../../../../storage/engine/memory-engine.ts';
import type { MemoryEngineContents } from '../../../../storage/engine/memory-engine.ts';
import { encodeCommand } from '../../../../storage/kv/command-codec.ts';
import type { Command, CommandResult } from '../../../../storage/kv/model/command.ts';
import { encodeKey, type Enqueue } from '../../../../api/model/index.ts';
import { encodeDelivery, isMessageKey } from '../../../../storage/kv/queue/queue-keys.ts';
import type { QueueChange } from '../../../../storage/kv/queue/queue-changes.ts';
import type { KvStateMachine } from '../../../../storage/kv/state-machine.ts';
import { immediateClock } from '../../../support/immediate-clock.ts';
import { atomic, openMachine, setOf, u64 } from '../../../support/storage/kv-fixture.ts';

const payload = Buffer.from('ff0f2201', 'hex');
const enqueue: Enqueue = {
  payload,
  deadlineMs: 0,
  delayMs: 0,
  keysIfUndelivered: [],
  backoffMs: [],
};

let contents: MemoryEngineContents;
let machine: KvStateMachine;
let changes: QueueChange[];
let now: number;

beforeEach(async () => {
  contents = { current: new Map() };
  machine = await openMachine(new MemoryEngine(contents), immediateClock);
  changes = [];
  now = 1000;
  machine.queueChanges.listen({
    onChanged: (some) => changes.push(...some),
    onReplaced: () => undefined,
  });
});

function apply(command: Command): CommandResult | undefined {
  const index = asLogIndex(machine.lastApplied + 1);
  const entry = { index, term: asTerm(1), kind: 'normal', crc: 0 } as const;
  return machine.apply([{ ...entry, stampedAt: asWallMs(now), command: encodeCommand(command) }])[0]
    ?.result;
}

async function stored(space: string): Promise<readonly string[]> {
  await machine.checkpoint();
  return [...contents.current.keys()].filter((key) => key.startsWith(space));
}

/** The encoded delivery of the latest message. */
function last(): Uint8Array {
  const { key = '', attempts = 0 } = changes.findLast((one) => one.attempts !== undefined) ?? {};
  return encodeDelivery({ key, attempts });
}

test('the listener is notified of enqueued, retried and deleted messages', () => {
  apply({ ...atomic({}), enqueues: [{ ...enqueue, backoffMs: [50] }] });
  apply(atomic({ mutations: [setOf(['a'], u64(1n))] }));
  apply({ kind: 'settleMessages', database: 0, acknowledge: [], reject: [last()] });
  apply({ kind: 'settleMessages', database: 0, acknowledge: [last()], reject: [] });
  expect(changes.map(({ attempts }) => attempts)).toEqual([0, undefined, 1, undefined]);
  expect(changes.every(({ key }) => isMessageKey(key))).toBe(true);
});

test('an undelivered payload replaces an expiring entry and does not expire', () => {
  const key = encodeKey(['lost']);
  const expiry = { kind: 'in', ms: 100 } as const;
  apply(atomic({ mutations: [{ kind: 'set', key, value: u64(1n), expiry }] }));
  apply({ ...atomic({}), enqueues: [{ ...enqueue, keysIfUndelivered: [key] }] });
  apply({ kind: 'settleMessages', database: 0, acknowledge: [], reject: [last()] });
  expect(machine.expiringCount).toBe(0);
  expect(machine.get(0, key)?.value).toEqual({ bytes: payload, encoding: 'v8' });
});

test.each([
  [6, 10_000],
  [7, 10_500],
])('of 10500 dead letters, cluster version %i keeps %i', async (version, kept) => {
  apply({ kind: 'raiseClusterVersion', term: asTerm(1), version });
  for (let round = 0; round < 21; round += 1) {
    apply({ ...atomic({}), enqueues: Array.from({ length: 500 }, () => enqueue) });
    const came = changes.splice(0).map(({ key }) => encodeDelivery({ key, attempts: 0 }));
    apply({ kind: 'settleMessages', database: 0, acknowledge: [], reject: came });
    changes.length = 0;
  }
  // One timer per dead letter, plus the summary.
  expect(await stored('q')).toHaveLength(kept + 1);
  expect(await stored('t')).toHaveLength(kept);
});

test('dropping a database deletes its messages, dead letters and deduplication keys', async () => {
  const id = '01234567-89ab-4cde-8f01-23456789abcd';
  apply({ kind: 'createDatabase', id, name: 'other' });
  const deduplication = { key: Buffer.from('k'), windowMs: 60_000 };
  const enqueues = [enqueue, { ...enqueue, topic: 'a', deduplication }, { ...enqueue, topic: 'b' }];
  apply({ ...atomic({ database: 1 }), enqueues });
  apply({ kind: 'settleMessages', database: 1, acknowledge: [], reject: [last()] });
  expect(await stored('q')).not.toHaveLength(0);
  expect(await stored('t')).toHaveLength(2);
  apply({ kind: 'dropDatabase', id });
  expect(
    apply({ kind: 'settleMessages', database: 1, acknowledge: [last()], reject: [] }),
  ).toMatchObject({ failedAcknowledge: [0] });
  for (;;) {
    const step = (await machine.sweeps.findClearing(asTerm(1)))?.commands[0];
    if (step === undefined) break;
    apply(step);
  }
  expect([...(await stored('q')), ...(await stored('t'))]).toEqual([]);
});

test('a write without queue operations notifies no listener and writes no queue key', async () => {
  apply(atomic({ mutations: [setOf(['a'], u64(1n))] }));
  expect(changes).toEqual([]);
  expect(await stored('q')).toEqual([]);
});
