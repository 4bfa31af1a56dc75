/** Nodes with token files, around one catalog. */
import { expect, test } from 'vitest';
import { AlreadyExistsError, NoLeaderError, PeerUnreachableError } from '../../../api/index.ts';
import { silentLogger } from '../../../base/logger.ts';
import { hashToken } from '../../../cmd/access-token.ts';
import { readTokenFiles } from '../../../cmd/config/token-files.ts';
import { FileTokens } from '../../../cmd/serve/file-tokens.ts';
import { ReplacedTokens } from '../../../cmd/serve/replaced-tokens.ts';
import { surveyTokenFiles } from '../../../cmd/serve/token-survey.ts';
import type { TokenFilesReport } from '../../../rpc/index.ts';
import { idOfSharedToken, readFileTokens, storeFileTokens } from '../../../storage/index.ts';
import type { Token } from '../../../storage/index.ts';
import { SimDisk } from '../../../verify/sim/disk/sim-disk.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { FakeIo } from '../fake-io.ts';

const [first, second, third] = ['the-first-token', 'the-second-token', 'the-third-token'];
const idOf = (token: string) => idOfSharedToken(hashToken(token));
/** The directory lists only `m1` of the second group. */
const groups = { g1: ['n1', 'n2'], g2: ['m1', 'm2'] };
const everyNode = [...groups.g1, ...groups.g2];
const groupOf = (name: string) => (groups.g1.includes(name) ? 'g1' : 'g2');

class Cluster {
  readonly clock = new ManualClock();
  readonly input = new FakeIo();
  readonly disk = new SimDisk(1);
  hasLeader = true;
  isDiskFull = false;
  reportCount = 0;
  readonly #tokens = new Map<string, Token>();
  readonly #revoked = new Set<string>();
  readonly #nodes = new Map<string, { files: FileTokens; replaced: ReplacedTokens }>();

  static async start(): Promise<Cluster> {
    const cluster = new Cluster();
    await cluster.write(everyNode, first);
    for (const name of everyNode) {
      await cluster.disk.makeDirectory(`/${name}`);
      await cluster.start(name);
    }
    return cluster;
  }

