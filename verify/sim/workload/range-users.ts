/** Draws the users of the keys in range-script.ts: clients, a blob writer and reader, a watcher and a change reader. */
import { chance, isWorkloadEnabled, pick, streamOf } from '../seeded-random.ts';
import type { Cluster } from '../cluster.ts';
import type { ClientOracle } from '../oracle/client-oracle.ts';
import type { Plan } from '../plan.ts';
import type { Findings } from '../world/findings.ts';
import { BlobReader } from './blob-reader.ts';
import { BlobWriter } from './blob-writer.ts';
import { ChangeReader } from './change-reader.ts';
import { Client } from './client.ts';
import type { User } from './client.ts';
import { drawRange, rangeKeys, RangeScript } from './range-script.ts';
import { SessionWriter } from './session-writer.ts';
import { Watcher } from './watcher.ts';

/** Above the numbers of all other clients. */
const numbers = { plain: 11, session: 12, blobWriter: 13, blobReader: 14 };
const timing = { thinkMs: 250, timeoutMs: 1500, deadlineMs: 1500 };

export type RangeUsers = {
  readonly clients: readonly User[];
  readonly watchers: readonly Watcher[];
  readonly changeReaders: readonly ChangeReader[];
  readonly blobReader?: BlobReader;
};

export function drawRangeUsers(
  { seed, session, regions }: { readonly seed: number } & Plan,
  deps: { readonly cluster: Cluster; readonly oracle: ClientOracle; readonly findings: Findings },
): RangeUsers {
  if (!isWorkloadEnabled(seed, 'ranges and blobs')) {
    return { clients: [], watchers: [], changeReaders: [] };
  }
  const { model, catalog } = deps.oracle;
  const script = new RangeScript(streamOf(seed, 'ranges'));
  const depsOf = (name: string | number) => ({
    ...deps,
    model,
    catalog,
    script,
    random: streamOf(seed, `range user ${name}`),
  });
  const clientOf = (number: number, writer?: SessionWriter): Client =>
    new Client({ ...timing, number }, { ...depsOf(number), writer, onCompleted: () => undefined });
  if (regions !== undefined)
    return { clients: [clientOf(numbers.plain)], watchers: [], changeReaders: [] };
  const { random } = depsOf('plan');
  const blobReader = new BlobReader(numbers.blobReader, depsOf('blob reader'));
  const watched = Array.from({ length: pick(random, [1, 3]) }, () => pick(random, rangeKeys));
  const { start, end } = drawRange(random);
  const feed = { range: { start, end: `${end}\0` }, rangeDeletes: chance(random, 0.6) };
  return {
    clients: [
      clientOf(numbers.plain),
      clientOf(numbers.session, new SessionWriter(session, depsOf('session'))),
      new BlobWriter(numbers.blobWriter, {
        ...depsOf('blob writer'),
        client: clientOf(numbers.blobWriter),
      }),
      blobReader,
    ],
    watchers: [new Watcher({ name: 'range watcher', keys: watched, restMs: 100 }, depsOf('watch'))],
    changeReaders: [new ChangeReader({ ...feed, name: 'range change reader' }, depsOf('feed'))],
    blobReader,
  };
}
