/** Recognizes a cluster that cannot check what a transaction has read. The last release that needs this is 0.4.0. */
import { lacksFeature } from '../../base/pinned-messages.ts';
import { KvorumCallError } from '../core/errors.ts';
import { checkTransaction, explainOlderNode } from '../core/older-nodes.ts';

/** For a commit whose keys the client has validated. A range check has an empty key. Returns any other error unchanged. */
export function explainRefusedChecks(error: unknown): unknown {
  const isOlder = error instanceof KvorumCallError && lacksFeature(error, 'transactionChecks');
  return isOlder ? explainOlderNode(error, checkTransaction) : error;
}

/** Returns true if a node, its group or the cluster's version is too old for a view or a count check. */
export function lacksViewsOrCounts(error: unknown): boolean {
  if (!(error instanceof KvorumCallError) || error.outcome !== 'not-applied') return false;
  const { code } = error;
  return (
    code === 'UPGRADE_REQUIRED' ||
    lacksFeature(error, 'views') ||
    lacksFeature(error, 'transactionChecks')
  );
}
