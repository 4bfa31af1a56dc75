import { join } from 'node:path';
import { runInNewContext } from 'node:vm';
import { build } from 'esbuild';
import { expect, onTestFinished, test } from 'vitest';
import { SystemClock, SystemRandom } from '../../base/system.ts';
import { Channel } from '../../client/transport/channel.ts';
import { openMemoryNode } from '../../node/index.ts';
import type { run } from './portable-program.ts';

const webGlobals = {
  AbortController,
  AbortSignal,
  Blob,
  ReadableStream,
  TextDecoder,
  TextEncoder,
  atob,
  btoa,
  queueMicrotask,
};

test('Kv works in a browser bundle, without the globals of Node.js', async () => {
  const { outputFiles } = await build({
    entryPoints: [join(import.meta.dirname, 'portable-program.ts')],
    platform: 'browser',
    bundle: true,
    minify: true,
    write: false,
    globalName: 'program',
  });
  expect(outputFiles[0]?.text.includes('kvorum.admin'), 'has the admin codecs').toBe(false);
  const code = `delete globalThis.SharedArrayBuffer; ${outputFiles[0]?.text}; program.run`;
  const runBundle = runInNewContext(code, webGlobals) as typeof run;
  const clock = new SystemClock({ isBackground: true });
  const node = await openMemoryNode({ clock, random: new SystemRandom() });
  onTestFinished(() => node.close());
  const dial = () => Promise.resolve(node.connect());

  const seen = await runBundle(() => new Channel('node', {}, { clock, dial }), clock);

  const entry = {
    key: ['é', 1.5, -2n, Uint8Array.of(0, 255)],
    value: new Map([['at', new Date(5)]]),
  };
  expect(structuredClone(seen)).toMatchObject({
    read: entry,
    watched: [entry],
    change: { kind: 'commit', changes: [entry] },
    sum: '7',
    blobSum: 3_000_000,
    message: [{ job: 1 }, true],
  });
});
