/** Continuous backup on a store that is full, loses pieces or refuses deletes, and under a wrong clock. */
import { describe, expect, test } from 'vitest';
import { asMonotonicMs } from '../../../base/brand.ts';
import { BackupNode, hourMs } from './backup-node.ts';

const dayMs = 24 * hourMs;
const everything = ['full', 'log', 'gap', 'probe'];

describe('a full store', () => {
  test('gets the log, while the next full backup waits and the status says why', async () => {
    const node = await BackupNode.start({ everyMs: 3000 });
    node.noSpaceFor = ['full'];
    await node.writeFor(5);
    const { problem } = node.backup.status ?? {};
    expect(problem?.message).toBe('a full backup does not fit in the target: over quota');
    const index = node.write();
    await node.writeFor(40);
    expect(node.refused).toHaveLength(2);
    expect(node.backup.status?.problem).toEqual(problem);
    expect(node.backup.status?.restorable?.index).toBeGreaterThan(index);
    node.noSpaceFor = [];
    await node.writeFor(31);
    expect(node.backup.status?.problem).toBeUndefined();
    expect(node.backup.status?.lastFull?.index).toBeGreaterThan(index);
  });

  test('gets no full backup while it refuses the log', async () => {
    const node = await BackupNode.start({ everyMs: 3000 });
    await node.writeFor(1);
    node.noSpaceFor = everything;
    await node.writeFor(40);
    expect(new Set(node.refused)).toEqual(new Set(['log']));
  });

  test('takes a shorter retention, and is freed by it', async () => {
    const node = await BackupNode.start({ everyMs: 3000 });
    await node.writeFor(10);
    node.noSpaceFor = everything;
    const setting = { target: '/backups', everyMs: 3000, keepMs: 2000, recipients: [] };
    const start = async (target: string) =>
      await node.backup.start({ ...setting, target }, asMonotonicMs(node.clock.monotonic() + 1000));
    await expect(start('/other')).rejects.toMatchObject({ reason: 'TARGET_FULL' });
    await expect(start('/backups')).rejects.toThrow('the setting was proposed');
    node.set(setting);
    await node.writeFor(10);
    expect(node.names('full')).toHaveLength(1);
  });

  test('loses a backup that lacks a piece, which stays while there is space', async () => {
    const node = await BackupNode.start({ everyMs: 50_000 });
    await node.writeFor(55);
    const [first, second] = node.names('full');
    node.incomplete.add(`full ${second}`);
    node.fault = 'full';
    await node.writeFor(10);
    expect(node.names('full')).toEqual([first, second]);
    node.fault = undefined;
    node.noSpaceFor = ['full'];
    await node.writeFor(17);
    expect(node.names('full')).toEqual([first]);
  });
});

describe('a full backup that has lost a piece', () => {
  test('is not called restorable, and an idle cluster replaces it', async () => {
    const node = await BackupNode.start();
    node.incomplete.add('full 2-2');
    node.fault = 'full';
    await node.clock.advance(61_000);
    expect(node.backup.status).toMatchObject({ restorable: undefined, lastFull: undefined });
    node.fault = undefined;
    await node.clock.advance(15_000);
    expect(node.backup.status?.lastFull?.index).toBeGreaterThan(2);
  });

  test('is noticed during a gap too', async () => {
    const node = await BackupNode.start();
    node.fault = 'full';
    node.firstIndex = node.write(5);
    await node.clock.advance(3000);
    expect(node.backup.status).toMatchObject({ restorable: { index: 2 }, gaps: [{}] });
    node.incomplete.add('full 2-2');
    await node.clock.advance(60_000);
    expect(node.backup.status).toMatchObject({
      restorable: undefined,
      gaps: [{ after: { index: 0 }, until: undefined }],
    });
  });

  test('does not replace the one before it', async () => {
    const node = await BackupNode.start({ everyMs: 3000, keepMs: 2900 });
    await node.writeFor(4);
    const fulls = node.names('full');
    node.incomplete.add(`full ${fulls[1]}`);
    node.fault = 'full';
    await node.clock.advance(20_000);
    expect(node.names('full')).toEqual(fulls);
  });
});

test.each(['full', 'log'])(
  'retention goes past a %s object that it cannot delete',
  async (kind) => {
    const node = await BackupNode.start({ everyMs: 3000, keepMs: 2900 });
    await node.writeFor(2);
    const [name] = node.names(kind);
    node.locked.add(`${kind} ${name}`);
    await node.writeFor(25);
    await node.clock.advance(40_000);
    expect(node.objects).toMatchObject([{ kind, name }, { kind: 'full' }]);
    expect(node.backup.status?.problem?.message).toBe('access denied');
    node.locked.clear();
    await node.clock.advance(20_000);
    expect([node.objects.length, node.backup.status?.problem]).toEqual([1, undefined]);
  },
);

