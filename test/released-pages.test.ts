import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';

/** The pages in the packages of 0.2.0 and 0.3.0. A page that moves leaves a link at its old path. */
const pages = `
  ARCHITECTURE guide/client guide/consistency guide/console guide/deno guide/grpc guide/indexes guide/json
  guide/manage-queues guide/migrate guide/recipes guide/schedules guide/watch-queues guide/web internals/backup-format
  internals/decisions internals/formats internals/rules internals/testing operations/audit operations/background-work
  operations/backup operations/continuous-backup operations/deploy operations/disk-space operations/docker
  operations/groups operations/health operations/import-export operations/kubernetes operations/monitoring
  operations/proxy operations/recover operations/regions operations/replicas operations/restore operations/runbook
  operations/security operations/self-healing operations/tenants operations/upgrade reference/cli reference/errors
  reference/limits reference/performance reference/protocol reference/timeouts`;

test('the path of every released page leads somewhere', () => {
  const paths = pages
    .trim()
    .split(/\s+/)
    .map((page) => join(import.meta.dirname, '../docs', `${page}.md`));
  expect(paths.filter((path) => !existsSync(path))).toEqual([]);
});
