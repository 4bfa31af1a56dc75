import { get } from 'node:http';
import { text } from 'node:stream/consumers';
import { startingNodeOf } from '../../base/pinned-messages.ts';

const timeoutMs = 2000;

/** Returns true once the node is past its start, even if it is not ready. Its ports open earlier. */
export async function hasStarted(httpUrl: string): Promise<boolean> {
  const body = await new Promise<string>((resolve, reject) => {
    const options = { agent: false, signal: AbortSignal.timeout(timeoutMs) };
    get(`${httpUrl}/readyz`, options, (response) => resolve(text(response))).on('error', reject);
  }).catch(() => undefined);
  return body !== undefined && startingNodeOf({ message: body }) === undefined;
}
