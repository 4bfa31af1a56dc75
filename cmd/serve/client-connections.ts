/** Limits the connections of a node's client ports, and warns while connections are refused. */
import { connectionsMax } from '../../api/index.ts';
import type { NodeWarning } from '../../api/index.ts';
import type { Clock } from '../../base/clock.ts';
import { limitWithin } from '../../base/fair-share.ts';
import type { Logger } from '../../base/logger.ts';
import { ConnectionGate } from '../../net/index.ts';
import type { ConnectionCounts } from '../../net/index.ts';
import { clientConnectionsWithin, readDescriptorLimit } from './descriptor-limit.ts';

/** The warning lasts this long after the last refusal. */
const warningMs = 60_000;

export function makeGate(clock: Clock, logger: Logger): ConnectionGate {
  const descriptorLimit = readDescriptorLimit();
  const clientConnectionsMax = clientConnectionsWithin(descriptorLimit);
  if (clientConnectionsMax < connectionsMax) {
    logger.warn(
      { descriptorLimit, clientConnectionsMax },
      'the limit on open files bounds the number of client connections; raise it with ulimit -n or LimitNOFILE',
    );
  }
  return new ConnectionGate(clientConnectionsMax, clock);
}

export class ConnectionWatch {
  /** The most connections that one database can have on a port. */
  readonly limit: number;
  readonly #gate: Pick<ConnectionGate, 'counts'>;
  readonly #clock: Clock;
  #seenRefusals = 0;
  #warnsUntil = -Infinity;

  constructor(gate: Pick<ConnectionGate, 'counts' | 'connectionsMax'>, clock: Clock) {
    this.limit = Math.min(connectionsMax, Math.floor(limitWithin(gate.connectionsMax)));
    this.#gate = gate;
    this.#clock = clock;
  }

  get counts(): ConnectionCounts {
    return this.#gate.counts;
  }

  /** The log of warnings reads this every second. */
  get warning(): NodeWarning | undefined {
    const [now, { refusals }] = [this.#clock.monotonic(), this.counts];
    if (refusals !== this.#seenRefusals) this.#warnsUntil = now + warningMs;
    this.#seenRefusals = refusals;
    if (now >= this.#warnsUntil) return undefined;
    const remedy = this.limit < connectionsMax ? ', or raise the limit on open files' : '';
    return {
      code: 'CONNECTIONS_REFUSED',
      message: `clients were refused in the last minute, because they have too many connections to this node. Restart the program that opens clients without closing them${remedy}`,
    };
  }
}
