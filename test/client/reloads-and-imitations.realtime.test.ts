import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { SystemClock, SystemRandom } from '../../base/system.ts';
import { openKv } from '../../client/index.ts';

test('a module that is loaded again shares the open directory', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'kvorum-reload-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  await using kv = await openKv(directory);
  const again = '../../node/embedded/embedded.ts?again';
  const { openEmbeddedNode } = await import(again);
  const deps = { clock: new SystemClock(), random: new SystemRandom() };
  await (await openEmbeddedNode(directory, deps)).close();
  expect(await kv.set(['a'], 1)).toMatchObject({ ok: true });
});

test("a call takes the signal of a simulated DOM, which is no EventTarget of the runtime's", async () => {
  await using kv = await openKv(':memory:');
  const [addEventListener, removeEventListener, throwIfAborted] = [1, 2, 3].map(() =>
    vi.fn<() => void>(),
  );
  const signal = { aborted: false, addEventListener, removeEventListener, throwIfAborted };
  expect(await kv.get(['a'], { signal })).toMatchObject({ value: null });
});
