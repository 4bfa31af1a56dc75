/** Checks that the messages of each ordering key were handled in the order of their commits. */
import type { CheckResult } from '../record.ts';
import { formatCount, summarize } from './format.ts';

export type Handled = {
  readonly orderingKey: string;
  /** Ids sort like the enqueues. */
  readonly id: string;
  /** Of the commit that acknowledged the message. */
  readonly versionstamp: string;
};

export function checkQueueOrder(handled: readonly Handled[]): CheckResult {
  const name = 'queue order';
  const latest = new Map<string, Handled>();
  const findings: string[] = [];
  for (const message of handled.toSorted((one, other) => (one.id < other.id ? -1 : 1))) {
    const { orderingKey, id, versionstamp } = message;
    const earlier = latest.get(orderingKey);
    if (earlier !== undefined && earlier.versionstamp > versionstamp)
      findings.push(`message ${id} of the key ${orderingKey} overtook ${earlier.id}`);
    latest.set(orderingKey, message);
  }
  if (findings.length > 0) return { name, passed: false, text: summarize(findings) };
  const text = `${formatCount(handled.length)} messages of ${latest.size} keys were handled in order`;
  return { name, passed: handled.length > 0, text };
}
