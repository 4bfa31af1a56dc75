import { describe, expect, test } from 'vitest';
import { asMonotonicMs, asTerm } from '../../../base/brand.ts';
import { BackupNode, hourMs } from './backup-node.ts';

describe('shipping', () => {
  test('a commit is restorable after a second, with the state hash at its end', async () => {
    const node = await BackupNode.start();
    expect(node.backup.status).toMatchObject({ restorable: { index: 2 }, lastFull: { index: 2 } });
    const index = node.write(3);
    const hash = node.machine.hashAt(node.machine.lastApplied);
    await node.clock.advance(1000);
    expect(node.backup.status?.restorable?.index).toBe(index);
    expect(node.objects.at(-1)).toMatchObject({ first: 3, hash });
  });

  test('the last unshipped change is found behind housekeeping, and in a compacted log', async () => {
    const node = await BackupNode.start();
    const find = async () => {
      const found = node.backup.findUnshipped(asMonotonicMs(node.clock.monotonic() + 1000));
      await node.clock.run();
      return (await found)?.index;
    };
    node.store = 'down';
    expect(await find()).toBeUndefined();
    const index = node.write(3);
    for (let count = 0; count < 100; count += 1) node.reportReads();
    expect(await find()).toBe(index);
    node.firstIndex = index + 5;
    expect(await find()).toBe(index + 4);
    [node.firstIndex, node.store] = [1, 'up'];
    await node.clock.advance(2000);
    expect(await find()).toBeUndefined();
  });

  test('a salvaged node leaves the target alone', async () => {
    const node = await BackupNode.start();
    const { callCount } = node;
    node.isSalvaged = true;
    node.failOver();
    node.write();
    await node.clock.advance(5000);
    expect(node.callCount).toBe(callCount);
  });

  test('a backlog is shipped at once, in bounded segments', async () => {
    const node = await BackupNode.start({}, { segmentEntriesMax: 10 });
    node.write(24);
    await node.clock.advance(1000);
    expect(node.names('log').slice(0, 2)).toEqual(['3-12', '13-22']);
    expect(node.backup.status?.restorable?.index).toBeGreaterThanOrEqual(27);
  });

  test('an idle cluster takes one more full backup, and then writes nothing', async () => {
    const node = await BackupNode.start({ everyMs: 5000 });
    node.write();
    await node.clock.advance(7000);
    expect(node.names('full')).toEqual(['2-2', '5-5']);
    expect(node.names('log')).toEqual(['3-4', '5-5']);
    const counts = [node.entries.length, node.objects.length];
    await node.clock.advance(30_000);
    expect([node.entries.length, node.objects.length]).toEqual(counts);
  });

  test('counts of reads cause no backup, and are shipped with the next write', async () => {
    const node = await BackupNode.start({ everyMs: 5000 });
    for (let second = 0; second < 12; second += 1) {
      node.reportReads();
      await node.clock.advance(1000);
    }
    expect([node.names('full'), node.names('log')]).toEqual([['2-2'], []]);
    const index = node.write();
    await node.clock.advance(1000);
    expect(node.names('log')).toEqual([`3-${index}`]);
  });

  test('hours of housekeeping cause no backup, and the alert for a stale backup stays quiet', async () => {
    const intervalMs = 300_000;
    const node = await BackupNode.start({}, { intervalMs });
    node.failOver();
    for (let round = 0; round < 30; round += 1) {
      node.reportReads();
      node.commit({ kind: 'openSession', ttlMs: 1000 });
      node.commit({ kind: 'closeSession', session: node.entries.length });
      node.commit({ kind: 'sweepSessions', term: asTerm(2) });
      await node.clock.advance(intervalMs);
      expect(node.clock.wall() - (node.backup.watermarkMs ?? 0)).toBeLessThanOrEqual(intervalMs);
    }
    expect([node.names('full'), node.names('log')]).toEqual([['2-2'], []]);
    expect(node.watermark).toEqual({ index: 2, timeMs: node.backup.watermarkMs });
    const index = node.write();
    await node.clock.advance(intervalMs);
    expect(node.names('log')[0]).toBe(`3-${index}`);
  });

  test.each([{ segmentEntriesMax: 200 }, { segmentBytesMax: 1500 }])(
    'housekeeping that fills a segment of %o frees the log, and causes no full backup',
    async (limits) => {
      const node = await BackupNode.start({ everyMs: 1000 }, limits);
      for (let second = 0; second < 6; second += 1) {
        for (let report = 0; report < 50; report += 1) node.reportReads();
        await node.clock.advance(1000);
      }
      expect(node.backup.keptIndex).toBeGreaterThan(100);
      expect([node.names('full'), node.names('log').length]).toEqual([['2-2'], 1]);
    },
  );

  test.each(['a write is not shipped', 'the leader may be deposed'])(
    'the watermark stalls while %s',
    async (cause) => {
      const node = await BackupNode.start({}, { checkMs: 2000 });
      await node.clock.advance(3000);
      const since = node.clock.wall();
      if (cause === 'the leader may be deposed') node.ageMs = undefined;
      else {
        node.bytesPerMs = 0.001;
        node.write();
      }
      await node.clock.advance(6000);
      expect(node.watermark?.timeMs).toBeLessThanOrEqual(since);
    },
  );

  test('nothing is shipped or kept after a stop', async () => {
    const node = await BackupNode.start();
    node.set(undefined);
    node.write();
    await node.clock.advance(3000);
    expect(node.names('log')).toEqual([]);
    expect([node.backup.status, node.backup.keptIndex]).toEqual([undefined, undefined]);
  });

  test('new recipients get a full backup, and the log goes on', async () => {
    const node = await BackupNode.start();
    node.write();
    node.set({ recipients: ['age1new'] });
    await node.clock.advance(1000);
    expect(node.names('full')).toEqual(['2-2', '5-5']);
    expect(node.names('log')[0]).toMatch(/^3-/);
    expect(node.backup.status).toMatchObject({ isEncrypted: true, gaps: [] });
  });
});

