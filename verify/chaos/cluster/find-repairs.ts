/**
 * A node repairs a damaged or diverged directory without exiting, so a repair could hide a bug. A fault that damages a
 * node writes into that node's log which repairs it permits, and when it has ended.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { logLines } from '../../../base/pinned-messages.ts';

/** What a node logs for each repair. */
const messages = {
  log: [`"${logLines.logDamaged}"`],
  state: [`"${logLines.stateSetAside}"`],
  // If a majority has lost data, the nodes wait for each other, and none completes its repair.
  identity: ['"node.setAside"', `"${logLines.directoryKept}"`],
  divergence: ['"node.rebuild"'],
} as const;

export type Repair = keyof typeof messages;

/** Returns a log line that permits `repairs` until the next such line. */
export function permitLine(repairs: readonly Repair[], reason: string): string {
  return JSON.stringify({ chaosPermits: repairs.join(' '), msg: reason });
}

/** Returns the nodes whose log in `directory` reports a repair that no fault permitted. */
export function findRepairedNodes(directory: string): readonly string[] {
  return readdirSync(directory)
    .filter((name) => name.endsWith('.log'))
    .filter((name) => hasUnexpectedRepair(readFileSync(join(directory, name), 'latin1')))
    .map((name) => basename(name, '.log'));
}

function hasUnexpectedRepair(log: string): boolean {
  let permitted: readonly string[] = [];
  for (const line of log.split('\n')) {
    permitted = /"chaosPermits":"([^"]*)"/.exec(line)?.[1]?.split(' ') ?? permitted;
    for (const [repair, texts] of Object.entries(messages))
      if (texts.some((text) => line.includes(text)) && !permitted.includes(repair)) return true;
  }
  return false;
}
