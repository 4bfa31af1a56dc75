/** The signing keys and issuers of the catalog. The proposer validates a key: apply only compares texts, so it needs no cryptography (N-1). */
import type { DatabaseNumber } from '../../../base/brand.ts';
import { signingKeysMax } from '../../../api/model/index.ts';
import type { Engine } from '../../engine/engine.ts';
import { noWrites, type Effects, type Writes } from '../effects.ts';
import type {
  AddSigningKeyCommand,
  ChangeIssuerCommand,
  RemoveSigningKeyCommand,
} from '../model/catalog-command.ts';
import { keyRingsPrefix, textOfWord, wordAt, type KeyText } from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import { forEachRecord } from '../scan/engine-scan.ts';
import { effectsOf } from './catalog-effects.ts';
import { changeIssuer, issuerLimits } from './issuers.ts';
import {
  areRivals,
  decodeKeyRing,
  encodeKeyRing,
  isRetired,
  withRetired,
  type KeyRing,
  type StoredIssuer,
} from './key-ring.ts';

type Host = {
  isLive(database: DatabaseNumber): boolean;
  markRevoked(database: DatabaseNumber): void;
  markChanged(database: DatabaseNumber): void;
};

export class KeyRings {
  /** By database, including dropped databases. */
  readonly #rings = new Map<number, KeyRing>();
  /** The live databases among those. */
  readonly #live = new Set<number>();
  /** The databases whose rings have an issuer, by its name. No set is empty. */
  readonly #trusting = new Map<string, Set<number>>();
  readonly #host: Host;

  constructor(host: Host) {
    this.#host = host;
  }

  async putStored(engine: Engine): Promise<void> {
    await forEachRecord(engine, keyRingsPrefix, (key, record) => void this.putRecord(key, record));
  }

  find(database: DatabaseNumber): KeyRing | undefined {
    return this.#host.isLive(database) ? this.#rings.get(database) : undefined;
  }

  get count(): number {
    return this.#live.size;
  }

  /** Of live databases; oldest first. */
  issuersNamed(name: string): StoredIssuer[] {
    return [...(this.#trusting.get(name) ?? [])]
      .flatMap(
        (database) => this.find(database)?.issuers.filter((each) => each.name === name) ?? [],
      )
      .toSorted((a, b) => a.createdAt - b.createdAt || a.database - b.database);
  }

  allIssuers(): StoredIssuer[] {
    return [...this.#trusting.keys()].flatMap((name) => this.issuersNamed(name));
  }

  /** Call when the database has been created or dropped. */
  recount(database: DatabaseNumber): void {
    if (this.find(database) === undefined) this.#live.delete(database);
    else this.#live.add(database);
  }

  add(command: AddSigningKeyCommand, now: number): Effects {
    const { database, requestId, id, algorithm, publicKey, label, secret } = command;
    if (!this.#host.isLive(database)) return effectsOf('notFound', '');
    const ring = this.#rings.get(database) ?? emptyRing(secret);
    const rival = ring.keys.find((key) => areRivals(key, command));
    if (rival !== undefined) {
      if (rival.id !== id || rival.publicKey !== publicKey)
        return effectsOf('exists', rival.requestId);
      if (rival.requestId === requestId) return effectsOf('done', '');
      return this.#store(database, withRetired(ring, [{ requestId, retiredAt: now }]));
    }
    if (isRetired(ring, requestId)) return effectsOf('exists', '');
    if (ring.keys.length >= signingKeysMax) return effectsOf('limit', '');
    const key = { database, requestId, id, algorithm, publicKey, label, createdAt: now };
    return this.#store(database, { ...ring, keys: [...ring.keys, key] });
  }

  remove({ database, requestId, id }: RemoveSigningKeyCommand, now: number): Effects {
    const ring = this.find(database);
    const key = ring?.keys.find((each) => each.id === id);
    // A repeat must not remove a key that was added since, nor report that key as removed.
    if (ring !== undefined && isRetired(ring, requestId))
      return effectsOf(key === undefined ? 'done' : 'exists', '');
    if (ring === undefined || key === undefined) return effectsOf('notFound', '');
    const keys = ring.keys.filter((each) => each !== key);
    const ended = [key.requestId, requestId].map((each) => ({ requestId: each, retiredAt: now }));
    return this.#store(database, withRetired({ ...ring, keys }, ended));
  }

  changeIssuer(command: ChangeIssuerCommand, now: number, clusterVersion: number): Effects {
    const { database, name, action } = command;
    if (!this.#host.isLive(database)) return effectsOf('notFound', '');
    const ring = this.#rings.get(database) ?? emptyRing(action.kind === 'set' ? action.secret : '');
    const others = this.issuersNamed(name).filter((each) => each.database !== database);
    const changed = changeIssuer(ring, command, others, { now, clusterVersion });
    if (changed === 'taken') return effectsOf('exists', name);
    if (changed === 'keyBytes' || changed === 'keptRules')
      return effectsOf('limit', issuerLimits[changed]);
    return typeof changed === 'string' ? effectsOf(changed, '') : this.#store(database, changed);
  }

  /** Removes the ring of a dropped database. */
  forget(database: DatabaseNumber): Writes {
    return this.#rings.has(database) ? this.putRecord(keyOf(database), undefined) : noWrites;
  }

  putRecord(key: KeyText, record: RecordText | undefined): Writes {
    const database = wordAt(key, keyRingsPrefix.length);
    const ring = record === undefined ? undefined : decodeKeyRing(key, record);
    const before = this.#rings.get(database);
    // A backend may add its key at every start, which must not end the cached decisions of all databases.
    if (accessOf(ring) !== accessOf(before)) {
      if (before === undefined) this.#host.markChanged(database);
      else this.#host.markRevoked(database);
    }
    for (const { name } of before?.issuers ?? []) {
      const databases = this.#trusting.get(name);
      if (databases?.delete(database) === true && databases.size === 0) this.#trusting.delete(name);
    }
    for (const { name } of ring?.issuers ?? [])
      this.#trusting.getOrInsertComputed(name, () => new Set()).add(database);
    if (ring === undefined) this.#rings.delete(database);
    else this.#rings.set(database, ring);
    this.recount(database);
    return new Map([[key, record]]);
  }

  #store(database: DatabaseNumber, ring: KeyRing): Effects {
    return effectsOf('done', '', this.putRecord(keyOf(database), encodeKeyRing(ring)));
  }
}

function emptyRing(secret: string): KeyRing {
  return { secret, keys: [], issuers: [], retired: [] };
}

function keyOf(database: DatabaseNumber): KeyText {
  return keyRingsPrefix + textOfWord(database);
}

/** Returns the part of the ring on which access depends. */
function accessOf(ring: KeyRing | undefined): string | undefined {
  return ring && encodeKeyRing({ ...ring, retired: [] });
}
