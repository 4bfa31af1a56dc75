/** Opens a live server as a source. */
import { findRoute, isBareRefusal, KvorumCallError } from '../../client/core/index.ts';
import { readRange } from './connect/pages.ts';
import { ConnectServer, type ServerOptions } from './connect/server.ts';
import { openDatabase } from './database.ts';
import { TransferError } from './errors.ts';
import { keyAfter, rangeOf } from './item.ts';
import type { Cut, Notes, SourcePages, Source } from './item.ts';
import { readIntact } from './salvage.ts';

const weekMs = 7 * 86_400_000;

export type UrlOptions = ServerOptions & { readonly prefix: Uint8Array; readonly notes: Notes };

/** A Kvorum is read through its own calls at the URL, which have what KV Connect lacks. */
export async function openUrl(url: URL, options: UrlOptions): Promise<Source> {
  const { token, timeoutMs, clock, prefix, notes } = options;
  const server = new ConnectServer(url, options);
  const connected = openKvConnect(url, options, server);
  // Kvorum's own calls use no proxy. A firewall that drops them would only delay the command.
  if (await server.isForeignBehindProxy()) return connected;
  const find = (): ReturnType<typeof findRoute> =>
    findRoute({ urls: [url], named: [], token, timeoutMs }, clock);
  let route = await find();
  if (route.kind === 'silent' || (route.kind === 'other' && (route.status ?? 200) !== 200)) {
    // A proxy's status does not say whether the server is a Kvorum. Through KV Connect, a copy would lack expiries and queues.
    await connected.identify();
    route = await find();
  }
  if (route.kind !== 'route') return connected;
  const { endpoints, pin } = route;
  // The client retries each call until its timeout.
  const waitMs = Math.max(timeoutMs, Math.min(options.waitMsMax ?? Infinity, weekMs));
  const database = openDatabase(
    { endpoints, database: route.database, token, timeoutMs: waitMs },
    { clock, pin },
  );
  // A proxy may pass only the paths of KV Connect.
  const isPassed = await database.kv.read([]).then(
    () => true,
    (error: unknown) => !(isBareRefusal(error) && error.code === 'GRPC'),
  );
  if (!isPassed) {
    database.close();
    return connected;
  }
  const tell = (): void => options.onWait?.('waiting for the source: it does not respond');

  const read = async function* (startsAfter?: Uint8Array): SourcePages {
    let timer = clock.after(timeoutMs, tell);
    try {
      for await (const page of readIntact({ ...database, startsAfter }, prefix, notes)) {
        timer.cancel();
        yield page;
        timer = clock.after(timeoutMs, tell);
      }
    } catch (error) {
      // Otherwise it would be taken for a failure of the target.
      throw error instanceof KvorumCallError
        ? new TransferError('SOURCE_UNREACHABLE', error.message)
        : error;
    } finally {
      timer.cancel();
    }
  };
  const close = (): void => {
    database.close();
    connected.close();
  };
  const { name, identify } = connected;
  return { name, identify, isRepeatable: false, read, readAfter: read, close };
}

export function openKvConnect(
  url: URL,
  options: UrlOptions,
  server = new ConnectServer(url, options),
): Required<Omit<Source, 'position'>> {
  const { prefix, notes } = options;
  const name = url.origin + url.pathname;
  const [first, end] = rangeOf(prefix);
  const read = async function* (start: Uint8Array, cuts?: readonly Cut[]): SourcePages {
    let isFirst = start === first;
    for await (const page of readRange(server, { start, end }, cuts)) {
      notes.add(
        'KV Connect transfers no expiry times or queued messages: entries expire only as kvorum import --expire says',
      );
      if (!isFirst) {
        notes.add(
          'KV Connect reads page by page: if the source was written to meanwhile, the entries are not from one state',
        );
      }
      isFirst = false;
      yield page;
    }
  };
  return {
    name,
    isRepeatable: false,
    hasNoExpiries: true,
    hasNoQueues: true,
    cost: server.cost,
    identify: async () => {
      const id = await server.findDatabaseId();
      // denokv has this id for every database.
      return /^[0-]*$/.test(id) ? name : `the database ${id}`;
    },
    read: () => read(first),
    readAfter: (key) => read(keyAfter(key)),
    readSorted: (cuts) => read(first, cuts),
    close: () => server.close(),
  };
}