  get valid(): string[] {
    return [first, second, third].filter((token) => this.#tokens.has(hashToken(token)));
  }

  warningOf(name: string): string | undefined {
    return this.#nodes.get(name)?.replaced.warning?.message;
  }

  async write(names: readonly string[], ...lines: string[]): Promise<void> {
    for (const name of names) this.input.files.set(name, lines.join('\n'));
    await this.clock.advance(15_000);
  }

  async stop(name: string): Promise<void> {
    this.#nodes.get(name)?.files.stop();
    await this.#nodes.get(name)?.replaced.stop();
    this.#nodes.delete(name);
  }

  async start(name: string, { hasSetting = true } = {}): Promise<void> {
    const { clock, input, disk } = this;
    const paths = { tokenFile: undefined, adminTokenFile: hasSetting ? name : undefined };
    const { hashes } = await readTokenFiles(paths, input);
    const deps = { clock, input, logger: silentLogger, unusable: new Set<string>() };
    const ensure = async (token: Pick<Token, 'id' | 'hash'>) => {
      if (this.#revoked.has(token.id)) throw new AlreadyExistsError('revoked');
      if (!this.#tokens.has(token.hash)) this.#tokens.set(token.hash, token as Token);
      return await Promise.resolve(token.id);
    };
    const files = new FileTokens({ ...paths, ...hashes }, { ...deps, ensure });
    const place = { directory: `/${name}`, disk };
    const other = groupOf(name) === 'g1' ? 'g2' : 'g1';
    const members = groups[other].slice(0, 1).map((peerAddress) => ({ peerAddress }));
    const replaced = new ReplacedTokens({
      ...deps,
      files,
      stored: await readFileTokens(place),
      store: async (known) => {
        if (this.isDiskFull) throw new Error('no space left');
        await storeFileTokens(place, known);
      },
      catalog: () => ({
        findToken: (hash) => this.#tokens.get(hash),
        fileTokens: new Set(this.#tokens.values()),
      }),
      isInCharge: () => name === 'n1',
      survey: async () =>
        await surveyTokenFiles({
          own: await this.#report(name),
          otherGroups: [{ name: other, clusterId: other, members }],
          fetch: async (address) => await this.#report(address),
        }),
      revoke: async (id) => {
        if (!this.hasLeader) await Promise.reject(new NoLeaderError());
        this.#revoked.add(id);
        for (const token of this.#tokens.values())
          if (token.id === id) this.#tokens.delete(token.hash);
      },
      onFatal: (error) => expect.unreachable(String(error)),
    });
    this.#nodes.set(name, { files, replaced });
    await clock.advance(15_000);
  }

  async #report(name: string): Promise<TokenFilesReport> {
    this.reportCount++;
    const node = this.#nodes.get(name);
    if (node === undefined) throw new PeerUnreachableError('down');
    const clusterId = groupOf(name);
    const members = groups[clusterId].map((each) => ({
      nodeId: each,
      name: each,
      peerAddress: each,
    }));
    const tokenIds = [...node.replaced.heldIds];
    return await Promise.resolve({ clusterId, nodeId: name, tokenIds, members });
  }
}

test('a rotation keeps both tokens, until the last file has lost the old one', async () => {
  const cluster = await Cluster.start();
  await cluster.write(everyNode, second, first);
  expect(cluster.valid).toEqual([first, second]);
  expect(cluster.warningOf('n1')).toBeUndefined();
  await cluster.write(['n1', 'n2', 'm1'], second);
  expect(cluster.valid).toEqual([first, second]);
  expect(cluster.warningOf('n2')).toContain(`${idOf(first)} (still in a file of m2)`);
  await cluster.write(['m2'], second);
  expect(cluster.valid).toEqual([second]);
  for (const name of everyNode) expect(cluster.warningOf(name)).toBeUndefined();
});

test('a token that was replaced while the nodes were down is revoked', async () => {
  const cluster = await Cluster.start();
  for (const name of everyNode) await cluster.stop(name);
  await cluster.write(everyNode, second);
  for (const name of everyNode) await cluster.start(name);
  expect(cluster.valid).toEqual([second]);
});

test.each([
  ['n2', 'n2'],
  ['m2', 'm2'],
  ['m1', 'the group g2'],
])('while %s is down, its file may hold the token', async (name, silent) => {
  const cluster = await Cluster.start();
  await cluster.stop(name);
  await cluster.write(everyNode, second);
  await cluster.write(everyNode, third);
  await cluster.stop('n1');
  await cluster.start('n1');
  expect(cluster.valid).toEqual([first, second, third]);
  expect(cluster.warningOf('n1')).toContain(`${idOf(first)} (no response from ${silent})`);
  await cluster.start(name);
  expect(cluster.valid).toEqual([third]);
});

test('an empty or a missing file, and a revoked token, replace nothing', async () => {
  const cluster = await Cluster.start();
  await cluster.write(everyNode, second);
  await cluster.write(everyNode, '');
  cluster.input.files.clear();
  await cluster.stop('n1');
  await cluster.start('n1');
  await cluster.write(everyNode, first);
  expect(cluster.valid).toEqual([second]);
  expect(cluster.warningOf('n1')).toContain(idOf(second));
  await cluster.write(everyNode, third);
  expect(cluster.valid).toEqual([third]);
});

test.each(['a removed setting', 'an upgrade'])(
  '%s leaves a token, which is reported',
  async (how) => {
    const cluster = await Cluster.start();
    for (const name of everyNode) await cluster.stop(name);
    await cluster.write(everyNode, second);
    for (const name of everyNode) {
      if (how === 'an upgrade') await cluster.disk.remove(`/${name}/file-tokens`);
      await cluster.start(name, { hasSetting: how === 'an upgrade' });
    }
    expect(cluster.valid).toContain(first);
    expect(cluster.warningOf('n1')).toContain(`${idOf(first)} (in no member's file)`);
  },
);

test('surveys become rare while a token stays, and the last file still ends the token at once', async () => {
  const cluster = await Cluster.start();
  await cluster.write(['n2'], second);
  await cluster.clock.advance(3_600_000);
  cluster.reportCount = 0;
  await cluster.clock.advance(600_000);
  // At most two surveys by the node that lost the token, and two by the node in charge.
  expect(cluster.reportCount).toBeLessThanOrEqual(4 * everyNode.length);
  await cluster.write(everyNode, second);
  expect(cluster.valid).toEqual([second]);
});

test('a revocation waits for a leader, but not for free space on the disk', async () => {
  const cluster = await Cluster.start();
  [cluster.hasLeader, cluster.isDiskFull] = [false, true];
  await cluster.write(everyNode, second);
  expect(cluster.warningOf('n1')).toContain('its revocation has failed');
  cluster.hasLeader = true;
  await cluster.clock.advance(10_000);
  expect(cluster.valid).toEqual([second]);
});
