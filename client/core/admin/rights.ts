/** Asks a node what the client's token may do. */
import { kvMethods } from '../../../api/index.ts';
import type { CoreClient } from '../client.ts';
import { isUnknownMethod } from '../older-nodes.ts';

/** Returns undefined if the node is older than release 0.3.0. */
export async function askIsReadOnly(client: CoreClient): Promise<boolean | undefined> {
  try {
    return (await client.call(kvMethods.Probe, {})).isReadOnly;
  } catch (error) {
    if (isUnknownMethod(error)) return undefined;
    throw error;
  }
}
