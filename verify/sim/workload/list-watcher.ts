/** Follows a live list with the real client, through any node's whole front end, and checks its pages against the log. */
import { encodeKey } from '../../../api/model/index.ts';
import type { Random } from '../../../base/random.ts';
import { KvorumCallError } from '../../../client/core/index.ts';
import type { Cluster } from '../cluster.ts';
import { openClient } from '../groups/channel.ts';
import { listedPrefixes } from '../indexes/index-script.ts';
import type { ClientOracle } from '../oracle/client-oracle.ts';
import { textOf } from '../oracle/model/model-key.ts';
import { printable } from '../oracle/result-text.ts';
import { between, chance, pick, streamOf } from '../seeded-random.ts';
import type { Findings } from '../world/findings.ts';
import { bytesOf, foundIn } from './client.ts';
import type { Found, Read } from './operation.ts';
import { foundInIndexes } from './stamped-calls.ts';

/** Those of expiry-script.ts and range-script.ts. */
const plainPrefixes = [['x'], ['d'], ['d', '1']].map((parts) => textOf(encodeKey(parts)));
/** The pause after a list has ended on an index whose build failed. */
const failedIndexMs = 500;

type List = Read & { readonly kind: 'list' };
type Deps = {
  readonly cluster: Cluster;
  readonly oracle: ClientOracle;
  readonly findings: Findings;
};

export function hasLiveLists(seed: number): boolean {
  return chance(streamOf(seed, 'live lists: present'), 0.4);
}

/** Some lists are equal, so that they share reads when they meet on a node. */
export function drawListWatchers(seed: number, hasIndexes: boolean, deps: Deps): ListWatcher[] {
  const random = streamOf(seed, 'live lists');
  return [...plainPrefixes, ...(hasIndexes ? listedPrefixes : [])].flatMap((prefix) => {
    const list: List = {
      kind: 'list',
      consistency: 'eventual',
      prefix,
      reverse: chance(random, 0.5),
      limit: pick(random, [0, 1, 2, 3]),
      withExpiry: true,
      withPrimaryKey: true,
    };
    const length = pick(random, [1, 1, 3]);
    return Array.from({ length }, () => new ListWatcher(list, random, deps));
  });
}

export class ListWatcher {
  /** Pages received and checked. */
  count = 0;
  readonly #list: List;
  readonly #random: Random;
  readonly #deps: Deps;
  #last: { readonly index: number; readonly entries: readonly Found[] } | undefined;

  constructor(list: List, random: Random, deps: Deps) {
    this.#list = list;
    this.#random = random;
    this.#deps = deps;
  }

  /** True if it has the latest page, or its index is not ready. */
  get isCurrent(): boolean {
    const { lastIndex } = this.#deps.oracle.indexes;
    return this.#isPageAt(undefined, lastIndex) || this.#isPageAt(this.#last?.entries, lastIndex);
  }

  /** Watches until the run ends. */
  start(): void {
    this.#last = undefined;
    this.#run().catch((error: unknown) => {
      if (error instanceof KvorumCallError && error.code === 'INDEX_NOT_READY')
        this.#deps.cluster.scheduler.after(failedIndexMs, () => this.start());
      else this.#require(false, `fails: ${String(error)}`);
    });
  }

  checkEnd(): void {
    this.#require(this.isCurrent, `stays at the page of index ${this.#last?.index}`);
  }

  async #run(): Promise<void> {
    const { cluster } = this.#deps;
    const random = this.#random;
    const client = openClient(
      { database: 0, random, hosts: cluster.hosts },
      { cluster, spawn: () => undefined },
    );
    const query = { ...this.#list, prefix: bytesOf(this.#list.prefix) };
    const restMs = pick(random, [0, 100, 1500]);
    let lastText: string | undefined;
    for await (const page of client.watchList(query, { timeoutMs: Infinity })) {
      const { stamps } = this.#deps.oracle.model;
      const index = page.versionstamp.length === 0 ? 0 : stamps.indexOf(page.versionstamp);
      const entries = foundInIndexes(foundIn(0, page.entries), stamps);
      const text = JSON.stringify(entries);
      const before = this.#last?.index ?? -1;
      this.#require(index > before, `goes from index ${before} to ${index}`);
      this.#require(text !== lastText, `repeats its page at index ${index}`);
      this.#require(this.#isPageAt(entries, index), `has a wrong page at index ${index}`);
      this.#last = { index, entries };
      lastText = text;
      this.count += 1;
      if (restMs > 0) await cluster.scheduler.sleep(between(random, 0, restMs));
    }
  }

  #isPageAt(entries: readonly Found[] | undefined, index: number): boolean {
    return this.#deps.oracle.indexes.positionOf(this.#list, entries, index) === index;
  }

  #require(holds: boolean, problem: string): void {
    const describe = (): string => `the live list of ${printable(this.#list.prefix)} ${problem}`;
    this.#deps.findings.require(holds, 'A-9', describe);
  }
}
