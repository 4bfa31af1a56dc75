/**
 * Finds the unit of statfs block counts. On Linux it is `f_frsize`, which Node.js 20 does not report; `bsize` is the
 * preferred transfer size, 256 times larger on the virtiofs of a container VM.
 */
import { execFile } from 'node:child_process';
import { isPermitted } from '../../base/runtime.ts';

/** File systems whose two sizes differ report a large `bsize`. */
const usualBytes = 4096;
const statTimeoutMs = 2000;

/** Falls back to `bsize`; never rejects. */
export async function findFragmentBytes(
  path: string,
  stats: { readonly bsize: number; readonly frsize?: number },
  platform: string,
): Promise<number> {
  const { bsize, frsize = 0 } = stats;
  if (frsize > 0) return frsize;
  if (platform !== 'linux' || bsize <= usualBytes || !isPermitted({ name: 'run' })) return bsize;
  const printed = await new Promise<string>((resolve) => {
    execFile('stat', ['-f', '-c', '%S', path], { timeout: statTimeoutMs }, (_, output) => {
      resolve(output);
    });
  }).catch(() => '');
  return Number(printed) > 0 ? Number(printed) : bsize;
}
