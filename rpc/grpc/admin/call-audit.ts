/** Passes the administrative calls of clients to the audit log, whichever port and server they arrive by. */
import { KvorumError } from '../../../base/errors.ts';
import type { MethodHandler, ServerCall } from '../../../net/index.ts';
import * as wire from '../../../protos/gen/kv.ts';
import { endOfError, endOfFailure } from '../../../service/index.ts';
import type {
  ActionEnd,
  Actor,
  AuditedAction,
  AuditLog,
  CatalogAccess,
} from '../../../service/index.ts';
import { decodeKey, selectorOfRange } from '../../../api/model/index.ts';
import type { KeyPart, Mutation } from '../../../api/model/index.ts';
import { defaultDatabaseName } from '../../../storage/index.ts';
import type { CatalogReads, ClientCommand } from '../../../storage/index.ts';
import { decodeFailureDetail } from '../../../api/wire/index.ts';
import { adminActions } from './admin-actions.ts';
import type { AdminAction } from './admin-actions.ts';
import { ObservedCall } from '../observed-call.ts';
import type { CallResult } from '../observed-call.ts';

const boundCharactersMax = 128;

export type Caller = Pick<ServerCall, 'head' | 'remoteAddress'>;

export type CallAuditDeps = {
  readonly log: Pick<AuditLog, 'record'>;
  readonly access: Pick<CatalogAccess, 'tokenOf' | 'defaultId'>;
  readonly catalog: () => CatalogReads;
};

export class CallAudit {
  readonly #deps: CallAuditDeps;
  /** The last recorded call of a method that clients poll. */
  #lastPoll = '';

  constructor(deps: CallAuditDeps) {
    this.#deps = deps;
  }

  /** Returns `handler` itself, unless `adminActions` has an action for `path`. */
  wrap(path: string, handler: MethodHandler): MethodHandler {
    const method = adminActions[path];
    if (method === undefined || method === 'read' || handler.kind !== 'single') return handler;
    return {
      kind: 'single',
      handle: (call, request) => handler.handle(this.#observe(call, method, request), request),
    };
  }

  /** Records the outcome of `write` if its command deletes a range. */
  observeWrite(caller: Caller, command: ClientCommand, write: Promise<Uint8Array>): void {
    const action = this.#findRangeDeletion(caller, command);
    if (action === undefined) return;
    const { log } = this.#deps;
    write.then(
      (response) => log.record(action, endOfWrite(response)),
      (error: unknown) => log.record(action, endOfError(error)),
    );
  }

  /** Records that a token without the right to write was refused, if its command deletes a range. */
  recordReadOnlyWrite(caller: Caller, decode: () => ClientCommand): void {
    const command = unlessInvalid(decode);
    const action = command && this.#findRangeDeletion(caller, command);
    if (action) this.#deps.log.record(action, { outcome: 'refused', code: 'PERMISSION_DENIED' });
  }

  #findRangeDeletion(caller: Caller, command: ClientCommand): AuditedAction | undefined {
    if (command.kind !== 'atomic' || !command.mutations.some(isRangeDeletion)) return undefined;
    return {
      action: 'range.delete',
      actor: this.#actorOf(caller),
      arguments: {
        database: this.#nameOf(command.database),
        ranges: command.mutations.filter(isRangeDeletion).map(describeRange),
      },
    };
  }

  #observe(call: ServerCall, method: AdminAction, request: Uint8Array): ServerCall {
    // Both are read now, because the action may remove the token or the database.
    const early = this.#actorOf(call);
    const args = this.#argumentsOf(call, method, request);
    return new ObservedCall(call, (result) => {
      const end = endOf(result);
      if (end.outcome === 'done' && args !== undefined && method.isRoutine?.(args) === true) return;
      // A node that lags may have learned of the token only meanwhile.
      const actor =
        early.kind === 'invalidToken'
          ? this.#actorOf({ head: call.head, remoteAddress: early.address })
          : early;
      const action = { action: method.action, actor, arguments: args };
      if (method.versionOf !== undefined && end.outcome !== 'refused') {
        const response = result.kind === 'succeeded' ? result.response : undefined;
        const poll = JSON.stringify([action, end, response && method.versionOf(response)]);
        if (poll === this.#lastPoll && end.outcome !== 'unknown') return;
        this.#lastPoll = poll;
      }
      this.#deps.log.record(action, end);
    });
  }

  #argumentsOf(
    { head }: Caller,
    { describe }: AdminAction,
    request: Uint8Array,
  ): AuditedAction['arguments'] {
    const { access, catalog } = this.#deps;
    // The name comes from the catalog, because a header may hold anything.
    const number =
      head.database === undefined
        ? access.tokenOf(head)?.database
        : catalog().findByName(head.database)?.number;
    const isKnown =
      number !== undefined || (head.database ?? defaultDatabaseName) === defaultDatabaseName;
    const database = isKnown ? this.#nameOf(number ?? 0) : undefined;
    return unlessInvalid(() =>
      describe(request, { catalog: catalog(), database, defaultId: access.defaultId }),
    );
  }

  #actorOf({ head, remoteAddress: address }: Caller): Actor {
    if (head.authorization === undefined) return { kind: 'anonymous', address };
    const token = this.#deps.access.tokenOf(head);
    if (token === undefined) return { kind: 'invalidToken', address };
    return { kind: 'token', tokenId: token.id, label: token.label, address };
  }

  #nameOf(database: number): string | undefined {
    return database === 0 ? defaultDatabaseName : this.#deps.catalog().find(database)?.name;
  }
}

function unlessInvalid<Decoded>(decode: () => Decoded): Decoded | undefined {
  try {
    return decode();
  } catch (error) {
    if (error instanceof KvorumError) return undefined;
    throw error;
  }
}

function endOf(result: CallResult): ActionEnd {
  if (result.kind === 'succeeded') return { outcome: 'done' };
  if (result.kind === 'cancelled') return { outcome: 'failed', code: 'CANCELLED' };
  const { details } = result.failure;
  const detail = details && decodeFailureDetail(details);
  return endOfFailure(detail ?? { code: 'INTERNAL', outcome: 'unknown' });
}

function endOfWrite(response: Uint8Array): ActionEnd {
  const { committed } = wire.AtomicResponse.decode(response);
  return committed ? { outcome: 'done' } : { outcome: 'failed', code: 'CHECK_FAILED' };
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
  return part instanceof Uint8Array ? `0x${Buffer.from(part).toString('hex')}` : String(part);
}
