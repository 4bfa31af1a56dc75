/**
 * The cluster version: a replicated number that enables new log entries and stored formats (N-6). Apply depends on it,
 * never on the running build, so mixed builds compute the same state. It never decreases (model/version.ts).
 */
import type { Term } from '../../base/brand.ts';
import { CorruptionError, NewerVersionError } from '../errors.ts';
import type { Effects } from './effects.ts';
import { noWrites } from './effects.ts';
import type { KeyText } from './model/keyspace.ts';
import { metaVersionKey } from './model/keyspace.ts';
import type { RaiseClusterVersionCommand } from './model/command.ts';
import { firstClusterVersion, latestClusterVersion } from '../../api/model/index.ts';

export class ClusterVersion {
  #current: number;

  /** Throws `CorruptionError` for a malformed stored version, and `NewerVersionError` for an unsupported one. */
  constructor(get: (key: KeyText) => string | undefined) {
    const text = get(metaVersionKey);
    if (text !== undefined && !/^[1-9]\d{0,8}$/.test(text)) {
      throw new CorruptionError('the stored cluster version is malformed');
    }
    this.#current = text === undefined ? firstClusterVersion : supported(Number(text));
  }

  get current(): number {
    return this.#current;
  }

  /** Throws `NewerVersionError` for an unsupported version; the node must then stop (N-7). */
  raise(command: RaiseClusterVersionCommand, entry: { readonly term: Term }): Effects {
    if (command.term !== entry.term || command.version <= this.#current) {
      return { result: undefined, writes: noWrites };
    }
    this.#current = supported(command.version);
    return { result: undefined, writes: new Map([[metaVersionKey, String(this.#current)]]) };
  }
}

function supported(version: number): number {
  if (version <= latestClusterVersion) return version;
  throw new NewerVersionError(
    `the cluster version is ${version}, and this build of Kvorum supports at most ${latestClusterVersion}; upgrade this node`,
  );
}
