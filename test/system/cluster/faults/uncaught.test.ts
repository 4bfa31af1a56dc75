/** An uncaught error must end the node with a JSON log line. */
import { expect, test } from 'vitest';
import { TestCluster } from '../../../support/cluster/cluster-process.ts';

/** Returns Node options that preload a handler, which runs `code` on SIGUSR2. */
function onSignal(code: string): readonly string[] {
  return ['--import', `data:text/javascript,process.on('SIGUSR2',()=>{${code}})`];
}

test.each([
  ['an exception in a callback', "throw new Error('planted')"],
  ['an unhandled rejection', "Promise.reject(new Error('planted'))"],
])('%s ends the node with exit code 1, and is logged as JSON', async (_, code) => {
  await using cluster = await TestCluster.prepare(1);
  const [node] = cluster.nodes;
  if (node === undefined) throw new Error('there is no node');
  const { exited } = node.start(onSignal(code));
  await cluster.waitForLeader();
  node.process.signal('SIGUSR2');
  expect(await exited).toEqual({ code: 1, signal: null });
  const lines = node.process.output.trim().split('\n');
  const last: unknown = JSON.parse(lines.at(-1) ?? '');
  expect(last).toMatchObject({
    level: 'error',
    msg: 'fatal error, the node stops',
    err: { type: 'Error', message: 'planted' },
  });
});