describe('a store that fails', () => {
  test('is reported once, retried with backoff, and caught up with', async () => {
    const node = await BackupNode.start();
    node.store = 'down';
    const [index, calls] = [node.write(), node.callCount];
    await node.clock.advance(59_000);
    expect(node.backup.status).toMatchObject({
      restorable: { index: 2 },
      problem: { message: `request ${calls + 1} was refused` },
    });
    expect(node.callCount - calls).toBe(7);
    expect(node.entries).toHaveLength(index + 1);
    node.store = 'up';
    await node.clock.advance(15_000);
    expect(node.backup.status).toMatchObject({ problem: undefined, gaps: [] });
    expect(node.backup.status?.restorable?.index).toBeGreaterThanOrEqual(index);
  });

  test('gets no further call while one hangs, also from a later setting', async () => {
    const node = await BackupNode.start({}, { timeoutMs: 2000 });
    node.store = 'hanging';
    node.write();
    await node.clock.advance(10_000);
    node.set({ keepMs: hourMs });
    await node.clock.advance(20_000);
    expect(node.backup.status?.problem?.message).toBe('/backups does not respond');
    expect(node.hung).toHaveLength(1);
    node.store = 'up';
    node.hung[0]?.();
    await node.clock.advance(15_000);
    expect(node.backup.status?.problem).toBeUndefined();
  });

  test('refuses a start with the cause, before the deadline', async () => {
    const node = await BackupNode.start();
    const setting = { target: '/other', everyMs: hourMs, keepMs: hourMs, recipients: [] };
    node.store = 'hanging';
    const starting = node.backup.start(setting, asMonotonicMs(node.clock.monotonic() + 1000));
    const failure = starting.catch((error: unknown) => error);
    await node.clock.advance(999);
    expect(await failure).toMatchObject({
      code: 'BACKUP_TARGET',
      message: '/other does not respond',
    });
  });

  test('holds compaction back within the limits', async () => {
    const node = await BackupNode.start({}, { keptBytesMax: 1000, keptEntriesMax: 10 });
    node.store = 'down';
    node.logBytes = 999;
    expect(node.backup.keptIndex).toBe(2);
    node.logBytes = 1000;
    expect(node.backup.keptIndex).toBeUndefined();
    node.logBytes = 100;
    node.disk = { freeBytes: 200, isLow: false };
    expect(node.backup.keptIndex).toBeUndefined();
    node.disk = { freeBytes: 5000, isLow: true };
    expect(node.backup.keptIndex).toBeUndefined();
    node.disk = { freeBytes: 5000, isLow: false };
    expect(node.backup.keptIndex).toBe(2);
    node.write(10);
    expect(node.backup.keptIndex).toBeUndefined();
  });

  test('leaves a gap if the log is compacted, which a full backup closes', async () => {
    const node = await BackupNode.start();
    node.store = 'down';
    node.firstIndex = node.write(5);
    await node.clock.advance(3000);
    expect(node.backup.status).toMatchObject({
      restorable: { index: 2 },
      gaps: [{ after: { index: 2 }, until: undefined }],
    });
    node.store = 'up';
    await node.clock.advance(15_000);
    const { gaps = [], lastFull, restorable } = node.backup.status ?? {};
    expect(gaps[0]?.until).toEqual(lastFull);
    expect(restorable).toEqual(lastFull);
    expect(node.names('gap')).toEqual([`3-${lastFull?.index}`]);
  });
});

