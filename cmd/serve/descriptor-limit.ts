/** Derives the limits on connections from the open-file limit, which the WAL, LevelDB and peers also draw on. */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { stateDescriptorsWithin } from '../../storage/index.ts';

/** For outgoing connections, the WAL and Node.js itself. */
const fixedReserve = 96;

/** Returns the soft limit, which Node.js has raised to the hard limit; `Infinity` if unlimited or unreadable. */
export function readDescriptorLimit(): number {
  const limits = '/proc/self/limits';
  try {
    const text = existsSync(limits)
      ? /^Max open files +(\S+)/m.exec(readFileSync(limits, 'latin1'))?.[1]
      : execFileSync('/bin/sh', ['-c', 'ulimit -n'], { encoding: 'latin1' });
    return Number(text) > 0 ? Number(text) : Infinity;
  } catch {
    return Infinity;
  }
}

/** 512 are enough for the largest cluster: six streams per member, plus those that linger after a restart. */
export function peerConnectionsWithin(limit: number): number {
  return limit < 4096 ? 256 : 512;
}

/** Returns the limit for both client ports together. Clients always get at least a quarter of the descriptors. */
export function clientConnectionsWithin(limit: number): number {
  const reserve = fixedReserve + peerConnectionsWithin(limit) + stateDescriptorsWithin(limit);
  return Math.floor(Math.max(limit - reserve, limit / 4));
}
