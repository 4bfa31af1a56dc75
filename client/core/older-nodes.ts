/** Recognizes and remembers the refusals of a node of any older release, for requests that it does not know. */
import type { IndexSelection } from '../../api/model/index.ts';
import type { Method } from '../../api/methods.ts';
import { isTopic } from '../../api/model/index.ts';
import type { Clock } from '../../base/clock.ts';
import { grpcCodes } from '../../base/error-codes.ts';
import { lacksFeature } from '../../base/pinned-messages.ts';
import type { ClientEntry, EnqueueRequest } from './codec/kv-codec.ts';
import { KvorumCallError, notApplied } from './errors.ts';

/** How long a client remembers that the cluster lacks a feature. An upgrade may have ended by then. */
const olderNodesMs = 60_000;

/** What a client can do without. Beside each feature is the last release that needs its fallback. */
type Feature =
  | 'repeatedKeys' // 0.4.0: a batch has each key once, and no expiry
  | 'viewsAndCounts' // 0.4.0: a transaction reads the latest state, and lists what it counts
  | 'predecessors'; // 0.5.0: a commit waits until the earlier calls on its keys are over

export class OlderNodes {
  readonly #clock: Clock;
  readonly #lacksUntil = new Map<Feature, number>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  lacks(feature: Feature): boolean {
    const until = this.#lacksUntil.get(feature);
    return until !== undefined && this.#clock.monotonic() < until;
  }

  onRefused(feature: Feature): void {
    this.#lacksUntil.set(feature, this.#clock.monotonic() + olderNodesMs);
  }
}

export function explainOlderNode(
  cause: KvorumCallError | undefined,
  what: string,
): KvorumCallError {
  const endpoint = cause?.endpoint ?? '';
  return notApplied(
    'UPGRADE_REQUIRED',
    `${endpoint || 'the node'} runs an older release, which cannot ${what}; finish the upgrade of the cluster`,
    endpoint,
    cause,
  );
}

/** False for a proxy's UNIMPLEMENTED. An export would otherwise conclude that the database has no indexes. */
export function isUnknownMethod(error: unknown): error is KvorumCallError {
  if (!(error instanceof KvorumCallError)) return false;
  return error.grpcCode === grpcCodes.UNIMPLEMENTED && error.outcome === 'not-applied';
}

/** Returns any other error unchanged. */
export function explainUnknownMethod(error: unknown, what: string): unknown {
  return isUnknownMethod(error) ? explainOlderNode(error, what) : error;
}

/** For a request whose prefix is in its selection. Returns any other error unchanged. */
export function explainUnknownSelection(error: unknown, { leadingParts }: IndexSelection): unknown {
  const what = leadingParts === undefined ? 'depth or where' : 'leading parts';
  return error instanceof KvorumCallError && lacksFeature(error, 'indexSelection')
    ? explainOlderNode(error, `create an index with ${what}`)
    : error;
}

/** For a request whose audiences are in its rules. Returns any other error unchanged. */
export function explainUnknownRules(error: unknown): unknown {
  return error instanceof KvorumCallError && lacksFeature(error, 'claimRules')
    ? explainOlderNode(error, 'check the claims of a token')
    : error;
}

type Caller = {
  call<Request, Response>(
    method: Method<Request, Response>,
    request: NoInfer<Request>,
  ): Promise<Response>;
};

export function explainingUnknownMethods(client: Caller): Caller {
  return {
    call: (method, request) =>
      client.call(method, request).catch((error: unknown) => {
        throw explainUnknownMethod(error, `serve ${method.path}`);
      }),
  };
}

/** Returns any other error unchanged. */
export function explainUnknownMutation(error: KvorumCallError): KvorumCallError {
  const isUnknown = error.code === 'INVALID_REQUEST' && lacksFeature(error, 'mutation');
  return isUnknown
    ? explainOlderNode(
        error,
        'apply one of these mutations: a range deletion, a change of expiry, a large blob, an increment or its bounds',
      )
    : error;
}

export const checkTransaction = 'check the lists of a transaction, or more than 100 of its keys';

/** For a commit that names a predecessor, in a check with an empty key. */
export function lacksPredecessors(error: KvorumCallError): boolean {
  return error.code === 'UPGRADE_REQUIRED' || lacksFeature(error, 'transactionChecks');
}

/** Explains an older node's refusal of a commit or a schedule with these messages. */
export function explainingOrdering<Result>(
  enqueues: readonly Pick<EnqueueRequest, 'topic' | 'orderingKey'>[] | undefined,
  commit: Promise<Result>,
  what = 'order messages by a key',
): Promise<Result> {
  if (enqueues?.some(({ orderingKey }) => orderingKey !== undefined) !== true) return commit;
  return commit.catch((error: unknown) => {
    throw explainUnknownOrdering(error, enqueues, what);
  });
}

/** A node that refuses valid names of queues has met the suffix of an ordered message. Returns any other error unchanged. */
function explainUnknownOrdering(
  error: unknown,
  enqueues: readonly { readonly topic: string }[],
  what: string,
): unknown {
  if (!(error instanceof KvorumCallError) || error.code !== 'INVALID_REQUEST') return error;
  const isUnknown =
    lacksFeature(error, 'ordering') && enqueues.every(({ topic }) => isTopic(topic));
  return isUnknown ? explainOlderNode(error, what) : error;
}

/** Throws if the node ignored `withExpiry`: its entries would seem never to expire. */
export function requireExpiries<Read extends { readonly entries: readonly ClientEntry[] }>(
  read: Read,
  { withExpiry }: { readonly withExpiry?: boolean | undefined },
): Read {
  const isIgnored =
    withExpiry === true &&
    read.entries.some(
      (entry) => entry.versionstamp !== undefined && entry.expireAtMs === undefined,
    );
  if (isIgnored) throw explainOlderNode(undefined, 'report expiries');
  return read;
}
