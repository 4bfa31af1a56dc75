/** Compares all data across the nodes once writes have stopped: by strong reads, and by local reads. */
import { setTimeout as pause } from 'node:timers/promises';
import { waitFor } from '../../../tools/launcher/index.ts';
import type { Entry } from '../../sim/linearizability/index.ts';
import { findDifference, checkAgreement } from '../checks/agreement.ts';
import type { NodeEntries } from '../checks/agreement.ts';
import { headKey } from '../checks/bulk.ts';
import type { CheckResult } from '../record.ts';
import type { NodeStore } from './node-store.ts';
import { after, listedMax } from './store.ts';
import type { ReadResult } from './store.ts';

/** Excludes the bulk data, which is too large for these lists and has its own per-node check. */
const end = headKey;
/** A write with an unknown outcome may still land between two nodes' reads, so only a persistent difference fails. */
const attemptsMax = 5;
const attemptPauseMs = 1000;

export type NamedNode = { readonly name: string; readonly store: NodeStore };

/** Throws if a node does not respond. */
export async function compareNodes(nodes: readonly NamedNode[]): Promise<CheckResult> {
  const latest = await waitFor('a final write', async () => await writeLast(nodes));
  let entries = 0;
  for (let start: string | undefined = ''; start !== undefined;) {
    const page = await comparePage(nodes, { start, latest });
    if (page.difference !== undefined) {
      return checkAgreement({ nodes: nodes.length, entries, difference: page.difference });
    }
    entries += page.entries.length;
    const last = page.entries.at(-1);
    start = page.entries.length < listedMax || last === undefined ? undefined : after(last.key);
  }
  return checkAgreement({ nodes: nodes.length, entries, difference: undefined });
}

/** Commits a marker and returns its versionstamp, which every compared state must include. */
async function writeLast(nodes: readonly NamedNode[]): Promise<string | undefined> {
  const mutations = [{ kind: 'set', key: 'compared', value: 'yes' }] as const;
  const result = await nodes[0]?.store.atomic({ checks: [], mutations });
  return result?.kind === 'committed' ? result.versionstamp : undefined;
}

type Page = { readonly entries: readonly Entry[]; readonly difference: string | undefined };
type PageStart = { readonly start: string; readonly latest: string };

async function comparePage(nodes: readonly NamedNode[], from: PageStart): Promise<Page> {
  for (let attempt = 1; ; attempt += 1) {
    const page = await readPage(nodes, from);
    if (page.difference === undefined || attempt === attemptsMax) return page;
    await pause(attemptPauseMs);
  }
}

async function readPage(nodes: readonly NamedNode[], { start, latest }: PageStart): Promise<Page> {
  const range = { start, end };
  const strong = await readEach(nodes, async ({ store }) => await store.list(range));
  const entries = strong[0]?.entries ?? [];
  const local = await readEach(nodes, async ({ store }) => await store.listLocal(range, latest));
  return { entries, difference: findDifference([...strong, ...local]) };
}

async function readEach(
  nodes: readonly NamedNode[],
  read: (node: NamedNode) => Promise<ReadResult>,
): Promise<readonly NodeEntries[]> {
  return await Promise.all(
    nodes.map(async (node) => {
      const entries = await waitFor(`a list from ${node.name}`, async () => {
        const result = await read(node);
        return result.kind === 'read' ? result.entries : undefined;
      });
      return { node: node.name, entries };
    }),
  );
}
