/** Gives a run of `bench` keys of its own, because the database may hold an application's data. */
import { encodeKey } from '../../api/model/index.ts';
import { reasonOf } from '../../base/errors.ts';
import type { Random } from '../../base/random.ts';
import type { ClusterClient } from '../../client/core/index.ts';
import { CommandError } from '../common/errors.ts';
import { exitCodes } from '../exit-codes.ts';

/** The deletion must outlast an election, and the backlog that the load has left. */
const deletionMs = 30_000;

type Deps = {
  readonly client: Pick<ClusterClient, 'atomic'>;
  readonly random: Random;
  readonly database: string | undefined;
};

/** Calls `run` with a new encoded prefix, and then deletes that prefix, however `run` ends. */
export async function withOwnKeys(
  run: (prefix: Uint8Array) => Promise<void>,
  { client, random, database }: Deps,
): Promise<void> {
  const parts = ['kvorum.bench', `r${Math.floor(random.next() * 2 ** 48).toString(36)}`];
  const prefix = encodeKey(parts);
  const [key, end] = [Uint8Array.of(...prefix, 0), Uint8Array.of(...prefix, 0xff)];
  const deletion = { checks: [], mutations: [{ kind: 'deleteRange', key, end }] } as const;
  // A caller who could not delete the keys afterwards fails here, before any key is written.
  await client.atomic(deletion);
  try {
    await run(prefix);
  } finally {
    await client
      .atomic(deletion, { exactlyOnce: true, timeoutMs: deletionMs })
      .catch((error: unknown) => {
        const option = database === undefined ? '' : ` --db ${database}`;
        throw new CommandError(`failed to delete the benchmark's entries: ${reasonOf(error)}`, {
          exitCode: exitCodes.otherError,
          code: 'CLEANUP_FAILED',
          hint: `to delete them, run kvorum kv delete --prefix ${parts.join('/')}${option}`,
        });
      });
  }
}
