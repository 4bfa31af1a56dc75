import { expect, test } from 'vitest';
import { compareGroups } from '../../../service/groups/context.ts';
import { findConcerns, redundancyOfVoters } from '../../../service/groups/fitness.ts';
import { chooseGroup, planMove } from '../../../service/groups/plan.ts';
import { seededRandom } from '../../support/seeded-random.ts';

const gib = 1024 ** 3;
const nowMs = 1e12;

/** `groups` has each group's overrides, of itself and of its report. */
function surveyOf(groups, given) {
  const locations = given.map((each, database) => ({
    database,
    group: 0,
    region: '',
    movedMs: 0,
    writesPerSecond: 0,
    bytes: 0,
    ...each,
  }));
  const describe = (overrides, number) => {
    const databases = locations.filter(({ group }) => group === number);
    const total = (field) => databases.reduce((sum, each) => sum + each[field], 0);
    const report = {
      databases,
      missing: [],
      kept: [],
      writesPerSecond: total('writesPerSecond'),
      bytes: total('bytes'),
      diskBytes: 40 * gib,
      diskFreeBytes: 30 * gib,
      ...overrides,
    };
    return { number, members: [{ region: overrides.region ?? 'eu' }], report, ...overrides };
  };
  return { groups: groups.map(describe), locations, nowMs };
}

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
  ['an older release', { clusterVersion: 4 }, {}, ['version']],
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
  expect(planMove(survey, false).database).toBe(1);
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
      databases[move.database].group = move.to;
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