describe('a new leader', () => {
  test.each([
    ['a peer has them', 1, undefined, 0],
    ['a peer has them, and confirms an unrecorded segment', 1, 0, 0],
    ['an unrecorded segment is of another history', 1, 1, 1],
    ['no peer responds', undefined, undefined, 1],
  ])('that got unshipped entries as a snapshot: %s', async (_, peerFirstIndex, skewMs, gaps) => {
    const node = await BackupNode.start();
    const index = node.write(2);
    if (skewMs !== undefined)
      node.objects.push({
        kind: 'log',
        name: 'unrecorded',
        first: 3,
        last: { index, timeMs: node.machine.now + skewMs },
      });
    node.firstIndex = node.write(5) + 1;
    node.peerFirstIndex = undefined;
    node.failOver();
    const last = node.write();
    await node.clock.advance(1500);
    node.peerFirstIndex = peerFirstIndex;
    await node.clock.advance(8000);
    expect(node.backup.status?.gaps).toHaveLength(gaps);
    const shipped = node.segments
      .flatMap(({ entries }) => entries)
      .filter((entry) => entry.index <= last);
    expect(shipped).toEqual(gaps === 0 ? node.entries.slice(2, last) : []);
  });

  test('continues after a segment that its predecessor could not record', async () => {
    const node = await BackupNode.start();
    const index = node.write(5);
    const last = { index: node.machine.lastApplied, timeMs: node.machine.now };
    node.objects.push({ kind: 'log', name: `3-${index}`, first: 3, last });
    node.firstIndex = index;
    node.failOver();
    node.write();
    await node.clock.advance(1000);
    expect(node.names('log')[1]).toMatch(new RegExp(`^${index + 1}-`));
    expect(node.backup.status?.gaps).toEqual([]);
  });

  test.each(['log', 'full'])('starts over if the store has lost its %s objects', async (kind) => {
    const node = await BackupNode.start();
    node.write();
    await node.clock.advance(1000);
    node.objects = node.objects.filter((object) => object.kind !== kind);
    node.failOver();
    await node.clock.advance(1000);
    const { gaps, lastFull } = node.backup.status ?? {};
    expect(lastFull?.index).toBeGreaterThan(5);
    expect(gaps).toMatchObject([{ after: { index: kind === 'log' ? 2 : 0 }, until: lastFull }]);
  });

  test('of a recovered cluster claims nothing of the old one, and begins with a full backup', async () => {
    const node = await BackupNode.start();
    node.objects = [];
    node.failOver('b');
    expect(node.backup.status).toMatchObject({ restorable: undefined, lastFull: undefined });
    await node.clock.run();
    expect(node.backup.status).toMatchObject({ restorable: { index: 4 }, gaps: [] });
    expect(node.names('full')).toEqual(['4-4']);
  });
});

