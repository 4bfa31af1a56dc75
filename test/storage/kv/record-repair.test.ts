import { expect, onTestFinished, test } from 'vitest';
import { asLogIndex, asTerm, asWallMs } from '../../../base/brand.ts';
import { silentLogger } from '../../../base/logger.ts';
import { MemoryEngine } from '../../../storage/engine/memory-engine.ts';
import { DamagedRecordError } from '../../../storage/errors.ts';
import { CheckedEngine } from '../../../storage/kv/checked-engine.ts';
import { encodeCheckpointMark } from '../../../storage/kv/memtable/checkpoint-mark.ts';
import { metaAppliedKey, textOfBytes } from '../../../storage/kv/model/keyspace.ts';
import { withEnvelope } from '../../../storage/kv/record-checksum.ts';
import { RecordRepair } from '../../../storage/kv/record-repair.ts';
import type { RecordCopy } from '../../../storage/kv/record-repair.ts';
import { emptyHash } from '../../../storage/kv/state-hash.ts';
import { ManualClock } from '../../support/manual-clock.ts';

const KEY = 'dkey';
const sealed = (value: string, key = KEY): string =>
  withEnvelope({ kind: 'put', key, value }).value;
const copyOf = (value: string, index = 10): RecordCopy => ({
  stored: sealed(value),
  index,
  isHealthy: true,
});
const large = (letter: string, index: number): RecordCopy => copyOf(letter.repeat(3000), index);
const flipped = (text: string, at: number): string =>
  text.slice(0, at) + String.fromCharCode(text.charCodeAt(at) ^ 1) + text.slice(at + 1);

/** A node at checkpoint 10 that stores `damaged` under KEY. */
async function makeNode(damaged: string, peers: (RecordCopy | Promise<never> | undefined)[]) {
  const stored = new MemoryEngine();
  const checkpoint = async (index: number): Promise<void> => {
    const mark = { index: asLogIndex(index), term: asTerm(1), now: asWallMs(1), hash: emptyHash };
    const value = sealed(textOfBytes(encodeCheckpointMark(mark)), metaAppliedKey);
    await stored.write([{ kind: 'put', key: metaAppliedKey, value }]);
  };
  await checkpoint(10);
  await stored.write([{ kind: 'put', key: KEY, value: damaged }]);
  const clock = new ManualClock();
  const fatal: unknown[] = [];
  const repairs = new RecordRepair({
    engine: () => stored,
    replace: async (...record) => await engine.replace(...record),
    fetch: () => peers.map(async (peer) => await peer),
    clock,
    logger: silentLogger,
    onFound: () => undefined,
    onRepaired: () => undefined,
    onFatal: (error) => fatal.push(error),
  });
  onTestFinished(() => repairs.close());
  const engine: CheckedEngine = new CheckedEngine(stored, metaAppliedKey, { repairs });
  const scan = async (snapshot = engine.snapshot()) =>
    await snapshot.iterate({ start: 'd', end: 'e', reverse: false }).next(9);
  const wait = async (): Promise<void> => {
    for (let second = 0; second < 10; second += 1) await clock.advance(1000);
  };
  return { engine, repairs, fatal, checkpoint, scan, wait };
}

test('a scan gets the same version, wherever the damage is, and waits for no silent peer', async () => {
  for (let at = 0; at < sealed('value 2').length; at += 1) {
    const peers = [new Promise<never>(() => undefined), copyOf('value 3'), copyOf('value 2')];
    const { engine, repairs, scan } = await makeNode(flipped(sealed('value 2'), at), peers);
    expect(repairs.read(KEY).stored).toBeUndefined();
    expect(await scan()).toEqual([[KEY, 'value 2']]);
    expect(engine.get(KEY)).toBe('value 2');
    expect(repairs.read(KEY)).toEqual({ stored: sealed('value 2'), index: 10 });
  }
});

test('another version, or a damaged copy, leads to a rebuild', async () => {
  const damaged = flipped(sealed('value 2'), 7);
  const { scan, wait, fatal } = await makeNode(damaged, [
    copyOf('value 1'),
    { ...copyOf(''), stored: flipped(damaged, 8) },
  ]);
  await expect(scan()).rejects.toThrow(DamagedRecordError);
  await wait();
  expect(fatal).toEqual([expect.any(DamagedRecordError)]);
});

test('the state is kept while no peer has a better one, and repaired when a peer returns', async () => {
  const peers: (RecordCopy | undefined)[] = [
    undefined,
    { stored: undefined, index: 0, isHealthy: false },
  ];
  const { engine, repairs, wait, fatal } = await makeNode(flipped(sealed('value'), 7), peers);
  expect(() => engine.get(KEY)).toThrow(DamagedRecordError);
  await wait();
  expect([fatal, repairs.pendingCount]).toEqual([[], 1]);
  peers[0] = copyOf('value');
  await wait();
  expect([engine.get(KEY), repairs.pendingCount]).toEqual(['value', 0]);
});

test('a copy serves an old view, and does not undo a later write', async () => {
  const { engine, scan } = await makeNode(flipped(sealed('old'), 7), [copyOf('old')]);
  const snapshot = engine.snapshot();
  await engine.write([{ kind: 'put', key: KEY, value: 'new' }]);
  expect(await scan(snapshot)).toEqual([[KEY, 'old']]);
  expect(engine.get(KEY)).toBe('new');
});

test('a zeroed value takes only a copy from a checkpoint that this node has passed with it', async () => {
  const { engine, scan, checkpoint, wait } = await makeNode('\0'.repeat(3006), [
    large('a', 9),
    large('c', 13),
    large('b', 11),
  ]);
  await expect(scan()).rejects.toThrow(DamagedRecordError);
  await checkpoint(12);
  await wait();
  expect(engine.get(KEY)).toBe('b'.repeat(3000));
});

test('a scan that is part of a write does not wait for the repair, which waits for that write', async () => {
  const { engine, scan } = await makeNode(flipped(sealed('value'), 7), [copyOf('value')]);
  engine.replace = async () => await new Promise(() => undefined);
  expect(await scan()).toEqual([[KEY, 'value']]);
});
