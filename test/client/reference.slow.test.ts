/** Compares the client's reference with its doc comments. `npm run docs` rewrites the pages. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { expectGenerated } from '../support/generated-docs.ts';

type Reference = { sections: Record<string, string>; undescribed: string[] };

test('the reference describes every export, method and option of every entry point', async () => {
  const script = join(import.meta.dirname, '../../scripts/client-reference.mjs');
  const { stdout } = await promisify(execFile)(process.execPath, [script]);
  const { sections, undescribed } = JSON.parse(stdout) as Reference;
  const { kvorum = '', ...others } = sections;
  await expectGenerated('docs/reference/client.md', { kvorum });
  await expectGenerated('docs/reference/entry-points.md', others);
  expect(undescribed, 'these need a doc comment').toEqual([]);
});
