/** Prometheus scrapes a real cluster over TLS, and runs the alerts and the dashboard's queries on it. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { openKv } from '../../../client/index.ts';
import { LocalProcess } from '../../../tools/launcher/index.ts';
import { isMissing, run } from '../interop/tools.ts';
import {
  dashboardQueries,
  metricNamesIn,
  rules,
  rulesDirectory,
} from '../../node/metrics/shipped-files.ts';
import { program, TestCluster, waitFor } from '../../support/cluster/cluster-process.ts';
import { certificateFile, tlsFiles } from '../../support/cluster/kv-cluster.ts';
import { freePorts } from '../../support/free-ports.ts';

const lacksPrometheus = isMissing('prometheus', 'promtool', ['--version']);
const token = 'the-token-for-metrics';

describe.skipIf(lacksPrometheus)('with Prometheus', () => {
  let directory = '';
  let cluster: TestCluster;
  let prometheus: LocalProcess | undefined;
  let address = '';

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'kvorum-prometheus-'));
    const tokenFile = join(directory, 'token');
    writeFileSync(tokenFile, token);
    const nodeOptions = ['--metrics-token-file', tokenFile, '--election-timeout', '1s'];
    cluster = await TestCluster.start(3, { tls: tlsFiles, nodeOptions });
    await useCluster();

    const job = {
      job_name: 'kvorum',
      scheme: 'https',
      tls_config: { ca_file: certificateFile },
      authorization: { credentials_file: tokenFile },
      static_configs: [{ targets: cluster.nodes.map(({ httpUrl }) => new URL(httpUrl).host) }],
    };
    const config = {
      global: { scrape_interval: '1s', evaluation_interval: '1s' },
      rule_files: [join(rulesDirectory, 'alerts.yaml')],
      scrape_configs: [job],
    };
    writeFileSync(join(directory, 'config.yaml'), JSON.stringify(config));
    address = `127.0.0.1:${(await freePorts(1)).join('')}`;
    const flags = ['--config.file=config.yaml', '--storage.tsdb.path=data'];
    prometheus = new LocalProcess(['prometheus', ...flags, `--web.listen-address=${address}`], {
      kind: 'captured',
      cwd: directory,
      onOutput: () => undefined,
    });
  });
  afterAll(async () => {
    await prometheus?.stop('SIGKILL');
    await cluster.close();
    rmSync(directory, { recursive: true, force: true });
  });

  async function connect() {
    const endpoints = cluster.nodes.map(({ endpoint }) => `https://${endpoint}`);
    return await openKv({ endpoints, tls: { ca: readFileSync(certificateFile) } });
  }

  /** Leaves a message in a queue, and turns continuous backup on. */
  async function useCluster() {
    const kv = await connect();
    await kv.enqueue('hello', { topic: 'mail' });
    kv.close();
    const { endpoint } = await cluster.waitForLeader();
    const target = [`--endpoint=https://${endpoint}`, `--tls-ca=${certificateFile}`];
    await run(process.execPath, [program, 'backup', 'start', join(directory, 'backup'), ...target]);
    await run(process.execPath, [program, 'db', 'quota', 'default', '--size=1GiB', ...target]);
  }

  async function api<T>(path: string): Promise<T> {
    const response = await fetch(`http://${address}/api/v1/${path}`);
    if (!response.ok) throw new Error(await response.text());
    return ((await response.json()) as { data: T }).data;
  }

  /** Leaves out NaN, which is the quantile of a histogram without observations. */
  async function valuesOf(query: string): Promise<number[]> {
    const path = `query?${new URLSearchParams({ query }).toString()}`;
    const { result } = await api<{ result: { value: [number, string] }[] }>(path);
    return result.map(({ value }) => Number(value[1])).filter((value) => !Number.isNaN(value));
  }

  async function waitForData(query: string): Promise<number[]> {
    return await waitFor(`data for ${query}`, async () => {
      const values = await valuesOf(query);
      return values.length > 0 ? values : undefined;
    });
  }

  test('promtool accepts the rules, and their tests pass', async () => {
    const check = ['check', 'rules', '--lint-fatal', join(rulesDirectory, 'alerts.yaml')];
    expect(String((await run('promtool', check)).stdout)).toContain(`${rules.length} rules found`);
    const tested = await run('promtool', [
      'test',
      'rules',
      join(rulesDirectory, 'alerts.test.yaml'),
    ]);
    expect(String(tested.stdout)).toContain('SUCCESS');
  });

  test("promtool finds no fault in the leader's metrics", async () => {
    const { httpUrl } = await cluster.waitForLeader();
    const url = `${httpUrl.replace('http:', 'https:')}/metrics`;
    const flags = ['--fail', '--cacert', certificateFile, '--oauth2-bearer', token];
    const { stdout: input } = await run('curl', [...flags, url]);
    expect(String(input)).toContain('kvorum_queue_messages{database="default",topic="mail"} 1');
    expect(await run('promtool', ['check', 'metrics'], { input })).toMatchObject({ stderr: '' });
  });

  test('every query of the dashboard returns data', async () => {
    await waitForData('sum(up) == 3');
    const kv = await connect();
    await waitFor('the rates of reads and writes', async () => {
      await kv.set(['key'], 'value');
      await kv.get(['key']);
      const rates =
        'sum by (kind) (rate(kvorum_request_duration_seconds_count{kind!="other"}[1m]))';
      return (await valuesOf(`${rates} > 0`)).length === 2 || undefined;
    }).finally(() => kv.close());
    const variables: Record<string, string> = {
      $namespace: '.*',
      $job: 'kvorum',
      $instance: '.*',
      $__rate_interval: '1m',
    };
    expect(dashboardQueries.length).toBeGreaterThan(30);
    for (const query of dashboardQueries) {
      const filled = query.replaceAll(/\$\w+/g, (name) => variables[name] ?? name);
      expect(await waitForData(filled)).not.toEqual([]);
    }
  });

  test('every alert can be evaluated, and its metrics have series', async () => {
    const names = new Set(rules.flatMap(({ expr }) => metricNamesIn(expr)));
    // Nodes that listen on loopback have no warnings.
    names.delete('kvorum_warning');
    // This one needs a second group: group-commands.test.ts scrapes it.
    names.delete('kvorum_group_databases');
    for (const name of names) await waitForData(name);
    for (const { expr } of rules) await valuesOf(expr);
    expect(await valuesOf('ALERTS{severity="critical"}')).toEqual([]);
  });

  test('the alerts see the loss of the leader, and then of the quorum', async () => {
    const pending = async (name: string) => await waitForData(`ALERTS{alertname="Kvorum${name}"}`);
    await (await cluster.waitForLeader()).kill();
    for (const name of ['NodeDown', 'MemberUnreachable', 'NoFailureTolerated']) await pending(name);
    expect(await waitForData('max(kvorum_raft_leader_changes_total) >= 2')).toHaveLength(1);
    await (await cluster.waitForLeader()).kill();
    await pending('NoLeader');
    expect(await valuesOf('sum(up)')).toEqual([1]);
  });
});
