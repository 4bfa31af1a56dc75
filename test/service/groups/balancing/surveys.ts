/** Surveys of imagined clusters. */
import { Locations } from '../../../../service/groups/directory/locations.ts';

export const gib = 1024 ** 3;
export const nowMs = 1e12;

/** `groups` has each group's overrides, of itself and of its report. */
export function surveyOf(groups, given) {
  const locations = given.map((each, database) => ({
    database,
    group: 0,
    region: '',
    movedMs: 0,
    writesPerSecond: 0,
    writesPerHour: 3600 * (each?.writesPerSecond ?? 0),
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
  const index = new Locations();
  for (const location of locations) index.put(location.database, location);
  return { groups: groups.map(describe), locations: index, nowMs };
}