async function withFiveBackups() {
  const node = await BackupNode.start({ everyMs: 3000, keepMs: 40_000 });
  await node.writeFor(13);
  return { node, before: [...node.objects] };
}

describe('a wrong clock', () => {
  test.each([
    ['ahead', 30 * dayMs, false],
    ['ahead from the start of a leader', 30 * dayMs, true],
    ['behind', -30 * dayMs, false],
  ])('that is %s deletes nothing, and retention goes on', async (_, jumpMs, restarts) => {
    const { node, before } = await withFiveBackups();
    node.clock.wallOffsetMs += jumpMs;
    if (restarts) node.failOver();
    await node.writeFor(10);
    node.clock.wallOffsetMs -= jumpMs;
    await node.writeFor(10);
    expect(node.objects).toEqual(expect.arrayContaining(before));
    await node.writeFor(100);
    expect(node.names('full').length).toBeGreaterThanOrEqual(40 / 3);
    expect(node.names('full').length).toBeLessThanOrEqual(80 / 3 + 2);
  });

  test.each([
    ['stays', 0],
    ['returns', 30 * dayMs],
  ])('that %s ahead at a restart deletes nothing, and retention goes on', async (_, backMs) => {
    const { node, before } = await withFiveBackups();
    node.clock.wallOffsetMs += 30 * dayMs;
    await node.writeFor(4);
    node.clock.wallOffsetMs -= backMs;
    await node.writeFor(4);
    node.clock.wallOffsetMs += backMs;
    node.failOver();
    await node.writeFor(10);
    expect(node.objects).toEqual(expect.arrayContaining(before));
    await node.writeFor(100);
    expect(node.names('full').length).toBeLessThanOrEqual(80 / 3 + 2);
  });

  test('does not let a damaged backup replace the only one before it', async () => {
    const node = await BackupNode.start({ everyMs: 3000, keepMs: 2900 });
    node.clock.wallOffsetMs += 30 * dayMs;
    await node.writeFor(2);
    node.objects.shift();
    const [ahead] = node.names('full');
    node.clock.wallOffsetMs -= 30 * dayMs;
    await node.writeFor(2);
    const fulls = node.names('full');
    expect(fulls).toEqual([ahead, expect.any(String)]);
    node.damaged.add(`full ${fulls[1]}`);
    node.fault = 'full';
    await node.clock.advance(20_000);
    expect(node.names('full')).toEqual(fulls);
  });

  test('that is behind deletes nothing while the time of a restarted node lags', async () => {
    const { node, before } = await withFiveBackups();
    node.clock.jump(15_000);
    node.failOver();
    node.clock.wallOffsetMs -= 30 * dayMs;
    await node.writeFor(2);
    node.clock.wallOffsetMs += 30 * dayMs;
    await node.writeFor(5);
    expect(node.objects).toEqual(expect.arrayContaining(before));
  });

  test('that stays a year ahead leaves as many backups as the setting implies', async () => {
    const node = await BackupNode.start(
      { everyMs: dayMs, keepMs: 4 * dayMs },
      { intervalMs: hourMs },
    );
    const live = async (days: number) => {
      for (let day = 0; day < days; day += 1) {
        node.write();
        await node.clock.advance(25 * hourMs);
      }
    };
    await live(4);
    const before = node.names('full');
    node.clock.wallOffsetMs += 365 * dayMs;
    await live(1);
    await node.clock.advance(3 * dayMs);
    expect(node.names('full')).toHaveLength(5);
    expect(node.names('full')).toEqual(expect.arrayContaining(before.slice(-3)));
  });

  test('that stays ahead counts in the end', async () => {
    const node = await BackupNode.start(
      { everyMs: 31 * dayMs, keepMs: 30 * dayMs },
      { intervalMs: hourMs },
    );
    node.write();
    await node.clock.advance(3 * hourMs);
    node.set({ everyMs: 31 * dayMs, keepMs: 30 * dayMs, recipients: ['age1a'] });
    await node.clock.advance(3 * hourMs);
    node.clock.wallOffsetMs += 60 * dayMs;
    await node.clock.advance(23 * hourMs);
    expect(node.names('full')).toContain('2-2');
    await node.clock.advance(26 * hourMs);
    expect(node.names('full')).not.toContain('2-2');
  });
});
