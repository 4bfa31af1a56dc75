/** Passes the administrative calls of clients to the audit log, whichever port and server they arrive by. */
import { KvorumError } from '../../../base/errors.ts';
import type { ActionEnd, Actor, AuditLog, CatalogAccess } from '../../../service/index.ts';
import { decodeKey, selectorOfRange } from '../../../api/model/index.ts';
import type { KeyPart, Mutation } from '../../../api/model/index.ts';
import { defaultDatabaseName } from '../../../storage/index.ts';
import type { CatalogReads, AtomicCommand } from '../../../storage/index.ts';
import { kvMethods } from '../../../api/index.ts';
import type { DatabaseNumber, WallMs } from '../../../base/brand.ts';
import { isBytes } from '../../../base/realms.ts';
import { decodeAtomicRequest } from '../../codec/kv-codec.ts';
import { decodeRequest } from '../../codec/messages.ts';
import type { Action, Caller } from '../routes.ts';

const boundCharactersMax = 128;

/** Records how a call ended, with its response if it has one. */
export type Recorder = (end: ActionEnd, response?: object) => void;

export type CallAuditDeps = {
  readonly log: Pick<AuditLog, 'record'>;
  readonly access: Pick<CatalogAccess, 'holderOf'>;
  readonly catalog: () => CatalogReads;
};

export class CallAudit {
  readonly #deps: CallAuditDeps;
  /** The last recorded call of a method that clients poll. */
  #lastPoll = '';

  constructor(deps: CallAuditDeps) {
    this.#deps = deps;
  }

  /** `action` is undefined if the request is invalid. */
  begin(name: string, caller: Caller, action: Action<unknown> | undefined): Recorder {
    // Both are read now, because the action may remove the token or the database.
    const early = this.#actorOf(caller);
    const args = action?.describe(this.#databaseOf(caller));
    return (end, response) => {
      if (end.outcome === 'done' && action?.isRoutine === true) return;
      // A node that lags may have learned of the token only meanwhile.
      const actor =
        early.kind === 'invalidToken'
          ? this.#actorOf({ head: caller.head, remoteAddress: early.address })
          : early;
      const result = response && action?.describeResult?.(response);
      const entry = { action: name, actor, arguments: result ? { ...args, ...result } : args };
      if (action?.versionOf !== undefined && end.outcome !== 'refused') {
        const poll = JSON.stringify([entry, end, response && action.versionOf(response)]);
        if (poll === this.#lastPoll && end.outcome !== 'unknown') return;
        this.#lastPoll = poll;
      }
      this.#deps.log.record(entry, end);
    };
  }

  /** Returns undefined unless the command deletes a range. */
  beginWrite(caller: Caller, { database, mutations }: AtomicCommand): Recorder | undefined {
    if (!mutations.some(isRangeDeletion)) return undefined;
    const ranges = mutations.filter(isRangeDeletion).map(describeRange);
    const args = { database: this.#nameOf(database), ranges };
    const entry = { action: 'range.delete', actor: this.#actorOf(caller), arguments: args };
    return (end) => this.#deps.log.record(entry, end);
  }

  /** Records that a token without the right to write was refused, if its request is valid and deletes a range. */
  recordReadOnlyWrite(
    caller: Caller,
    bytes: Uint8Array,
    database: DatabaseNumber,
    now: WallMs,
  ): void {
    try {
      const command = decodeAtomicRequest(decodeRequest(kvMethods.Atomic, bytes), {
        database,
        now,
      });
      this.beginWrite(caller, command)?.({ outcome: 'refused', code: 'PERMISSION_DENIED' });
    } catch (error) {
      if (!(error instanceof KvorumError)) throw error;
    }
  }

  #databaseOf({ head }: Caller): string | undefined {
    const { access, catalog } = this.#deps;
    // The name comes from the catalog, because a header may hold anything.
    const number =
      head.database === undefined
        ? access.holderOf(head)?.database
        : catalog().findByName(head.database)?.number;
    const isKnown =
      number !== undefined || (head.database ?? defaultDatabaseName) === defaultDatabaseName;
    return isKnown ? this.#nameOf(number ?? 0) : undefined;
  }

  #actorOf({ head, remoteAddress: address }: Caller): Actor {
    if (head.authorization === undefined) return { kind: 'anonymous', address };
    const token = this.#deps.access.holderOf(head);
    if (token === undefined) return { kind: 'invalidToken', address };
    if ('stored' in token)
      return { kind: 'token', tokenId: token.stored.id, label: token.stored.label, address };
    const { subject, basis } = token;
    return {
      kind: 'user',
      subject,
      ...(basis.issuer && { issuer: basis.issuer.name }),
      keyId: basis.signer.id,
      address,
    };
  }

  #nameOf(database: DatabaseNumber): string | undefined {
    return database === 0 ? defaultDatabaseName : this.#deps.catalog().find(database)?.name;
  }
}

type RangeDeletion = Extract<Mutation, { readonly kind: 'deleteRange' }>;

function isRangeDeletion(mutation: Mutation): mutation is RangeDeletion {
  return mutation.kind === 'deleteRange';
}

/** Returns the selector that the client gave, or else the bounds in hex. */
function describeRange({ key: start, end }: RangeDeletion): Readonly<Record<string, string>> {
  const bounds = Object.entries(selectorOfRange({ start, end }) ?? { start, end });
  return Object.fromEntries(
    bounds.map(([name, key]) => {
      const decoded = decodeKey(key);
      const text =
        decoded.kind === 'key' ? `[${decoded.parts.map(formatPart).join(', ')}]` : formatPart(key);
      const isLong = text.length > boundCharactersMax;
      return [name, isLong ? `${text.slice(0, boundCharactersMax)}…` : text];
    }),
  );
}

function formatPart(part: KeyPart): string {
  if (typeof part === 'string') return JSON.stringify(part);
  if (typeof part === 'bigint') return `${part}n`;
  return isBytes(part) ? `0x${Buffer.from(part).toString('hex')}` : String(part);
}
