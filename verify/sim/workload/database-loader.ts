/** Loads a database in steps, as a restore does, with repeated and premature steps in between. */
import type { Random } from '../../../base/random.ts';
import { KvorumCallError } from '../../../client/core/index.ts';
import type { CatalogClient } from '../../../client/core/index.ts';
import { encodeKey, type LoadCommand } from '../../../api/model/index.ts';
import {
  encodeRecord,
  encodeRecords,
  firstSlot,
  textOfBytes,
  userDataPrefix,
} from '../../../storage/index.ts';
import { between, chance, pick } from '../seeded-random.ts';
import { ignoreCallError } from './single-call.ts';

const expireInMsMax = 3000;
/** The load replaces it. */
const versionstamp = '0'.repeat(19) + '1';

export type LoaderDeps = {
  readonly client: CatalogClient;
  readonly random: Random;
  /** The cluster's log time. */
  readonly now: () => number;
  /** Repeats the call until it succeeds. */
  readonly retry: (call: () => Promise<void>) => Promise<void>;
  /** Runs between two steps. */
  readonly interlude: () => Promise<void>;
};

/** Returns false if it leaves the database staged, for the leader to drop. */
export async function loadDatabase(
  { id, name }: { readonly id: string; readonly name: string },
  deps: LoaderDeps,
): Promise<boolean> {
  const { client, random, retry, interlude } = deps;
  const actions: LoadCommand['action'][] = [
    { kind: 'begin', name },
    ...Array.from({ length: pick(random, [0, 1, 3]) }, () => drawRecords(deps)),
    { kind: 'publish' },
  ];
  const steps = actions.map((action, step) => ({ id, step, action }));
  for (const step of steps) {
    await retry(async () => await client.loadDatabase(step).catch(ignoreDropped));
    if (step.action.kind === 'publish') break;
    if (chance(random, 0.08)) return false;
    await interlude();
    if (chance(random, 0.4)) await client.loadDatabase(pick(random, steps)).catch(ignoreCallError);
  }
  return true;
}

function drawRecords({ random, now }: LoaderDeps): LoadCommand['action'] {
  const names = ['c', 'own', 'r', 'x'].filter(() => chance(random, 0.7));
  const records = names.map((name) => {
    const key =
      userDataPrefix(firstSlot) + textOfBytes(encodeKey([name, `${pick(random, [0, 1, 2])}`]));
    const bytes = Buffer.alloc(8);
    bytes.writeUInt32LE(Math.floor(random.next() * 1e6));
    const deadline = Math.floor(now() + between(random, 0, expireInMsMax));
    const expiresAt = chance(random, 0.3) ? deadline : undefined;
    return [key, encodeRecord({ encoding: 'le64', bytes }, versionstamp, expiresAt)] as const;
  });
  return { kind: 'records', chunk: encodeRecords(records) };
}

/** A wall clock that jumps ahead makes the leader drop a load that is still going on. */
export function ignoreDropped(error: unknown): void {
  const code = error instanceof KvorumCallError ? error.code : undefined;
  if (code !== 'DATABASE_NOT_FOUND' && code !== 'ALREADY_EXISTS') throw error;
}
