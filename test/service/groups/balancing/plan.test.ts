import { expect, test } from 'vitest';
import { compareGroups } from '../../../../service/groups/context.ts';
import { findConcerns, redundancyOfVoters } from '../../../../service/groups/balancing/fitness.ts';
import { MoveQueue } from '../../../../service/groups/balancing/move-queue.ts';
import { chooseGroup, planMoves } from '../../../../service/groups/balancing/plan.ts';
import { seededRandom } from '../../../support/seeded-random.ts';
import { gib, nowMs, surveyOf } from './surveys.ts';

const planMove = (survey, isOn) => planMoves(survey, isOn)[0];
const many = (length, database) => Array.from({ length }, () => ({ ...database }));

const busy = { writesPerSecond: 1000 };

test.each([
  ['two busy databases are parted', [{}, {}], [busy, busy], 'writes'],
  ['one busy database stays', [{}, {}], [busy, { writesPerSecond: 5 }], undefined],
  [
    'three equal databases do not go round',
    [{}, {}],
    [busy, busy, { ...busy, group: 1 }],
    undefined,
  ],
  [
    'a light load is left alone',
    [{}, {}],
    [{ writesPerSecond: 30 }, { writesPerSecond: 30 }],
    undefined,
  ],
  [
    'what has just moved stays',
    [{}, {}],
    [
      { ...busy, movedMs: nowMs },
      { ...busy, movedMs: nowMs },
    ],
    undefined,
  ],
  [
    'nothing leaves its region',
    [{}, { region: 'us' }],
    [
      { ...busy, region: 'eu' },
      { ...busy, region: 'eu' },
    ],
    undefined,
  ],
  ['nothing goes to a silent group', [{}, { report: undefined }], [busy, busy], undefined],
  ['nothing goes to a full group', [{}, { diskFreeBytes: 9 * gib }], [busy, busy], undefined],
  [
    'no move deletes a copy that is set aside',
    [{}, { kept: [0, 1].map((database) => ({ database, keptUntilMs: 1 })) }],
    [busy, busy],
    undefined,
  ],
  ['idle data is spread', [{}, {}], [{ bytes: gib }, { bytes: gib }], 'size'],
  ['a full group gives data away', [{ diskFreeBytes: gib }, {}], [{ bytes: gib }], 'disk'],
  ['a database returns to its region', [{ region: 'us' }, {}], [{ region: 'eu' }], 'region'],
])('%s', (_, groups, databases, reason) => {
  expect(planMove(surveyOf(groups, databases), true)?.reason).toBe(reason);
  expect(planMove(surveyOf(groups, databases), false)).toBeUndefined();
});

/** Each voter is `region` or `region/zone`. */
function staffed(voters, overrides = {}) {
  const places = voters
    .split(' ')
    .map((each) => each.split('/'))
    .map(([region, zone]) => ({ region, zone }));
  const rest = { impairedVoters: 0, replicaRegions: [], leaseRegions: [], ...overrides };
  return { redundancy: { ...redundancyOfVoters(places), ...rest } };
}

const offset = (minMs, maxMs = minMs) => ({ clock: { minMs, maxMs } });

test.each([
  ['as many voters', staffed('eu eu eu eu'), staffed('us us us'), []],
  ['fewer voters', staffed('eu eu eu'), staffed('eu eu'), ['redundancy']],
  ['a voter down', staffed('eu eu eu'), staffed('eu eu eu', { impairedVoters: 1 }), ['redundancy']],
  ['fewer regions', staffed('eu us asia'), staffed('eu/a eu/b us'), ['redundancy']],
  ['fewer zones', staffed('eu/a eu/b eu/c'), staffed('eu/a eu/b eu/b'), ['redundancy']],
  ['no replica', staffed('eu', { replicaRegions: ['us'] }), staffed('eu'), ['reads']],
  ['no leases', staffed('eu', { leaseRegions: ['eu'] }), staffed('eu'), ['reads']],
  ['a fast clock', offset(0), offset(1100), ['clock']],
  ['a slow clock', offset(0), offset(-300), ['clock']],
  ['a slow response', offset(0), offset(-1500, 1500), []],
  ['an older release', { clusterVersion: 7 }, { clusterVersion: 6 }, ['version']],
  ['an old directory', {}, { directoryProblem: 'lags' }, ['directory']],
])('a target with %s', (_, from, to, kinds) => {
  const survey = surveyOf([from, to], [busy, busy]);
  const [source, target] = survey.groups;
  expect(findConcerns(target, { source }).map(({ kind }) => kind)).toEqual(kinds);
  expect(planMove(survey, true)?.to).toBe(kinds.length === 0 ? 1 : undefined);
});

