/** An ordering key in a request; see Enqueue in protos/kv.proto. */
import { encodeUtf8, isWellFormed } from '../base/byte-arrays.ts';
import { orderingKeyBytesMax } from './queue-limits.ts';

/** Ends the topic of an ordered message. */
export const orderedSuffix = '#ordered';

/** Completes "... must be". */
export const orderingKeyRule: string = `a well-formed string of 1 to ${orderingKeyBytesMax} bytes`;

/** The empty string is no key: in a request it would mean no order. */
export function isOrderingKey(key: unknown): key is string {
  if (typeof key !== 'string' || key === '') return false;
  return isWellFormed(key) && encodeUtf8(key).length <= orderingKeyBytesMax;
}

export function wireTopicOf(topic: string, orderingKey: string | undefined): string {
  return orderingKey === undefined ? topic : topic + orderedSuffix;
}
