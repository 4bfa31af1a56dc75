/** Opens a live server as a source. */
import { findRoute, KvorumCallError } from '../../client/core/index.ts';
import { openDatabase } from './database.ts';
import { TransferError } from './errors.ts';
import type { Pages, Source } from './item.ts';
import { readKvConnect, type ConnectOptions } from './kv-connect.ts';
import { readIntact } from './salvage.ts';

/** A Kvorum is read through its own calls at the URL, which have what KV Connect lacks. */
export async function openUrl(url: URL, options: ConnectOptions): Promise<Source> {
  const { token, timeoutMs, clock, prefix, notes } = options;
  const source = { name: url.origin + url.pathname, isRepeatable: false };
  const route = await findRoute({ urls: [url], named: [], token, timeoutMs }, clock);
  if (route.kind === 'route') {
    const { endpoints, pin } = route;
    const database = openDatabase(
      { endpoints, database: route.database, token, timeoutMs },
      { clock, pin },
    );
    const read = async function* (): Pages {
      try {
        yield* readIntact(database, prefix, notes);
      } catch (error) {
        // Otherwise it would be taken for a failure of the target.
        throw error instanceof KvorumCallError
          ? new TransferError('SOURCE_UNREACHABLE', error.message)
          : error;
      }
    };
    // A proxy may pass only the paths of KV Connect.
    const isPassed = await database.kv.read([]).then(
      () => true,
      (error: unknown) => !(error instanceof KvorumCallError && error.code === 'GRPC'),
    );
    if (isPassed) return { ...source, read, close: () => database.close() };
    database.close();
  }
  return { ...source, read: () => readKvConnect(url, options), close: () => undefined };
}