test('a weaker group gets a database only from a drain that has no other target', () => {
  const [strong, weak] = [staffed('eu eu eu'), staffed('eu')];
  const [draining, loaded] = [
    { ...strong, isDraining: true },
    { ...busy, group: 2 },
  ];
  expect(chooseGroup(surveyOf([weak, weak, strong], [loaded]), '').number).toBe(2);
  expect(planMove(surveyOf([draining, weak, strong], [{}, loaded]), true).to).toBe(2);
  expect(planMove(surveyOf([draining, weak], [{}]), true).to).toBe(1);
  const abroad = surveyOf([{ ...strong, region: 'us' }, weak], [{ region: 'eu' }]);
  expect(planMove(abroad, true)).toBeUndefined();
});

test('a database that fits nowhere does not hold up a drain', () => {
  const survey = surveyOf([{ isDraining: true }, {}], [{ bytes: 31 * gib }, { bytes: gib }]);
  expect(planMove(survey, false).location.database).toBe(1);
});

test('a drain avoids the group that has set a copy aside', () => {
  const groups = [{ isDraining: true }, { kept: [{ database: 0, keptUntilMs: 1 }] }, {}];
  expect(planMove(surveyOf(groups, [{}]), false)?.to).toBe(2);
});

test('a new database avoids groups that are busy, full, silent or draining', () => {
  const groups = [{}, { isDiskTight: true }, { report: undefined }, { isDraining: true }, {}];
  expect(chooseGroup(surveyOf(groups, [busy, { group: 4 }]), '').number).toBe(4);
});

test('under a steady load the moves stop near the mean, even without the time that a database must stay', () => {
  for (let seed = 1; seed <= 100; seed += 1) {
    const random = seededRandom(seed);
    const groups = Array.from({ length: 2 + (seed % 4) }, () => ({ diskBytes: 0 }));
    const databases = Array.from({ length: 30 }, () => ({
      writesPerSecond: 1000 * random.next(),
      bytes: gib * random.next(),
    }));
    const next = () => planMove(surveyOf(groups, databases), true);
    for (let move = next(), count = 0; move !== undefined && count < 40; move = next(), count += 1)
      databases[move.location.database].group = move.to;
    expect(next()).toBeUndefined();
    const loads = surveyOf(groups, databases).groups.map(({ report }) => report.writesPerSecond);
    expect((Math.max(...loads) * loads.length) / loads.reduce((a, b) => a + b)).toBeLessThan(1.3);
  }
});

test('groups are listed by name after the first, in whatever order they joined', () => {
  const groups = ['g1', 'g10', 'g3', 'eu', 'g2'].map((name, number) => ({ name, number }));
  expect(groups.toSorted(compareGroups).map(({ name }) => name)).toEqual([
    'g1',
    'eu',
    'g2',
    'g3',
    'g10',
  ]);
});

test('no database moves for size while a group has not measured all of its own', () => {
  const databases = [{ bytes: gib }, { bytes: gib }];
  expect(planMove(surveyOf([{}, {}], databases), true)).toMatchObject({ reason: 'size' });
  expect(planMove(surveyOf([{}, { lacksSizes: true }], databases), true)).toBeUndefined();
});

