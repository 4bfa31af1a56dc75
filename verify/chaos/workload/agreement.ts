/** Compares all data across the nodes once writes have stopped: by strong reads, and by local reads. */
import { setTimeout as pause } from 'node:timers/promises';
import { waitFor } from '../../../tools/launcher/index.ts';
import type { Entry } from '../../sim/linearizability/index.ts';
import { findDifference, checkAgreement } from '../checks/agreement.ts';
import type { NodeEntries } from '../checks/agreement.ts';
import { headKey } from '../checks/bulk.ts';
import type { CheckResult } from '../record.ts';
import type { NodeStore, ReadOptions } from './node-store.ts';
import { nextStart } from './store.ts';
import type { Range } from './store.ts';

/** Excludes the bulk data, which is too large for these lists and has its own per-node check. */
const end = headKey;
/** A write with an unknown outcome may still land between two nodes' reads, so only a persistent difference fails. */
const attemptsMax = 5;
const attemptPauseMs = 1000;

/** Throws if a node does not respond. */
export async function compareNodes(nodes: readonly NodeStore[]): Promise<CheckResult> {
  const latest = await waitFor('a final write', async () => await writeLast(nodes));
  let entries = 0;
  for (let start: string | undefined = ''; start !== undefined;) {
    const { page, difference } = await comparePage(nodes, { start, end }, latest);
    if (difference !== undefined)
      return checkAgreement({ nodes: nodes.length, entries, difference });
    entries += page.length;
    start = nextStart(page);
  }
  return checkAgreement({ nodes: nodes.length, entries, difference: undefined });
}

/** Commits a marker and returns its versionstamp, which every compared state must include. */
async function writeLast(nodes: readonly NodeStore[]): Promise<string | undefined> {
  const mutations = [{ kind: 'set', key: 'compared', value: 'yes' }] as const;
  const result = await nodes[0]?.atomic({ checks: [], mutations });
  return result?.kind === 'committed' ? result.versionstamp : undefined;
}

async function comparePage(
  nodes: readonly NodeStore[],
  range: Range,
  latest: string,
): Promise<{ readonly page: readonly Entry[]; readonly difference: string | undefined }> {
  const local = {
    consistency: 'eventual',
    atLeastVersionstamp: Buffer.from(latest, 'hex'),
  } as const;
  for (let attempt = 1; ; attempt += 1) {
    const lists = [...(await listEach(nodes, range, {})), ...(await listEach(nodes, range, local))];
    const difference = findDifference(lists);
    if (difference === undefined || attempt === attemptsMax)
      return { page: lists[0]?.entries ?? [], difference };
    await pause(attemptPauseMs);
  }
}

async function listEach(
  nodes: readonly NodeStore[],
  range: Range,
  options: ReadOptions,
): Promise<readonly NodeEntries[]> {
  return await Promise.all(
    nodes.map(async (store, at) => {
      const node = `node ${at + 1}`;
      const entries = await waitFor(`a list from ${node}`, async () => {
        const result = await store.list(range, options);
        return result.kind === 'read' ? result.entries : undefined;
      });
      return { node, entries };
    }),
  );
}
