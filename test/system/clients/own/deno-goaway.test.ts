/** A node that starts or stops sends GOAWAY, at which Deno's `node:http2` can corrupt its heap. */
import { execFile } from 'node:child_process';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { ConnectionGate } from '../../../../net/index.ts';
import { openStartingHttp } from '../../../../rpc/index.ts';
import { freePorts } from '../../../support/free-ports.ts';
import { systemClock as clock } from '../../../support/rpc/peer-nodes.ts';
import { denoPath, root } from '../client-process.ts';

test('Deno survives calls over a URL whose connections get GOAWAY', async () => {
  const [port] = await freePorts(1);
  const server = await openStartingHttp(
    { address: `127.0.0.1:${port}`, tls: undefined, corsOrigins: undefined },
    { starting: () => ({ name: 'n1' }), clock, gate: new ConnectionGate(1000, clock) },
  );
  onTestFinished(async () => await server.releasePort(0));
  const source = `
    const dist = '${pathToFileURL(root).href}/dist';
    const { Channel } = await import(dist + '/client/transport/channel.js');
    const { SystemClock } = await import(dist + '/base/system.js');
    const codes = new Set();
    // The node sends GOAWAY once a second, which must meet connections at every stage.
    for (const end = Date.now() + 6000; Date.now() < end || !codes.has('NO_LEADER'); ) {
      const channel = new Channel('http://127.0.0.1:${port}/v2', {}, { clock: new SystemClock() });
      const timing = { deadline: Date.now() + 30_000 };
      await channel.connect(timing.deadline);
      await channel.unary('/kvorum.queue.v1.Queue/Poll', new Uint8Array(20), timing)
        .catch(({ code }) => codes.add(code));
      await new Promise((done) => setTimeout(done, 3));
      channel.close();
    }
    console.log(codes.has('NO_LEADER'));`;
  // With these, glibc makes any use of freed memory crash.
  const env = {
    MALLOC_PERTURB_: '165',
    GLIBC_TUNABLES: 'glibc.malloc.tcache_count=0:glibc.malloc.mxfast=0',
  };
  const running = promisify(execFile)(
    denoPath,
    ['run', '-A', '--no-lock', '--node-modules-dir=manual', '-'],
    { cwd: root, env: { ...env, NO_COLOR: '1' } },
  );
  running.child.stdin?.end(source);
  expect((await running).stdout).toBe('true\n');
});
