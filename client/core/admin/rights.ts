/** Asks a node what the client's token may do. */
import { kvMethods } from '../../../api/index.ts';
import type { CoreClient } from '../client.ts';

export async function askIsReadOnly(client: CoreClient): Promise<boolean> {
  return (await client.call(kvMethods.Probe, {})).isReadOnly === true;
}
