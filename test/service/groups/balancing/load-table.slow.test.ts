/** Measured rates and plans together, at the limit on databases. The moves take no time. */
import { expect, test } from 'vitest';
import { LoadTable } from '../../../../service/groups/balancing/load-table.ts';
import { planMoves } from '../../../../service/groups/balancing/plan.ts';
import { ChangeJournal } from '../../../../storage/kv/directory/change-journal.ts';
import { ManualClock } from '../../../support/manual-clock.ts';
import { seededRandom } from '../../../support/seeded-random.ts';
import { surveyOf } from './surveys.ts';

const count = 10_000;

function clusterOf(groupCount, bytes) {
  const [clock, usageChanges] = [new ManualClock(), new ChangeJournal()];
  const { groups, locations } = surveyOf(
    Array.from({ length: groupCount }, () => ({ diskBytes: 0 })),
    Array.from({ length: count }),
  );
  const writes = new Uint32Array(count);
  const tables = groups.map(({ number }) => {
    const directory = { serves: (database) => locations.find(database).group === number };
    const machine = {
      catalog: { usageChanges, directory, isLive: () => true },
      usage: { countsOf: (database) => ({ writes: writes[database], messages: 0 }) },
    };
    const usage = { usageOf: () => ({ size: { bytes } }), refresh: () => undefined };
    return new LoadTable({ locations, deps: { clock, machine, usage } });
  });
  const survey = () => {
    for (const [at, table] of tables.entries()) {
      table.update();
      Object.assign(groups[at].report, table.totals, { databases: table.list([]) });
    }
    return { groups, locations, nowMs: clock.wall() };
  };
  return { clock, usageChanges, locations, writes, survey };
}

test.each([
  ['a write a minute each', { groupCount: 2, perSecond: 170, skew: 1, bytes: 10 }],
  ['three groups', { groupCount: 3, perSecond: 3000, skew: 1, bytes: 10 }],
  ['skewed rates', { groupCount: 3, perSecond: 1000, skew: 4, bytes: 10 }],
  ['idle data', { groupCount: 2, perSecond: 0, skew: 1, bytes: 1e6 }],
])(
  '10,000 databases are even after five minutes, with %s',
  (_, { groupCount, perSecond, skew, bytes }) => {
    const { clock, usageChanges, locations, writes, survey } = clusterOf(groupCount, bytes);
    const random = seededRandom(1);
    const draw = () => Math.floor(count * random.next() ** skew);
    let plannedCount = 0;
    for (let seconds = 0; seconds < 300; seconds += 5) {
      clock.jump(5000);
      for (const database of Array.from({ length: 5 * perSecond }, draw)) {
        writes[database] += 1;
        usageChanges.add(database);
      }
      const moves = planMoves(survey(), true);
      plannedCount = moves.length === 0 ? 0 : plannedCount + 1;
      if (plannedCount < 4) continue;
      plannedCount = 0;
      expect(moves.filter(({ location }) => location.group !== 0)).toEqual([]);
      for (const { location, to } of moves) {
        locations.put(location.database, { ...location, group: to, movedMs: clock.wall() });
        usageChanges.add(location.database);
      }
    }
    const shares = Array.from({ length: groupCount }, () => 0);
    for (let each = 0; each < count; each += 1)
      shares[locations.find(draw()).group] += groupCount / count;
    for (const share of shares) expect(Math.abs(share - 1)).toBeLessThan(0.2);
  },
);
