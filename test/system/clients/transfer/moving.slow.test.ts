/** A whole move from a source that is in use, and that fails in every way. */
import { expect, test } from 'vitest';
import { chance, seededRandom } from '../../../../verify/sim/seeded-random.ts';
import { shareMoving } from '../../../support/transfer/moving.ts';

const start = shareMoving();
const draw = (random, min, max) => min + Math.floor(random.next() * (max - min + 1));
const count = 200_000;

const keyOf = (id) =>
  [['users', id], [`order ${id}`], ['n', BigInt(id), true], [Uint8Array.of(0), id]][id % 4];
const valueOf = (id, version) =>
  id % 2000 === 0
    ? new Uint8Array(64_000).fill(version)
    : [
        { id, version, at: new Date(id) },
        `ő ${version}`,
        BigInt(version),
        Uint8Array.of(version),
        null,
      ][id % 5];

test('200,000 entries arrive byte for byte, and the switch is final', async () => {
  const random = seededRandom(1);
  const { hosted, kv, sync, verify, stored, wanted } = await start();
  // In key order, for the most part, which the source stores fastest.
  for (const kind of [3, 2, 1, 0])
    for (let id = kind; id < count; id += 4) hosted.set(keyOf(id), valueOf(id, 0));
  const faults = new Map();
  let [isWritten, generation] = [true, 0];
  hosted.onMetadata = (_, response) =>
    chance(random, 0.1)
      ? Boolean(response.writeHead(503).end())
      : { token: String(generation), expiresAt: new Date(Date.now() + 2000) };
  hosted.onRead = ({ token, page, response }) => {
    for (let left = isWritten ? 20 : 0; left > 0; left -= 1) {
      const id = draw(random, 0, count + 1000);
      if (chance(random, 0.3)) hosted.delete(keyOf(id));
      else hosted.set(keyOf(id), valueOf(id, draw(random, 1, 255)));
    }
    if (token !== String(generation)) return 401;
    const [name, fault] =
      Object.entries({
        outage: () => 503,
        limit: () => (response.setHeader('retry-after', '0.3'), 429),
        expiry: () => ((generation += 1), 401),
        stale: () => page({ isStrong: false }, []),
        cut: () => (response.write(page().subarray(0, 5), () => response.destroy()), true),
      })[draw(random, 0, 99)] ?? [];
    if (name) faults.set(name, (faults.get(name) ?? 0) + 1);
    return fault?.();
  };
  expect(await sync('--delete')).toContain('synced');
  expect(await sync('--delete')).toMatch(/[1-9]\d* added, [1-9]\d* changed, [1-9]\d* deleted/);
  isWritten = false;
  expect(await sync('--delete')).toContain('synced');
  expect((await stored()).join('\n') === wanted().join('\n')).toBe(true);
  expect(await verify()).toContain(`equals the source: ${hosted.entries.length} entries`);
  expect(faults.size).toBe(5);

  hosted.entries.findLast(({ value }) => value.length === 64_000).value[31_000] ^= 1;
  expect(await verify()).toMatch(/^exit 4: [^;]*differs for the key \["users",\d+\]$/);

  await kv.set(['users', 4], 'after the switch');
  const before = (await stored(true)).join('\n');
  expect(await sync('--delete')).toMatch(/^exit 4: .*others wrote the key \["users",4\]/);
  expect((await stored(true)).join('\n') === before).toBe(true);
});
