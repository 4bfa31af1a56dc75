/** `fetch` of Node.js 26.10 spins and leaks if HTTP/2 still holds the body of an aborted request (base/abortable-fetch.ts). */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createSecureServer } from 'node:http2';
import { expect, onTestFinished, test } from 'vitest';
import { certificateFile, tlsFiles } from '../../../support/cluster/kv-cluster.ts';
import { root } from '../client-process.ts';
import { findRuntime } from '../install/archive.ts';

/** In CI, this is Node.js 26.10. */
const affectedNode = `${findRuntime()}/bin/node`;

/** Reads no request before `/thaw` arrives, and then responds to that request alone. */
async function startFrozenServer() {
  const server = createSecureServer({
    cert: readFileSync(certificateFile),
    key: readFileSync(tlsFiles.key),
    allowHTTP1: true,
    settings: { initialWindowSize: 1024 },
  });
  const held = [];
  server.on('request', (request, response) => {
    if (request.url !== '/thaw') held.push(request.on('error', () => undefined));
    else {
      for (const each of held) each.resume();
      setImmediate(() => response.end('thawed'));
    }
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return `https://127.0.0.1:${server.address().port}`;
}

test.each([
  [
    'the web client',
    `const { openKv } = await load('web/index.js');
    const kv = await openKv({ endpoints: [url], token: 'token', timeoutMs: 1000 });
    await kv.set(['key'], new Uint8Array(60_000)).catch(() => undefined);`,
  ],
  [
    'an import from a URL',
    `const { post } = await load('tools/transfer/connect/post.js');
    const { SystemClock } = await load('base/system.js');
    const options = { clock: new SystemClock(), silenceMs: 1000, signal: new AbortController().signal };
    await post({ url, headers: {} }, new Uint8Array(60_000), options);`,
  ],
])('%s goes on after the timeout of a request that was not sent whole', async (_, call) => {
  // The first request lets the server's window take effect.
  const program = `const url = process.argv[1];
    const load = (path) => import(process.cwd() + '/dist/' + path);
    await (await fetch(url + '/thaw')).text();
    ${call}
    for (const _ of [1, 2]) await (await fetch(url + '/thaw')).text();
    process.exit(0);`;
  const url = await startFrozenServer();
  const child = spawn(affectedNode, ['--input-type=module', '-e', program, url], {
    cwd: root,
    env: { NODE_EXTRA_CA_CERTS: certificateFile },
    stdio: ['ignore', 'ignore', 'inherit'],
    // A spinning process takes hundreds of megabytes each second.
    timeout: 20_000,
    killSignal: 'SIGKILL',
  });
  expect(await once(child, 'exit')).toEqual([0, null]);
});
