import { get } from 'node:http';
import { callTimeoutMs } from '../workload/store.ts';

export async function respondsOk(url: string): Promise<boolean> {
  return await new Promise((resolve) => {
    const request = get(url, { timeout: callTimeoutMs }, (response) =>
      resolve(response.resume().statusCode === 200),
    );
    request.on('timeout', () => request.destroy()).on('error', () => resolve(false));
  });
}
