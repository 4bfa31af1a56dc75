/**
 * An open database does not keep the process alive: its timers and sockets are unreferenced, and `ProcessHold` keeps
 * the process running only while a call is pending.
 */
import { ProcessHold, SystemClock, SystemRandom } from '../base/system.ts';
import {
  AdminClient,
  Channel,
  ClusterPin,
  isNonGrpcServer,
  KvorumCallError,
  KvorumClient,
  QueueClient,
} from './core/index.ts';
import { Calls } from './internal/calls.ts';
import { Kv } from './kv.ts';
import { memoryPath, resolveTarget } from './target.ts';
import type { KvTarget, OpenKvOptions, OpenPathOptions } from './target.ts';

const timeoutMsDefault = 10_000;
/** The gRPC status code. */
const unimplemented = 12;
/** About 35,000 years: a queue listener waits out any outage. */
const listenMsMax = 2 ** 50;

/** The optional members are for an embedded node. */
type ConnectDeps = {
  readonly hold: ProcessHold;
  readonly openChannel?: (endpoint: string) => Channel;
  readonly closeNode?: (last: Promise<void>) => Promise<void>;
};

/**
 * Opens a database. Given node addresses, it connects to their cluster: one is enough, and more allow failover. Given a
 * directory, it starts an embedded node in this process, which listens on no port.
 *
 * @example
 * const kv = await openKv({ endpoints: ['node1:4513', 'node2:4513'], token });
 * const local = await openKv('./data');
 *
 * @throws TypeError if `target` is neither a gRPC address nor a directory.
 * @throws KvorumCallError if no node is reachable or the token is rejected.
 * @throws Error with `code` `LOCKED` if the directory is open in another process. See docs/reference/errors.md for other codes.
 */
export async function openKv(target: KvTarget): Promise<Kv> {
  const options = resolveTarget(target);
  const hold = new ProcessHold();
  return await hold.until(
    'path' in options ? openDirectory(options, hold) : connect(options, { hold }),
  );
}

async function openDirectory(
  { path, log, ...options }: OpenPathOptions,
  hold: ProcessHold,
): Promise<Kv> {
  // Imported lazily, so that a client of a cluster loads no server code.
  const { openEmbeddedNode, openMemoryNode } = await import('../node/index.ts');
  const clock = new SystemClock({ isBackground: true });
  const deps = { clock, random: new SystemRandom(), log };
  const node = await (path === memoryPath ? openMemoryNode(deps) : openEmbeddedNode(path, deps));
  const dial = async (): Promise<ReturnType<typeof node.connect>> =>
    await Promise.resolve(node.connect());
  try {
    return await connect(
      { ...options, endpoints: [path] },
      {
        hold,
        openChannel: (endpoint) => new Channel(endpoint, {}, { clock, dial }),
        closeNode: node.close,
      },
    );
  } catch (error) {
    await node.close();
    throw error;
  }
}

/** Returns true if the response came from a web server or a node's HTTP port, not from Kvorum's gRPC listener. */
function isNotGrpcListener(error: KvorumCallError): boolean {
  return isNonGrpcServer(error) || (error.code === 'GRPC' && error.grpcCode === unimplemented);
}

async function connect(target: OpenKvOptions, deps: ConnectDeps): Promise<Kv> {
  const { endpoints, timeoutMs = timeoutMsDefault } = target;
  const options = { ...target, timeoutMs, isBackground: true };
  const clock = new SystemClock({ isBackground: true });
  const pin = new ClusterPin(endpoints);
  const transport = new KvorumClient(options, { clock, pin, ...deps });
  try {
    // Checks that a node is reachable and accepts the token.
    await transport.get([], { consistency: 'eventual' });
  } catch (error) {
    transport.close();
    throw error instanceof KvorumCallError && isNotGrpcListener(error)
      ? new TypeError(
          `${endpoints.join(', ')} speaks HTTP but is no gRPC listener of Kvorum; use the gRPC port, by default the HTTP port + 1`,
          { cause: error },
        )
      : error;
  }
  const calls = new Calls({ timeoutMs }, { transport, clock, ...deps });
  const queues = { ...options, timeoutMs: listenMsMax };
  const admin = new AdminClient(queues, { clock, pin });
  calls.closing.addEventListener('abort', () => admin.close());
  return new Kv(calls, new QueueClient(queues, { admin, clock, pin, ...deps }));
}

/**
 * Opens the database at a KV Connect URL. Resolves to undefined if no Kvorum node is found there: the caller then leaves
 * the URL to Deno, which opens it or reports the failure in its own words.
 */
export async function openUrl(url: string, options: OpenUrlOptions): Promise<Kv | undefined> {
  const { token, env } = options;
  const { protocol, hostname, port } = new URL(url);
  const named = url === env('DENO_KV_DEFAULT_PATH') ? env('KVORUM_ENDPOINT') : undefined;
  const next = Number(port || (protocol === 'https:' ? 443 : 80)) + 1;
  const endpoints = named ? named.split(',') : [`${protocol}//${hostname}:${next}`];
  return await openKv({ endpoints, ...(token !== undefined && { token }) });
}

type OpenUrlOptions = {
  readonly token: string | undefined;
  /** Reads an environment variable. Returns undefined, without a prompt, if that is not permitted. */
  readonly env: (name: string) => string | undefined;
};