test('retention keeps what restores the whole period, and as many full backups as that implies', async () => {
  const node = await BackupNode.start({ everyMs: 3000, keepMs: 5000 });
  for (let second = 0; second < 20; second += 1) {
    node.write();
    await node.clock.advance(1000);
  }
  const [oldest] = node.objects.filter(({ kind }) => kind === 'full');
  const ageMs = node.clock.wall() - (oldest?.last.timeMs ?? 0);
  expect(ageMs).toBeGreaterThanOrEqual(5000);
  expect(ageMs).toBeLessThanOrEqual(5000 + 2 * 3000);
  const [segment] = node.objects.filter(({ kind }) => kind === 'log');
  expect(segment?.first).toBeLessThanOrEqual((oldest?.first ?? 0) + 1);
  await node.clock.advance(20_000);
  const fulls = node.objects.filter(({ kind }) => kind === 'full');
  expect(fulls).toMatchObject([{}, { last: node.backup.status?.restorable }]);
});

test.each(['full', 'slowFull'] as const)(
  'retention goes on while a full backup is due (%s)',
  async (fault) => {
    const node = await BackupNode.start({ everyMs: 3000, keepMs: 2900 });
    await node.writeFor(4);
    const fulls = node.names('full');
    expect(fulls).toHaveLength(2);
    node.fault = fault;
    await node.writeFor(12);
    expect(node.names('full')).toEqual(fulls.slice(1));
  },
);

test('a delete that fails is reported, and does not hold up full backups', async () => {
  const node = await BackupNode.start({ everyMs: 3000, keepMs: 2900 });
  node.fault = 'remove';
  await node.writeFor(31);
  expect(node.names('full').length).toBeGreaterThanOrEqual(10);
  expect(node.backup.status?.problem?.message).toBe('access denied');
});

describe('a steady leader', () => {
  test('notices within a minute that the target was emptied', async () => {
    const node = await BackupNode.start();
    await node.writeFor(3);
    node.objects = [];
    node.fault = 'full';
    await node.writeFor(60);
    expect(node.backup.status).toMatchObject({ restorable: undefined, lastFull: undefined });
    node.fault = undefined;
    await node.clock.advance(15_000);
    const { gaps, lastFull } = node.backup.status ?? {};
    expect(gaps).toMatchObject([{ after: { index: 0 }, until: lastFull }]);
    expect(node.names('full')).toHaveLength(1);
    expect(node.names('gap')).toEqual([`1-${lastFull?.index}`]);
  });

  test('notices a hole in the log, and claims only what lies before it', async () => {
    const node = await BackupNode.start({}, { logCheckMs: 120_000 });
    await node.writeFor(70);
    expect(node.backup.status?.gaps).toEqual([]);
    const [lost] = node.objects.splice(5, 1);
    await node.clock.advance(120_000);
    const { gaps, lastFull } = node.backup.status ?? {};
    expect(gaps).toMatchObject([{ after: { index: (lost?.first ?? 0) - 1 }, until: lastFull }]);
    expect(node.names('full')).toHaveLength(2);
  });

  test('replaces a lost full backup without a gap if an older one and the log remain', async () => {
    const node = await BackupNode.start({ everyMs: 50_000 });
    await node.writeFor(55);
    const lost = node.objects.findLast(({ kind }) => kind === 'full');
    node.objects = node.objects.filter((object) => object !== lost);
    await node.clock.advance(10_000);
    expect(node.names('full')).toHaveLength(2);
    expect(node.backup.status?.gaps).toEqual([]);
  });
});

/** Returns a node whose target also holds five later writes of its own copy. It has not reached the store yet. */
async function putBack({ laterMs = 5000, everyMs = hourMs } = {}) {
  const start = async () => await BackupNode.start({ everyMs, keepMs: 5000 }, {}, 6);
  const [copy, node] = [await start(), await start()];
  copy.failOver();
  copy.write(5);
  await copy.clock.advance(1000);
  await node.clock.advance(laterMs);
  node.objects = [...copy.objects];
  node.store = 'down';
  node.failOver();
  return { node, abandoned: copy.objects };
}

