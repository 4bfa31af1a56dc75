/** What a move must keep: entries that never change, and the order of versionstamps. */
import type { Entry } from '../../sim/linearizability/index.ts';
import { findLoss } from '../checks/linearizability.ts';
import { resultOf } from '../checks/moves.ts';
import type { CheckResult } from '../record.ts';
import { Loops } from './pacing.ts';
import { probeWrite } from './probes.ts';
import { listAll, rangeOf } from './store.ts';
import type { Store } from './store.ts';

const pauseMs = 250;
/** With these entries and those of the index and bulk workloads, a copy takes several batches. */
const ballast = { commits: 10, length: 100 };

export class MovedDataWorkload extends Loops {
  /** Of one writer's consecutive commits. */
  readonly versionstamps: string[] = [];
  readonly #entries: readonly Entry[];

  private constructor(store: Store, entries: readonly Entry[]) {
    super();
    this.#entries = entries;
    this.repeat(async () => {
      const result = await store.atomic(probeWrite);
      if (result.kind === 'committed') this.versionstamps.push(result.versionstamp);
    }, pauseMs);
  }

  /** The cluster must be healthy. */
  static async start(store: Store): Promise<MovedDataWorkload> {
    const entries: Entry[] = [];
    for (let batch = 0; batch < ballast.commits; batch += 1) {
      const mutations = Array.from(
        ballast,
        (_, at) => ({ kind: 'set', key: `ballast/${batch}/${at}`, value: `v${at}` }) as const,
      );
      const result = await store.atomic({ checks: [], mutations });
      if (result.kind !== 'committed') throw new Error(`cannot write: ${JSON.stringify(result)}`);
      for (const { key, value } of mutations)
        entries.push({ key, value, versionstamp: result.versionstamp });
    }
    return new MovedDataWorkload(store, entries);
  }

  async checkBallast(stores: readonly Store[]): Promise<CheckResult> {
    const found: Entry[] = [];
    for await (const entry of listAll(stores, rangeOf('ballast/'))) found.push(entry);
    const loss = findLoss(
      { space: 'ballast', entries: this.#entries, unknownKeys: new Set() },
      found,
    );
    return resultOf('ballast', loss === undefined ? [] : [loss], [
      found.length,
      'entries kept their values and versionstamps',
    ]);
  }
}
