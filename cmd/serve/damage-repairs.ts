/** Prepares the next run of a node whose last one ended on damage. */
import type { Clock } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import type { Random } from '../../base/random.ts';
import { giveUpDirectory, needsNewIdentity, OpenResources, repairState } from '../../node/index.ts';
import { networkDialer } from '../../rpc/index.ts';
import { DamagedLogError, isUnderRepair, lockDirectory } from '../../storage/index.ts';
import type { CorruptionError, Disk } from '../../storage/index.ts';
import type { NodeConfig } from '../config/config.ts';
import { formatAddress } from '../input/address.ts';
import { admissionOf } from './compose.ts';
import { startPeerSecurity } from './node-credentials.ts';

/** Restarts on the same state per day. After that it is rebuilt, which has a limit of its own. */
const restartsMax = 20;
const copiesMax = 64;
const dayMs = 24 * 60 * 60 * 1000;

type Deps = {
  readonly disk: Disk;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly signal: AbortSignal;
};

export class DamageRepairs {
  /** The records, blocks and logs that this process has repaired. */
  count = 0;
  readonly #deps: Deps;
  readonly #copies = new Map<string, string>();
  #restartedAt: readonly number[] = [];

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  readonly keep = (key: string, copy: string): void => {
    const [oldest = ''] = this.#copies.keys();
    if (this.#copies.size === copiesMax) this.#copies.delete(oldest);
    this.#copies.set(key, copy);
  };

  /** Rejects if the node cannot run again. */
  async repair(config: NodeConfig, damage: CorruptionError): Promise<void> {
    const { clock, logger } = this.#deps;
    const now = clock.monotonic();
    this.#restartedAt = [...this.#restartedAt.filter((at) => now - at < dayMs), now];
    const mayRestore = this.#restartedAt.length <= restartsMax;
    if (mayRestore && isUnderRepair(damage) && (await damage.repair)) return;
    // The start repairs the log, because its peers may need this node's entries meanwhile.
    if (mayRestore && damage instanceof DamagedLogError) return;
    const opened = new OpenResources();
    try {
      const { callPeer } = networkDialer(
        startPeerSecurity(config, { clock, logger, opened, onRenewed: undefined }),
        { clock, logger },
      );
      const options = {
        directory: config.dataDirectory,
        name: config.name,
        damage,
        mayRestore,
        autoHeal: config.autoHeal,
        copies: this.#copies,
      };
      const deps = { ...this.#deps, callPeer };
      const giveUp = async (error: unknown): Promise<void> => {
        if (!options.autoHeal || !needsNewIdentity(error)) throw error;
        opened.add(await lockDirectory(options.directory, deps.disk));
        await giveUpDirectory(
          {
            ...config,
            ...options,
            peerAddress: formatAddress(config.advertised.peer),
            admission: admissionOf(config),
            damage: error,
          },
          deps,
        );
      };
      if (needsNewIdentity(damage)) await giveUp(damage);
      else await repairState(options, deps).then((count) => void (this.count += count), giveUp);
    } finally {
      await opened.close();
    }
  }
}
