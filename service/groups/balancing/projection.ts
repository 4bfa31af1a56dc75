/** The groups as they will be after the moves in progress, and after the moves that a plan has added so far. */
import type { groupWire as wire } from '../../../storage/index.ts';
import type { SurveyedGroup } from './fitness.ts';
import type { Locations } from '../directory/locations.ts';

export type Survey = {
  readonly groups: readonly SurveyedGroup[];
  readonly locations: Locations;
  readonly nowMs: number;
};

export type Measure = 'writesPerSecond' | 'bytes';
export type Load = Readonly<Record<Measure, number>>;

export type PlannedMove = {
  readonly location: wire.Residence;
  readonly to: number;
  readonly reason: 'drain' | 'region' | 'disk' | 'writes' | 'size';
};

/** Less than this in a group is not worth a move. */
export const floors: Load = { writesPerSecond: 100, bytes: 256 * 1024 * 1024 };

export const secondsPerHour = 3600;

const noLoad: Load = { writesPerSecond: 0, bytes: 0 };

export type ProjectedGroup = Omit<SurveyedGroup, 'report'> & {
  report: wire.GroupReport | undefined;
  databaseCount: number;
};

export class Projection {
  readonly survey: Survey;
  readonly groups: readonly ProjectedGroup[];
  readonly moves: PlannedMove[] = [];
  /** By group, and then by database. */
  readonly #loads = new Map<number, ReadonlyMap<number, Load>>();

  constructor(survey: Survey) {
    const { groups, locations } = survey;
    this.survey = survey;
    this.groups = countDatabases(survey);
    for (const { number, report } of groups)
      this.#loads.set(
        number,
        new Map(report?.databases.map((each) => [each.database, toLoad(each)])),
      );
    for (const location of locations.moving)
      if (!location.isCancelled) this.#shift(location, location.target);
  }

  find(group: number | undefined): ProjectedGroup | undefined {
    return this.groups.find(({ number }) => number === group);
  }

  /** A database that its group does not list is among the smallest. */
  loadOf({ group, database }: wire.Residence): Load {
    return this.#loads.get(group)?.get(database) ?? noLoad;
  }

  add(move: PlannedMove): void {
    this.moves.push(move);
    this.#shift(move.location, move.to);
  }

  #shift(location: wire.Residence, to: number | undefined): void {
    const [source, target] = [this.find(location.group), this.find(to)];
    // Such a move does not advance.
    if (source?.report === undefined || target?.report === undefined) return;
    source.report = withLoad(source.report, this.loadOf(location), -1);
    target.report = withLoad(target.report, this.loadOf(location), 1);
    source.databaseCount -= 1;
    target.databaseCount += 1;
  }
}

export function countDatabases({ groups, locations }: Survey): readonly ProjectedGroup[] {
  return groups.map((group) => ({ databaseCount: locations.countIn(group.number), ...group }));
}

function toLoad({ writesPerHour = 0, bytes }: wire.DatabaseLoad): Load {
  return { writesPerSecond: writesPerHour / secondsPerHour, bytes };
}

/** Data takes about twice its size on disk. */
function withLoad(report: wire.GroupReport, load: Load, sign: number): wire.GroupReport {
  return {
    ...report,
    writesPerSecond: report.writesPerSecond + sign * load.writesPerSecond,
    bytes: report.bytes + sign * load.bytes,
    diskFreeBytes: report.diskFreeBytes - 2 * sign * load.bytes,
  };
}

export function amountIn({ report }: SurveyedGroup, measure: Measure): number {
  return report?.[measure] ?? 0;
}

export function leastOf<Item>(
  items: readonly Item[],
  scoreOf: (item: Item) => number,
): Item | undefined {
  return items
    .map((item) => ({ item, score: scoreOf(item) }))
    .toSorted((a, b) => a.score - b.score)[0]?.item;
}
