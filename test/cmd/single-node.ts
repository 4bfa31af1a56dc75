/** An in-process single-node cluster, on free loopback ports and in a temporary directory. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Timer } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import { openNode } from '../../cmd/serve/compose.ts';
import type { RunningNode } from '../../cmd/serve/compose.ts';
import { resolveNodeConfig } from '../../cmd/config/config.ts';
import type { NodeConfig } from '../../cmd/config/config.ts';
import { createLogger } from '../../cmd/serve/logging.ts';
import { SystemClock } from '../../base/system.ts';
import { dialWaitMs } from '../../rpc/peer/directory-check.ts';
import { waitFor } from '../support/cluster/cluster-process.ts';
import { freePorts } from '../support/free-ports.ts';
import { seededRandom } from '../support/seeded-random.ts';

/** Real time, except that a new node does not wait for an earlier cluster to dial its address: these tests have none. */
export class QuickStartClock extends SystemClock {
  override after(delayMs: number, callback: () => void): Timer {
    return super.after(delayMs === dialWaitMs ? 0 : delayMs, callback);
  }
}

/** Returns the configuration of a single-node cluster in `directory`, on ports that are currently free. */
export async function singleNodeConfig(directory: string, nodeName = 'n1'): Promise<NodeConfig> {
  const [http, grpc, peer] = (await freePorts(3)).map((port) => `127.0.0.1:${port}`);
  const flags = { name: nodeName, data: directory, http, grpc, peer };
  const resolved = resolveNodeConfig({
    flags: new Map(Object.entries(flags).map(([name, value]) => [name, value ?? ''])),
    environment: {},
    file: undefined,
  });
  if (resolved.kind === 'invalid') throw new Error(resolved.problems.join('\n'));
  return resolved.config;
}

/** Returns a logger that collects its lines. */
export function captureLog(): { readonly logger: Logger; readonly lines: string[] } {
  const lines: string[] = [];
  const logger = createLogger({
    level: 'info',
    write: (line) => {
      lines.push(line);
    },
  });
  return { logger, lines };
}

export class SingleNode {
  readonly config: NodeConfig;
  readonly #directory: string;
  #node: RunningNode;

  private constructor(config: NodeConfig, directory: string, node: RunningNode) {
    this.config = config;
    this.#directory = directory;
    this.#node = node;
  }

  /** Starts the node and waits until it is the leader. Its ids follow from `seed`. */
  static async start(change: Partial<NodeConfig> = {}, seed = 1): Promise<SingleNode> {
    const directory = mkdtempSync(join(tmpdir(), 'kvorum-single-'));
    const config = { ...(await singleNodeConfig(join(directory, 'n1'), change.name)), ...change };
    const single = new SingleNode(config, directory, await open(config, seed));
    await single.waitUntilLeading();
    return single;
  }

  get node(): RunningNode {
    return this.#node;
  }

  get endpoint(): string {
    return `${this.config.grpc.host}:${this.config.grpc.port}`;
  }

  /** Closes the node and opens it again on the same data. */
  async restart(): Promise<void> {
    await this.#node.close();
    this.#node = await open(this.config);
    await this.waitUntilLeading();
  }

  async waitUntilLeading(): Promise<void> {
    await waitFor('the node to lead', () => (this.#node.status().leaseHeld ? true : undefined));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#node.close();
    rmSync(this.#directory, { recursive: true, force: true });
  }
}

async function open(config: NodeConfig, seed = 1): Promise<RunningNode> {
  return await openNode(config, {
    clock: new QuickStartClock(),
    random: seededRandom(seed),
    logger: captureLog().logger,
    onFatal: (error) => {
      throw error;
    },
    signal: new AbortController().signal,
  });
}
