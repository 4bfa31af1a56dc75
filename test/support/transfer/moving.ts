/** A hosted source and an empty database of a shared cluster, with the commands that move data between them. */
import { afterAll, beforeAll, onTestFinished } from 'vitest';
import { SystemClock } from '../../../base/system.ts';
import { AdminClient, CatalogClient } from '../../../client/core/index.ts';
import { openKv } from '../../../client/index.ts';
import { listEntries, openDatabase } from '../../../tools/transfer/database.ts';
import { encodings } from '../../../tools/transfer/index.ts';
import { clusterToken, startKvCluster } from '../cluster/kv-cluster.ts';
import { HostedSource, sourceToken } from './hosted-source.ts';
import { runTransfer } from './run-command.ts';

const clock = new SystemClock();
const textOf = (key, encoding, bytes) =>
  `${Buffer.from(key).toString('hex')} ${encoding} ${Buffer.from(bytes).toString('base64')}`;

export function shareMoving() {
  let cluster;
  let count = 0;
  beforeAll(async () => {
    cluster = await startKvCluster({ count: 1 });
  });
  afterAll(async () => await cluster.close());
  return async () => {
    const { endpoint, httpUrl } = await cluster.waitForLeader();
    const name = `moving${(count += 1)}`;
    const options = { endpoints: [endpoint], timeoutMs: 30_000 };
    const admin = new AdminClient(options, { clock });
    await new CatalogClient(admin).createDatabase({ name, id: crypto.randomUUID() });
    admin.close();
    const hosted = await HostedSource.start();
    const kv = await openKv({ ...options, database: name });
    const database = openDatabase({ ...options, database: name }, { clock });
    onTestFinished(() => void [hosted[Symbol.dispose](), kv.close(), database.close()]);
    const run = (...args) => {
      const token = args.some((arg) => arg.startsWith(httpUrl)) ? clusterToken : sourceToken;
      const environment = { KVORUM_SOURCE_TOKEN: token };
      return runTransfer([...args, '--db', name, '--endpoint', endpoint], { environment });
    };
    /** Returns each stored entry as text, with its versionstamp if asked. */
    const stored = async (withStamps = false) => {
      const texts = [];
      for await (const page of listEntries(database, new Uint8Array()))
        for (const { key, value, versionstamp } of page) {
          const text = textOf(key, encodings.indexOf(value.encoding), value.bytes);
          texts.push(withStamps ? `${text} ${versionstamp.join()}` : text);
        }
      return texts;
    };
    return {
      hosted,
      kv,
      database,
      run,
      stored,
      /** The cluster's default database, as another source. */
      other: { url: httpUrl, open: () => openKv(options) },
      path: (file) => `${cluster.directory}/${name}-${file}`,
      sync: (...flags) => run('import', hosted.url, '--sync', ...flags),
      verify: (...flags) => run('import', hosted.url, '--verify', ...flags),
      wanted: () => hosted.entries.map(({ key, encoding, value }) => textOf(key, encoding, value)),
    };
  };
}
