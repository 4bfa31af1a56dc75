/** The script of the chart's preStop hook, with a shell function as `kvorum`. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { nodeCommand } from '../../../tools/launcher/index.ts';
import { SingleNode } from '../../cmd/single-node.ts';
import { run } from '../interop/tools.ts';
import { chart } from './helm.ts';

const script = readFileSync(join(chart, 'before-stop.sh'), 'utf8');

/** Returns the first word of each command that the script ran. */
async function callsWith(body: string, input = ''): Promise<string> {
  const text = `exec 3>&1; kvorum() { printf '%s ' "$1" >&3; ${body}; }\n${script}`;
  const { stdout } = await run('sh', ['-c', text], { input, environment: { KVORUM_NAME: 'n1' } });
  return String(stdout).trim();
}

test.each([
  ['it is safe', [4, 0, 4, 0, 0], 'cluster status cluster status cluster'],
  ['the leader is gone', [4, 6], 'cluster status'],
  ['the member is removed', [3], 'cluster'],
  ['no node responds', [6], 'cluster'],
])('a pod waits until %s', async (_, codes, calls) => {
  expect(await callsWith('read code; return $code', `${codes.join('\n')}\n`)).toBe(calls);
});

test('the only voter does not keep waiting', async () => {
  await using single = await SingleNode.start();
  const program = nodeCommand([]).map((word) => `'${word}'`);
  const body = `${program.join(' ')} "$@" --wait 0 --endpoint ${single.endpoint}`;
  expect(await callsWith(body)).toBe('cluster');
});
