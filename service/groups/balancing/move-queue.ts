/** The planned moves that have not begun. A few run at a time, so a change of plan has little to cancel. */
import type { groupWire as wire } from '../../../storage/index.ts';
import type { Locations } from '../directory/locations.ts';
import { Projection, type PlannedMove, type Survey } from './projection.ts';

/** The open moves out of one group, and into one group. Half have a sender, and the others begin or end meanwhile. */
const openPerGroupMax = 8;
/** Including the moves that are stalled. */
const openMax = 256;

/** Such databases move one at a time. Together they would end no sooner, and their writes could outrun the link. */
const largeBytes = 256 * 1024 * 1024;

export class MoveQueue {
  #waiting: readonly PlannedMove[];
  readonly #surveyed: Projection;

  constructor(survey: Survey, moves: readonly PlannedMove[]) {
    this.#surveyed = new Projection(survey);
    this.#waiting = moves;
  }

  get waiting(): readonly PlannedMove[] {
    return this.#waiting;
  }

  /** Removes and returns the moves that may begin now. The moves of the `stalled` databases take no place. */
  take(locations: Locations, stalled: ReadonlySet<number>): readonly PlannedMove[] {
    const { moving } = locations;
    const open = moving.filter(({ database }) => !stalled.has(database));
    const due = new Set<PlannedMove>();
    const outdated = new Set<PlannedMove>();
    for (const move of this.#waiting) {
      const { location, to } = move;
      if (moving.length + due.size >= openMax || !this.#hasPlace(open, move)) continue;
      if (locations.find(location.database)?.revision === location.revision) {
        due.add(move);
        open.push({ ...location, target: to });
      } else outdated.add(move);
    }
    if (due.size + outdated.size > 0)
      this.#waiting = this.#waiting.filter((move) => !due.has(move) && !outdated.has(move));
    return [...due];
  }

  #hasPlace(open: readonly wire.Residence[], { location, to }: PlannedMove): boolean {
    const rivals = open.filter(({ group, target }) => group === location.group || target === to);
    return (
      rivals.length < openPerGroupMax &&
      !(this.#isLarge(location) && rivals.some((each) => this.#isLarge(each)))
    );
  }

  #isLarge(location: wire.Residence): boolean {
    return this.#surveyed.loadOf(location).bytes >= largeBytes;
  }
}
