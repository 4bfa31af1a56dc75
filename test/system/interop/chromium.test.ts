/** Runs a browser against the HTTP port. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { startTlsNode } from '../../support/cluster/kv-cluster.ts';
import { run, isMissing } from './tools.ts';

// Too large to install on every CI run.
describe.skipIf(isMissing('chromium', 'chromium', ['--version']))(
  'Chromium (Debian: chromium)',
  () => {
    test('loads a page over TLS with HTTP/2', async () => {
      const { cluster, url } = await startTlsNode();
      await using _ = cluster;
      const directory = mkdtempSync(join(tmpdir(), 'kvorum-chromium-'));
      const log = join(directory, 'log.json');
      try {
        const { stdout } = await run('chromium', [
          '--headless',
          '--dump-dom',
          `--user-data-dir=${directory}`,
          `--log-net-log=${log}`,
          '--ignore-certificate-errors',
          // These flags keep it from contacting anything but the node.
          '--no-proxy-server',
          '--disable-background-networking',
          '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1',
          // Its sandbox does not work for root.
          ...(process.getuid?.() === 0 ? ['--no-sandbox'] : []),
          `${url}/livez`,
        ]);
        expect(String(stdout)).toContain('>ok\n');
        expect(readFileSync(log, 'utf8')).toContain('"next_proto":"h2"');
      } finally {
        rmSync(directory, { recursive: true });
      }
    });
  },
);