describe('a cluster that was put back', () => {
  test.each([
    ['ahead of the log', 1, 5000, false],
    ['as long as the log', 5, 5000, false],
    ['behind the log', 20, 5000, false],
    ['equal in index, term and time', 5, 0, false],
    ['first reached in a later term', 20, 5000, true],
  ])('begins a new history if the target is %s', async (_, writes, laterMs, failsOver) => {
    const { node, abandoned } = await putBack({ laterMs, everyMs: 3000 });
    node.write(writes);
    if (failsOver) node.failOver();
    node.store = 'up';
    await node.writeFor(20);
    expect(node.backup.status).toMatchObject({ history: 2, problem: undefined, gaps: [] });
    expect(node.objects.filter(({ kind }) => !kind.endsWith('2'))).toEqual(abandoned);
    expect(node.objects).toContainEqual(
      expect.objectContaining({ kind: 'full2', last: node.backup.status?.lastFull }),
    );
  });

  test('keeps its new history through a failover, and a stop and start', async () => {
    const { node } = await putBack();
    node.store = 'up';
    for (const step of [() => node.failOver(), () => node.set(undefined), () => node.set({})]) {
      await node.writeFor(3);
      step();
    }
    await node.writeFor(3);
    expect([node.backup.status?.history, node.newestHistory]).toEqual([2, 2]);
  });

  test('does not continue a history that another has followed', async () => {
    const node = await BackupNode.start();
    node.newestHistory = 2;
    node.failOver();
    await node.writeFor(2);
    expect([node.backup.status?.history, node.newestHistory]).toEqual([3, 3]);
  });
});

test('each segment names the entry and the state that it continues', async () => {
  const node = await BackupNode.start();
  await node.writeFor(2);
  const [first, second] = node.segments;
  expect(second).toMatchObject({
    previousCrc: first?.entries.at(-1)?.crc,
    previousHash: first?.hash,
  });
});

test('a backlog arrives over a link that is too slow for a whole segment', async () => {
  const node = await BackupNode.start();
  node.bytesPerMs = 10;
  const index = node.write(100, 10_000);
  await node.clock.advance(140_000);
  expect(node.backup.status?.restorable?.index).toBeGreaterThanOrEqual(index);
});

test('nothing is written below an empty mount point, and the log goes on once the share is back', async () => {
  const node = await BackupNode.start();
  node.medium = 'directory';
  node.failOver();
  await node.writeFor(2);
  const share = node.objects.splice(0);
  await node.writeFor(5);
  expect(node.objects).toEqual([]);
  expect(node.backup.status?.problem?.message).toContain('mounted');
  node.objects = share;
  await node.writeFor(70);
  expect(node.backup.status).toMatchObject({ problem: undefined, gaps: [] });
});

test.each(['up', 'hanging'] as const)(
  'a stop ships what it can to a store that is %s',
  async (store) => {
    const node = await BackupNode.start();
    node.store = store;
    const index = node.write(3);
    const flushed = node.backup.flush();
    await node.clock.advance(store === 'up' ? 1 : 2000);
    await flushed;
    expect(node.names('log')).toEqual(store === 'up' ? [`3-${index}`] : []);
  },
);

test('retention keeps the last intact full backup until a damaged one is replaced', async () => {
  const node = await BackupNode.start({ everyMs: 3000, keepMs: 2900 });
  await node.writeFor(4);
  const fulls = node.names('full');
  node.damaged.add(`full ${fulls[1]}`);
  node.fault = 'full';
  await node.clock.advance(20_000);
  expect(node.names('full')).toEqual(fulls);
  node.fault = undefined;
  await node.clock.advance(30_000);
  expect(node.objects).toMatchObject([{ kind: 'full', last: node.backup.status?.restorable }]);
});
