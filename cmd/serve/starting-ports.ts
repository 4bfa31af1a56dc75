/**
 * Holds the client ports while the process has no node that serves: before the first run, and between two runs. The ports
 * say what the node waits for, which a wait states in the field `waitsFor` of its log line (see `Logger`).
 */
import type { Clock } from '../../base/clock.ts';
import type { LogFields, Logger } from '../../base/logger.ts';
import { ConnectionGate } from '../../net/index.ts';
import { OpenResources } from '../../node/index.ts';
import { openStartingGrpc, openStartingHttp } from '../../rpc/index.ts';
import type { NodeConfig } from '../config/config.ts';
import { formatAddress } from '../input/address.ts';
import { clientConnectionsWithin, readDescriptorLimit } from './descriptor-limit.ts';
import { renewClientCertificate } from './node-credentials.ts';

/** How long a request in transit may take to arrive and get its refusal. */
const drainMs = 2000;
/** A stock gRPC client waits for a closed port, but fails at a refusal. So an ordinary restart leaves that port closed. */
const ordinaryStartMsMax = 10_000;

export class StartingPorts {
  /** The node must log to this logger. */
  readonly logger: Logger;
  readonly #clock: Clock;
  #waitsFor = '';
  #opened: OpenResources | undefined;
  #openGrpc: (() => void) | undefined;

  constructor(clock: Clock, logger: Logger) {
    this.#clock = clock;
    this.logger = observed(logger, ({ waitsFor }, level) => {
      if (typeof waitsFor !== 'string') return;
      this.#waitsFor = waitsFor;
      // The steps of every start are logged at this level.
      if (level !== 'debug') this.#openGrpc?.();
    });
  }

  /** Opens the ports unless they are open. Never rejects. */
  async hold(config: NodeConfig, waitsFor: string): Promise<void> {
    this.#waitsFor = waitsFor;
    if (this.#opened !== undefined) return;
    const opened = (this.#opened = new OpenResources());
    const { name, tls, corsOrigins } = config;
    const { logger } = this;
    const clock = this.#clock;
    const gate = new ConnectionGate(clientConnectionsWithin(readDescriptorLimit()), clock);
    const deps = { starting: () => ({ name, waitsFor: this.#waitsFor }), clock, gate };
    const renewal = { clock, logger, onRenewed: undefined };
    // The start goes on, because it may find the better explanation: that another process has the data directory.
    const warn = (err: unknown): void => logger.warn({ err }, 'a client port cannot be opened yet');
    const ofGrpc = new OpenResources();
    const openGrpc = async (): Promise<void> => {
      const grpc = await openStartingGrpc({ address: formatAddress(config.grpc), tls }, deps);
      ofGrpc.add(() => void grpc.stop(drainMs));
      renewClientCertificate(config, [grpc], { ...renewal, opened: ofGrpc });
    };
    let opening: Promise<void> | undefined;
    this.#openGrpc = () => void (opening ??= openGrpc().catch(warn));
    const timer = clock.after(ordinaryStartMsMax, () => this.#openGrpc?.());
    opened.add(async () => {
      timer.cancel();
      await opening;
      await ofGrpc.close();
    });
    try {
      const address = formatAddress(config.http);
      const http = await openStartingHttp({ address, tls, corsOrigins }, deps);
      opened.add(async () => await http.releasePort(drainMs));
      renewClientCertificate(config, [http], { ...renewal, opened });
    } catch (error) {
      warn(error);
    }
  }

  /** Resolves once the addresses are free. The connections drain afterwards, so that no client can delay the start. */
  readonly release = async (): Promise<void> => {
    const opened = this.#opened;
    this.#opened = undefined;
    this.#openGrpc = undefined;
    await opened?.close();
  };
}

/** `onLine` also sees the lines below the log level. */
function observed(logger: Logger, onLine: (fields: LogFields, level: string) => void): Logger {
  const at =
    (level: 'error' | 'warn' | 'info' | 'debug'): Logger['info'] =>
    (fields, message) => {
      onLine(fields, level);
      logger[level](fields, message);
    };
  return {
    error: at('error'),
    warn: at('warn'),
    info: at('info'),
    debug: at('debug'),
    audit: (fields, message) => logger.audit?.(fields, message),
    child: (fields) => observed(logger.child(fields), onLine),
  };
}
