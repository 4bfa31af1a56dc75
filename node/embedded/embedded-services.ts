/**
 * A single-node cluster without listeners, whose services a client in the same process calls directly. A fatal error
 * stops the node, never the process.
 */
import type { TestTime } from '../../base/clock.ts';
import { reasonOf } from '../../base/errors.ts';
import type { WriteOutcome } from '../../base/errors.ts';
import type { LogFields, Logger } from '../../base/logger.ts';
import { ClientServices, InProcessServer, noDialer } from '../../rpc/index.ts';
import { embeddedGuard } from '../../service/index.ts';
import { NodeEndedError } from '../../api/index.ts';
import type { ClientConnection } from '../../net/index.ts';
import { isStateDamage } from '../../storage/index.ts';
import { defaultSettings } from '../default-settings.ts';
import { startNode, type NodeParts } from '../node.ts';
import type { NodePorts, NodeSettings } from '../ports.ts';

/**
 * The defaults of `kvorum start --name n1`, so that a server can use the directory later. Nothing listens on these
 * addresses.
 */
export const self = { name: 'n1', grpcAddress: '127.0.0.1:4513', peerAddress: '127.0.0.1:4514' };

const settings: NodeSettings = {
  ...defaultSettings,
  ...self,
  version: 'embedded',
  isEmbedded: true,
  admission: { kind: 'bootstrap', initialCluster: new Map([[self.name, self.peerAddress]]) },
};

const damageAdvice =
  '. Close the database and open it again, which rebuilds the state if the log allows it. If this error returns, restore the ' +
  'directory from a copy, or see "Salvage the last copy" in docs/operations/runbook.md.';

/** Receives each log line of the node. Must not throw. */
export type EmbeddedLog = (
  level: 'error' | 'warn' | 'info',
  message: string,
  fields: LogFields,
) => void;

export type EmbeddedNode = {
  /** Only a node in memory has one. */
  readonly time?: TestTime;
  /** Connects to the node's services. After a fatal error every call fails with NODE_ENDED. See `embeddedGuard` for the token. */
  readonly connect: (token?: string) => ClientConnection;
  /**
   * Waits for `last`, during which the node still serves; then releases the node. The last user's `close` makes
   * everything durable and releases the directory. Never rejects; safe to call twice.
   */
  readonly close: (last?: Promise<void>) => Promise<void>;
};

type ServicesDeps = Pick<
  NodePorts,
  'dataDir' | 'clock' | 'random' | 'logger' | 'opened' | 'stats'
> & {
  /** Called once after a fatal error. It must close `opened`. */
  readonly end: (cause: unknown) => void;
  /** See `InProcessServerDeps`. */
  readonly whenReady?: () => Promise<void> | undefined;
};

type Services = {
  readonly server: InProcessServer;
  readonly parts: NodeParts;
  /** Throws `NodeEndedError` after a fatal error. */
  readonly requireRunning: () => void;
  readonly onFatal: (cause: unknown) => void;
};

/** Starts the node. If it rejects, the caller must close `deps.opened`. */
export async function startServices(
  overrides: Partial<NodeSettings>,
  deps: ServicesDeps,
): Promise<Services> {
  const { dataDir, clock, logger, opened } = deps;
  let failure: ((outcome: WriteOutcome) => NodeEndedError) | undefined;
  let server: InProcessServer | undefined;
  const onFatal = (cause: unknown): void => {
    if (failure !== undefined) return;
    logger.error({ err: cause }, 'fatal error, the node stops');
    const reason = reasonOf(cause);
    const advice = isStateDamage(cause) ? damageAdvice : '';
    const message = `the node in ${dataDir.directory} has ended: ${reason}${advice}`;
    failure = (outcome) => new NodeEndedError(message, outcome, { cause });
    server?.end(failure);
    deps.end(cause);
  };
  const ports = { ...deps, onFatal, hasFailed: () => failure !== undefined, dialer: noDialer };
  const parts = await startNode({ ...settings, ...overrides }, ports);
  const { gateway, requests, streams } = parts;
  const { watches: watch, lists, changes, queues } = streams;
  // A process that can open the directory has full access, regardless of tokens.
  const services = new ClientServices({
    gateway,
    requests,
    watch,
    lists,
    changes,
    queues,
    guard: embeddedGuard(() => gateway.state, parts.tokenTime),
    clock,
    onBug: onFatal,
  });
  server = new InProcessServer({ clock, handlers: services.handlers, whenReady: deps.whenReady });
  const requireRunning = (): void => {
    if (failure !== undefined) throw failure('not-applied');
  };
  requireRunning();
  opened.add(() => streams.stop());
  return { server, parts, requireRunning, onFatal };
}

export function loggerOf(log: EmbeddedLog, own: LogFields = {}): Logger {
  return {
    error: (fields, message) => log('error', message, { ...own, ...fields }),
    warn: (fields, message) => log('warn', message, { ...own, ...fields }),
    info: (fields, message) => log('info', message, { ...own, ...fields }),
    // Debug lines are only of use to Kvorum's developers.
    debug: () => undefined,
    child: (fields) => loggerOf(log, { ...own, ...fields }),
  };
}
