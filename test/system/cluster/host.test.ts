/** A node takes stock of its host: signals, the owner of its directory, and the machine's memory. */
import { execFileSync } from 'node:child_process';
import { readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { openKv } from '../../../client/index.ts';
import { TestCluster, TestProcess } from '../../support/cluster/cluster-process.ts';
import { freeBasePort } from '../../support/free-ports.ts';

const isRoot = process.platform === 'linux' && process.getuid?.() === 0;

test.runIf(process.platform !== 'win32')('the signals for a reload do nothing', async () => {
  await using cluster = await TestCluster.prepare(1);
  const [node] = cluster.nodes;
  const running = node.start(['--inspect-port=0']);
  await cluster.waitForLeader();
  for (const signal of ['SIGHUP', 'SIGUSR1', 'SIGUSR2']) running.signal(signal);
  await using kv = await openKv({ endpoints: [node.endpoint] });
  for (let count = 0; count < 20; count++) await kv.set(['a'], count);
  expect(running.output).not.toMatch(/stopping|Debugger/);
  running.signal('SIGTERM');
  expect(await running.exited).toMatchObject({ code: 0 });
});

test.runIf(process.platform === 'linux')('a node stops when its terminal closes', async () => {
  await using cluster = await TestCluster.prepare(1);
  const [node] = cluster.nodes;
  const log = join(cluster.directory, 'log');
  const inTerminal = `exec script -qec "exec $(printf '%q ' "$@") 2> $0" /dev/null`;
  const terminal = node.start([], {
    wrapper: ['env', 'SHELL=bash', 'bash', '-c', inTerminal, log],
  });
  await cluster.waitForLeader();
  await terminal.kill();
  await expect.poll(() => String(execFileSync('cat', [log]))).toContain('"msg":"stopped"');
});

test.runIf(isRoot)("root opens no other user's directory, and leaves no file there", async () => {
  await using cluster = await TestCluster.start(1);
  const [node] = cluster.nodes;
  await node.kill();
  const { dataDirectory } = node;
  execFileSync('chown', ['-R', '24001', dataDirectory]);
  expect(await node.start().exited).toMatchObject({ code: 2 });
  expect(node.log).toContain('belong to user 24001');
  const names = readdirSync(dataDirectory, { recursive: true });
  expect(names.filter((name) => statSync(join(dataDirectory, name)).uid === 0)).toEqual([]);

  // A node that has long run as root has only some old files of another user.
  execFileSync('chown', ['-R', '0', join(dataDirectory, 'lock')]);
  node.start();
  await cluster.waitForLeader();
});

test.runIf(isRoot)("a program of root takes over another user's embedded database", async () => {
  await using cluster = await TestCluster.prepare(1);
  const path = join(cluster.directory, 'embedded');
  await (await openKv(path))[Symbol.asyncDispose]();
  execFileSync('chown', ['-R', '24001', path]);
  using warn = vi.spyOn(process, 'emitWarning').mockReturnValue();
  await using kv = await openKv(path);
  expect(await kv.set(['a'], 1)).toMatchObject({ ok: true });
  expect(warn.mock.calls).toEqual([[expect.stringContaining('belong to user 24001')]]);
});

test.runIf(isRoot)("a program of root leaves the directory of another user's server", async () => {
  await using cluster = await TestCluster.start(2);
  const [, node] = cluster.nodes;
  await node.kill();
  execFileSync('chown', ['-R', '24001', node.dataDirectory]);
  await expect(openKv(node.dataDirectory)).rejects.toThrow('belong to user 24001');
});

/** Runs a command on a machine that has `mib` of memory, as far as /proc/meminfo says. */
function onMachineOf(mib, directory) {
  const path = join(directory, 'meminfo');
  writeFileSync(path, `MemTotal: ${mib * 1024} kB\nMemFree: 1024 kB\nMemAvailable: 1024 kB\n`);
  return ['unshare', '-rm', 'sh', '-c', 'mount --bind "$0" /proc/meminfo && exec "$@"', path];
}

test.runIf(process.platform === 'linux')(
  'a small machine gives a budget, which `up` divides',
  async () => {
    await using cluster = await TestCluster.prepare(1);
    const { directory } = cluster;
    const running = cluster.nodes[0].start([], { wrapper: onMachineOf(472, directory) });
    await cluster.waitForLeader();
    expect(running.output).toContain(`"budgetBytes":${354 * 2 ** 20},"source":"machine memory"`);

    const ports = ['--base-port', String(await freeBasePort())];
    const args = ['up', '--dir', join(directory, 'up'), '--no-console', ...ports];
    const up = new TestProcess(args, { wrapper: onMachineOf(1200, directory) });
    onTestFinished(async () => await up.kill());
    const count = () =>
      String(execFileSync('grep', ['-rhs', '--include=log', 'using a memory budget', directory]))
        .split('\n')
        .filter((line) => line.includes(`"budgetBytes":${300 * 2 ** 20}`)).length;
    await expect.poll(count).toBe(3);
    up.signal('SIGTERM');
    await up.exited;
  },
);