/** Returns each group's share of the measure after one plan, in percent. */
function sharesAfter(groups, databases, measure = 'writesPerSecond') {
  const moves = planMoves(surveyOf(groups, databases), true);
  expect(new Set(moves.map(({ location }) => location)).size).toBe(moves.length);
  for (const { location, to } of moves) databases[location.database].group = to;
  const loads = surveyOf(groups, databases).groups.map(({ report }) => report[measure]);
  return loads.map((load) => (100 * load) / loads.reduce((a, b) => a + b));
}

const small = { writesPerSecond: 1 };
const inEach = (count, length) =>
  many(count).flatMap((_, group) => many(length, { ...small, group }));

test.each([
  ['equal tenants', 2, many(1000, small), [50, 50]],
  ['two new groups', 3, many(900, small), [33, 33, 33]],
  ['a third group', 3, inEach(2, 300), [33, 33, 33]],
  ['an eighth group', 8, inEach(7, 120), many(8).fill(12.5)],
  [
    'skewed tenants',
    3,
    many(500).map((_, at) => ({ writesPerSecond: 500 / (at + 1) })),
    [33, 33, 33],
  ],
  ['a giant among small tenants', 2, [{ writesPerSecond: 1200 }, ...many(300, small)], [80, 20]],
  [
    'a giant elsewhere',
    3,
    [{ writesPerSecond: 1600, group: 2 }, ...many(400, small)],
    [10, 10, 80],
  ],
  [
    'a tenant that would overshoot',
    2,
    [{ writesPerSecond: 70 }, ...many(30, small), ...inEach(2, 100)],
    [50, 50],
  ],
])('one plan evens out %s', (_, count, databases, expected) => {
  for (const [at, share] of sharesAfter(many(count), databases).entries())
    expect(Math.abs(share - expected[at])).toBeLessThan(1.5);
});

test('one plan evens out the sizes of small databases', () => {
  expect(sharesAfter([{}, {}], many(1000, { bytes: 2 ** 20 }), 'bytes')[0]).toBeCloseTo(50.5, 0);
});

test('a group that can take nothing does not make the others trade databases', () => {
  const databases = [...inEach(2, 300), ...many(30, small)].map((each) => ({
    ...each,
    region: 'eu',
  }));
  expect(planMoves(surveyOf([{}, {}, { region: 'us' }], databases), true)).toEqual([]);
});

test('a plan counts the moves in progress', () => {
  const databases = [{ writesPerSecond: 300, target: 1 }, ...many(300, small)];
  expect(planMoves(surveyOf([{}, {}], databases), true)).toEqual([]);
});

test('a set of moves leaves its target enough space', () => {
  const survey = surveyOf([{}, { diskFreeBytes: 16 * gib }], many(100, { bytes: gib / 4 }));
  expect(planMoves(survey, true)).toHaveLength(8);
});

test('a full disk gives away as many small databases as it must, and waits for their space', () => {
  const databases = many(1000, { bytes: gib / 512 });
  const plan = (full) =>
    planMoves(
      surveyOf([{ diskFreeBytes: 7 * gib, ...full }, { lacksSizes: true }], databases),
      true,
    );
  expect([plan({}).length, plan({ copies: 1 }).length]).toEqual([769, 0]);
});

test('a drain spreads its databases', () => {
  const [, first] = sharesAfter([{ isDraining: true }, {}, {}], many(200, small));
  expect(first).toBe(50);
});

test('eight moves begin at a time, and only one of a large database', () => {
  const survey = surveyOf([{ isDraining: true }, {}], [...many(3, { bytes: gib }), ...many(20)]);
  const queue = new MoveQueue(survey, planMoves(survey, false));
  const take = (...stalled) =>
    queue.take(survey.locations, new Set(stalled)).map(({ location, to }) => {
      survey.locations.put(location.database, { ...location, target: to });
      return location.database;
    });
  expect([take(), take(), take(0)]).toEqual([[0, 3, 4, 5, 6, 7, 8, 9], [], [1]]);
});
