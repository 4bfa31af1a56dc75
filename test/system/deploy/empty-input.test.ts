import { expect, test } from 'vitest';
import { nodeCommand } from '../../../tools/launcher/index.ts';
import { SingleNode } from '../../cmd/single-node.ts';
import { run } from '../interop/tools.ts';

test('a command warns if it has read an empty standard input, as under kubectl exec without -i', async () => {
  await using single = await SingleNode.start();
  const stderrOf = async (line: string, input: string): Promise<string> => {
    const [program = '', ...args] = nodeCommand([
      ...line.split(' '),
      '--endpoint',
      single.endpoint,
    ]);
    return (await run(program, args, { input })).stderr;
  };
  expect(await stderrOf('kv set a 1', '')).toBe('');
  expect(await stderrOf('kv set a - --type text', 'b')).toBe('');
  expect(await stderrOf('kv set a - --type text', '')).toContain('standard input was empty');
  expect(await stderrOf('kv blob put a -', '')).toContain('standard input was empty');
});
