/**
 * Records who did which administrative action, and how it ended: in the log, whatever its level, and among the recent
 * events. Callers must pass no secret. docs/operations/audit.md lists the actions.
 */
import type { Clock } from '../../base/clock.ts';
import { KvorumError } from '../../base/errors.ts';
import type { WriteOutcome } from '../../base/errors.ts';
import type { Logger } from '../../base/logger.ts';
import { describeAudit, type Audit } from '../../base/pinned-messages.ts';
import { shorten, type RecentEvents } from './recent-events.ts';

/** Log writes are synchronous, and anyone who reaches a port can be refused. */
const refusalsMax = 60;
const refusalWindowMs = 60_000;

const refusalCodes: ReadonlySet<string> = new Set([
  'UNAUTHENTICATED',
  'PERMISSION_DENIED',
  'PEER_REFUSED',
]);

export type Actor = {
  /** `user` has a signed token; `peer` calls the peer port; `node` is this node, acting by itself. */
  readonly kind: 'token' | 'user' | 'invalidToken' | 'anonymous' | 'peer' | 'node';
  readonly tokenId?: string;
  readonly label?: string;
  readonly subject?: string;
  readonly issuer?: string;
  readonly keyId?: string;
  readonly address?: string | undefined;
};

export type AuditedAction = {
  /** Stable, such as `token.create`. */
  readonly action: string;
  readonly actor: Actor;
  /** Undefined if the request is invalid: it may then hold anything, even a secret in the wrong field. */
  readonly arguments: Readonly<Record<string, unknown>> | undefined;
};

export type ActionEnd =
  | { readonly outcome: 'done' }
  /** `refused`: the actor lacks the right. `failed`: nothing has changed. */
  | { readonly outcome: 'refused' | 'failed' | 'unknown'; readonly code: string };

export type AuditLogDeps = {
  readonly logger: Logger;
  readonly clock: Clock;
  readonly events: Pick<RecentEvents, 'add'>;
};

export class AuditLog {
  readonly #deps: AuditLogDeps;
  /** In this window, by the id of the token or signing key. Callers without a valid token share one count. */
  readonly #refusals = new Map<string | undefined, number>();
  #windowEndsAt = -Infinity;
  #omittedCount = 0;
  #backupSavedAtMs: number | undefined;

  constructor(deps: AuditLogDeps) {
    this.#deps = deps;
  }

  /** When a client last saved a backup of all databases from this node. */
  get backupSavedAtMs(): number | undefined {
    return this.#backupSavedAtMs;
  }

  record({ action, actor, arguments: args }: AuditedAction, end: ActionEnd): void {
    const { logger, clock, events } = this.#deps;
    this.#advanceWindow();
    if (end.outcome === 'refused' && !this.#countRefusal(actor)) return;
    logger.audit?.({ action, actor, arguments: args ?? null, ...end }, 'administrative action');
    if (
      action === 'backup.save' &&
      end.outcome === 'done' &&
      (args?.['database'] ?? args?.['sendsNothing']) === undefined
    )
      this.#backupSavedAtMs = Math.floor(clock.wall());
    // Clients find the leader by asking a follower, which is nothing to show.
    if (end.outcome !== 'done' && end.code === 'NOT_LEADER') return;
    const code = end.outcome === 'done' ? '' : end.code;
    const audit = { action, outcome: end.outcome, code, fields: fieldsOf(args) };
    events.add('admin', describeAudit(audit), describeActor(actor), audit);
  }

  #advanceWindow(): void {
    const { logger, clock } = this.#deps;
    if (clock.monotonic() < this.#windowEndsAt) return;
    if (this.#omittedCount > 0)
      logger.audit?.({ count: this.#omittedCount }, 'refused actions were left out');
    this.#windowEndsAt = clock.monotonic() + refusalWindowMs;
    this.#refusals.clear();
    this.#omittedCount = 0;
  }

  /** Returns false if the refusal is not to be logged. */
  #countRefusal(actor: Actor): boolean {
    const id = actor.keyId === undefined ? actor.tokenId : `key ${actor.keyId}`;
    const count = (this.#refusals.get(id) ?? 0) + 1;
    this.#refusals.set(id, count);
    if (count <= refusalsMax) return true;
    if (count === refusalsMax + 1)
      this.#deps.logger.audit?.({ actor }, 'too many refused actions; leaving some out');
    this.#omittedCount += 1;
    return false;
  }
}

/** Only the code is kept of an error, because a message may quote the request. */
export function endOfFailure(failure: {
  readonly code: string;
  readonly outcome: WriteOutcome;
}): ActionEnd {
  const { code, outcome } = failure;
  if (outcome === 'unknown') return { outcome, code };
  return { outcome: refusalCodes.has(code) ? 'refused' : 'failed', code };
}

export function endOfError(error: unknown): ActionEnd {
  return endOfFailure(
    error instanceof KvorumError ? error : { code: 'INTERNAL', outcome: 'unknown' },
  );
}

function fieldsOf(args: AuditedAction['arguments']): Audit['fields'] {
  return Object.entries(args ?? {})
    .filter(([, value]) => value !== undefined && value !== false && value !== '')
    .map(([name, value]) => ({ name, json: shorten(JSON.stringify(value)) }));
}

function describeActor({ kind, tokenId, label, subject, address }: Actor): string {
  const names = {
    token: `token ${tokenId}${label ? ` (${label})` : ''}`,
    user: `user ${JSON.stringify(subject)}`,
    invalidToken: 'an invalid token',
    anonymous: 'no token',
    peer: 'a peer',
    node: 'this node',
  };
  return address === undefined ? names[kind] : `${names[kind]} from ${address}`;
}
