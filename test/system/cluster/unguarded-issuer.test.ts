/** An issuer that release 0.6.0 has stored (U-10), through an upgrade. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { TestCluster, TestProcess } from '../../support/cluster/cluster-process.ts';
import { loadReleasedBuild } from '../../support/cluster/released-build.ts';
import { makeKey, signClaims } from '../../support/signing.ts';

test(
  'it locks nobody out, and is critical until it is set again',
  { timeout: 300_000 },
  async () => {
    const { program } = await loadReleasedBuild('0.6.0');
    await using cluster = await TestCluster.prepare(3);
    for (const node of cluster.nodes) node.start([], { program });
    await cluster.waitForLeader(60_000);
    const key = makeKey('key');
    writeFileSync(join(cluster.directory, 'key.json'), key.stored.publicKey);
    const run = async (line, options = {}) => {
      const flags = [`--endpoint=${cluster.node('n1').endpoint}`, '--timeout=30s'];
      const command = new TestProcess([...line.split(' '), ...flags], {
        cwd: cluster.directory,
        ...options,
      });
      onTestFinished(async () => await command.kill());
      return `${(await command.exited).code} ${command.output}`;
    };
    const statusOf = async (node, claims?) => {
      const all = { iss: 'id', aud: 'app', sub: 'ada', exp: 4e9, nickname: 'a', ...claims };
      const response = await fetch(`${cluster.node(node).httpUrl}/v2/json/list?prefix=a`, {
        headers: { authorization: `Bearer ${signClaims(key.privateKey, all)}` },
      });
      await response.arrayBuffer();
      return response.status;
    };
    const anonymous = { is_anonymous: true };
    const set = 'issuer set id --audience app --read $nickname --keys key.json';
    expect(await run(set, { program })).toMatch(/^0 /);

    await cluster.node('n1').kill();
    cluster.node('n1').start();
    await expect.poll(() => statusOf('n1', anonymous), { timeout: 60_000 }).toBe(200);
    expect(await run('doctor')).toMatch(/critical.*has stored the issuer id/is);
    expect(await run('issuer list')).toContain('admits anonymous users');

    expect(await run(set, { program })).toMatch(/^[^0].*--trust-claim/s);
    expect(await run(`${set} --trust-claim nickname`)).toMatch(/^0 /);
    expect([await statusOf('n1'), await statusOf('n1', anonymous)]).toEqual([200, 401]);
    // An older member keeps the guard, and its users.
    expect(await statusOf('n2')).toBe(200);
    expect(await run('doctor')).not.toContain('has stored the issuer');
  },
);
