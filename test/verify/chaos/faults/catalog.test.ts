/** The fault catalog on a fake cluster: what the faults do to links, and that they heal. */
import { expect, test } from 'vitest';
import { faultKinds, parseFaultKinds, catalog } from '../../../../verify/chaos/faults/catalog.ts';
import type { FaultContext } from '../../../../verify/chaos/faults/fault.ts';
import type { ChaosCluster } from '../../../../verify/chaos/cluster/cluster.ts';
import { noLinkFaults } from '../../../../tools/launcher/index.ts';
import type { LinkFaults } from '../../../../tools/launcher/index.ts';
import { seededRandom } from '../../../support/seeded-random.ts';

class Links {
  readonly faults = new Map<string, LinkFaults>();
  readonly nodes: readonly { readonly name: string }[];

  constructor(count: number) {
    this.nodes = Array.from({ length: count }, (_, at) => ({ name: `n${at + 1}` }));
  }

  readonly network: Partial<ChaosCluster['network']> = {
    setFaults: (from: string, to: string, faults: Partial<LinkFaults>): void => {
      const route = `${from} ${to}`;
      this.faults.set(route, { ...(this.faults.get(route) ?? noLinkFaults), ...faults });
    },
    reset: (): void => undefined,
  };

  async leader(): Promise<{ readonly node: { readonly name: string } | undefined }> {
    return await Promise.resolve({ node: this.nodes[0] });
  }

  isBlocked(from: string, to: string): boolean {
    return this.faults.get(`${from} ${to}`)?.isBlocked === true;
  }

  /** True if some node has two-way links to a majority, counting itself. */
  get hasMajority(): boolean {
    return this.nodes.some(({ name }) => {
      const others = this.nodes.filter(
        (other) => !this.isBlocked(name, other.name) && !this.isBlocked(other.name, name),
      );
      return others.length * 2 > this.nodes.length;
    });
  }
}

const kinds = parseFaultKinds('network');

test.each([3, 5])('with %i nodes every network fault leaves a quorum and heals', async (count) => {
  for (const kind of kinds) {
    for (let seed = 1; seed <= 20; seed += 1) {
      const links = new Links(count);
      let seen = { isHealthy: true, hasMajority: false };
      const context = {
        cluster: links,
        random: seededRandom(seed),
        hold: async () => {
          // Lets the fault block its first links.
          await new Promise((resolve) => setImmediate(resolve));
          seen = {
            isHealthy: [...links.faults.values()].every(isHealthy),
            hasMajority: links.hasMajority,
          };
        },
        note: (text: string) => expect(text).not.toContain('undefined'),
      };
      await catalog[kind].fault(context as unknown as FaultContext);
      expect([kind, seen]).toEqual([kind, { isHealthy: false, hasMajority: true }]);
      expect([...links.faults.values()].filter((one) => !isHealthy(one))).toEqual([]);
    }
  }
});

function isHealthy(faults: unknown): boolean {
  return JSON.stringify(faults) === JSON.stringify(noLinkFaults);
}

test('selects kinds by name, by group or by exclusion', () => {
  expect(parseFaultKinds('all')).toEqual(faultKinds);
  expect(parseFaultKinds('kill,delay')).toEqual(['delay', 'kill']);
  expect(parseFaultKinds('-kill')).not.toContain('kill');
  expect(() => parseFaultKinds('earthquake')).toThrow('no kind of fault is called "earthquake"');
});

test('the faults of regions are chosen only in a run that has regions', () => {
  expect(parseFaultKinds('all')).not.toContain('region-loss');
  expect(parseFaultKinds('-kill')).not.toContain('region-loss');
  expect(parseFaultKinds('all', { hasRegions: true })).toContain('region-loss');
  expect(() => parseFaultKinds('kill,region-loss')).toThrow('region-loss needs --regions');
});

test('promotes the voter and restarts the node even if the membership change fails', async () => {
  const done: string[] = [];
  const node = {
    name: 'n1',
    nodeName: 'n1',
    start: (): void => {
      done.push('start');
    },
  };
  const refuse = async (what: string): Promise<never> => {
    done.push(what);
    return await Promise.reject(new Error(`no ${what}`));
  };
  const cluster = {
    nodes: [node],
    leader: async () => await Promise.resolve({ node: undefined }),
    change: async ({ kind }: { readonly kind: string }) => await refuse(kind),
    replace: async () => await refuse('replace'),
  };
  const context = { cluster, random: seededRandom(1), note: () => undefined };
  await expect(catalog.voters.fault(context as unknown as FaultContext)).rejects.toThrow(
    'no promote',
  );
  await expect(catalog['lost-disk'].fault(context as unknown as FaultContext)).rejects.toThrow(
    'replace',
  );
  expect(done).toEqual(['demote', 'promote', 'replace', 'start']);
});

test('the faults in moves are chosen only in a run that has groups', () => {
  const moves = parseFaultKinds('moves', { hasGroups: true });
  expect(moves).toHaveLength(5);
  expect(parseFaultKinds('all', { hasGroups: true })).toEqual([...faultKinds, ...moves]);
  expect(() => parseFaultKinds('moves')).toThrow('moves needs --groups');
  expect(() => parseFaultKinds('kill,move-copying')).toThrow('move-copying needs --groups');
});
