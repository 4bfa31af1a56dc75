/** Tests a node behind mapped ports whose advertised address changes. */
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { TestCluster, TestProcess, waitFor } from '../../support/cluster/cluster-process.ts';
import { freePorts } from '../../support/free-ports.ts';

async function mapPort(port: number, target: string): Promise<void> {
  const server = createServer((near) => {
    const far = connect(Number(target.split(':')[1]), '127.0.0.1');
    for (const socket of [near, far]) socket.on('error', () => undefined);
    near.pipe(far).pipe(near);
  });
  await once(server.listen(port, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
}

test('mapped ports reach the member list, and a change is reported until it is applied', async () => {
  await using cluster = await TestCluster.start(1);
  const first = cluster.node('n1');
  const kvorum = async (...args: string[]): Promise<string> => {
    const command = new TestProcess([...args, '--endpoint', first.endpoint]);
    await command.exited;
    return command.output;
  };
  const [grpcPort = 0, peerPort = 0, laterPort = 0] = await freePorts(3);
  const [grpc, peer, later] = [grpcPort, peerPort, laterPort].map((port) => `127.0.0.1:${port}`);
  const config = join(cluster.directory, 'config');
  const node = await cluster.prepareJoining('n2', first, ['--learner', '--config', config]);
  await mapPort(grpcPort, node.endpoint);
  await mapPort(laterPort, node.endpoint);
  await mapPort(peerPort, node.peerAddress);
  const start = async (advertise: string | undefined): Promise<void> => {
    writeFileSync(config, JSON.stringify({ advertise, 'advertise-peer': peer }));
    node.start();
    await waitFor('n2 to serve', async () => (await node.status()).leader_id || undefined, 60_000);
  };
  const members = async (): Promise<unknown> =>
    JSON.parse(await kvorum('members', '--output', 'json'));
  const listed = (grpcAddress: string | undefined) => ({
    members: expect.arrayContaining([
      expect.objectContaining({ grpcAddress, peerAddress: peer }),
    ]) as unknown,
  });

  await start(grpc);
  expect(await members()).toMatchObject(listed(grpc));
  await node.kill();
  await start(later);
  expect(await kvorum('status')).toContain(`kvorum cluster add ${peer} --learner`);
  await kvorum('cluster', 'add', peer ?? '', '--learner', '--yes');
  expect(await members()).toMatchObject(listed(later));
  expect(await kvorum('status')).not.toContain('kvorum cluster add');
});
