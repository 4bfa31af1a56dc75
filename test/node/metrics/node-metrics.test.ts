import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { NodeStatus } from '../../../api/index.ts';
import { asLogIndex } from '../../../base/brand.ts';
import { Histogram, latencyBoundsMs } from '../../../base/metrics.ts';
import { collectMetrics, watchEventLoop } from '../../../node/metrics/index.ts';
import { loadPrometheusFormat } from '../../../node/metrics/prometheus.ts';
import { serverErrorCodes } from '../../../node/metrics/request-metrics.ts';
import { expectGenerated } from '../../support/generated-docs.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { seriesOf } from './exposition.ts';
import { databaseOf, member, sampleInGroup, sampleWith } from './samples.ts';
import { dashboardQueries, metricNamesIn, read, rules } from './shipped-files.ts';
import { healthy, stalled } from '../../support/sample-health.ts';

async function seriesWith(status: Partial<NodeStatus>) {
  return seriesOf((await loadPrometheusFormat()(collectMetrics(sampleWith(status)))).text);
}

test('a histogram is exposed in seconds, with cumulative buckets that include their bound', async () => {
  const duration = fc.oneof(fc.constantFrom(...latencyBoundsMs), fc.nat(20_000));
  const property = fc.property(fc.array(duration), async (durations) => {
    const value = new Histogram();
    for (const ms of durations) value.observe(ms);
    const samples = [{ labels: {}, value }];
    const { text } = await loadPrometheusFormat()([
      { name: 'h', help: 'h', type: 'histogram', samples },
    ]);
    const series = seriesOf(text);
    for (const bound of latencyBoundsMs) {
      const within = durations.filter((ms) => ms <= bound);
      expect(series[`h_bucket{le="${bound / 1000}"}`]).toBe(within.length);
    }
    expect(series['h_bucket{le="+Inf"}']).toBe(durations.length);
    expect(series['h_count']).toBe(durations.length);
    expect(series['h_sum']).toBeCloseTo(durations.reduce((sum, ms) => sum + ms, 0) / 1000);
  });
  await fc.assert(property, { seed: 1, numRuns: 30 });
});

test('each metric of the databases names only the 100 with its highest values', async () => {
  const databases = Array.from({ length: 300 }, (_, at) => databaseOf(at + 1));
  const { text } = await loadPrometheusFormat()(collectMetrics({ ...sampleWith(), databases }));
  const series = seriesOf(text);
  const namesOf = (metric: string) => Object.keys(series).filter((it) => it.startsWith(metric));
  expect(namesOf('kvorum_database_size_bytes')).toHaveLength(100);
  expect(namesOf('kvorum_database_quota_ratio')).toHaveLength(1);
  expect(series).toMatchObject({
    kvorum_databases: 300,
    'kvorum_database_tokens{database="db300"}': 300,
    'kvorum_database_size_bytes{database="db300"}': 3000,
    'kvorum_database_reads_total{database="db1"}': 999,
    'kvorum_database_quota_ratio{database="db1"}': 0.25,
  });
  expect(series['kvorum_database_size_bytes{database="db1"}']).toBeUndefined();
});

test('every series names the group if there are several, and none does otherwise', async () => {
  const series = seriesOf((await loadPrometheusFormat()(collectMetrics(sampleInGroup()))).text);
  expect(Object.keys(series).filter((name) => !name.includes('raft_group="g2"'))).toEqual([]);
  expect(series).toMatchObject({
    'kvorum_group_info{raft_group="g2",state="draining"}': 1,
    'kvorum_group_databases{raft_group="g2",state="owned"}': 2,
    'kvorum_group_databases{raft_group="g2",state="sealed"}': 1,
    'kvorum_group_moves{raft_group="g2"}': 1,
  });
  expect(Object.keys(await seriesWith({})).filter((name) => name.includes('group'))).toEqual([]);
});

test('a label stays text', async () => {
  expect(Object.keys(await seriesWith({ name: 'a"} 1\nb\\' }))).toContainEqual(
    expect.stringContaining(String.raw`kvorum_node_info{name="a\"} 1\nb\\",`),
  );
});

test('a node reports its health', async () => {
  expect(await seriesWith({ health: healthy })).toMatchObject({
    kvorum_ready: 1,
    kvorum_disk_stalled: 0,
    kvorum_lag_seconds: 0.06,
  });
  expect(await seriesWith({ health: stalled })).toMatchObject({
    kvorum_ready: 0,
    kvorum_disk_stalled: 1,
    kvorum_ready_eventual: 1,
  });
});

const tolerating = (toleratedFailures: number) => ({
  ...healthy,
  quorum: { impaired: [], toleratedFailures },
});

test('a leader reports the lag of the members, and how many more may fail', async () => {
  expect(await seriesWith({ health: tolerating(1) })).toMatchObject({
    'kvorum_raft_role{role="leader"}': 1,
    'kvorum_raft_role{role="follower"}': 0,
    'kvorum_raft_peer_lag_entries{peer="n2"}': 5,
    kvorum_raft_failures_tolerated: 1,
  });
  const learner = member(4, { voter: false });
  const members = [member(1), member(2), member(3, { silentMs: 2001 }), learner];
  expect(await seriesWith({ members, health: tolerating(-1) })).toMatchObject({
    'kvorum_raft_peer_up{peer="n2"}': 1,
    'kvorum_raft_peer_up{peer="n3"}': 0,
    kvorum_raft_voters: 3,
    kvorum_raft_failures_tolerated: 0,
  });
});

test('a follower reports nothing about other members', async () => {
  const names = Object.keys(await seriesWith({ role: 'follower' }));
  expect(names.filter((name) => /peer|tolerated/.test(name))).toEqual([]);
});

test('a node reports whether it holds a read lease', async () => {
  expect(await seriesWith({})).toMatchObject({ kvorum_read_lease_held: 0 });
  expect(await seriesWith({ holdsReadLease: true })).toMatchObject({ kvorum_read_lease_held: 1 });
});

test('a lag that is unknown has no series, instead of one as large as the commit index', async () => {
  const zero = asLogIndex(0);
  const members = [member(1), member(2, { matchIndex: zero, silentMs: undefined })];
  const series = await seriesWith({ members, appliedIndex: zero, logBaseIndex: asLogIndex(9) });
  expect(Object.keys(series).filter((name) => /raft.*_entries/.test(name))).toEqual([]);
});

test('the event loop delay is the time by which a timer is late', async () => {
  const clock = new ManualClock();
  const { delay, stop } = watchEventLoop(clock);
  await clock.advance(200);
  clock.jump(400);
  await clock.advance(0);
  stop();
  await clock.advance(1000);
  expect(delay.sumMs).toBe(300);
  expect(delay.counts.reduce((sum, count) => sum + count)).toBe(3);
});

describe('the manual, the alerts and the dashboard', () => {
  const manual = read('docs/operations/monitoring.md');
  const metrics = collectMetrics(sampleInGroup());

  test('the manual lists every metric with its type, labels and help text', async () => {
    const rows = metrics.map(({ name, type, help, samples }) => {
      const labels = Object.keys(samples[0]?.labels ?? {})
        .filter((label) => label !== 'raft_group')
        .map((label) => `\`${label}\``);
      return `| \`${name}\` | ${type} | ${labels.join(', ')} | ${help} |`;
    });
    const table = ['| Metric | Type | Labels | Meaning |', '| --- | --- | --- | --- |', ...rows];
    await expectGenerated('docs/operations/monitoring.md', { metrics: table.join('\n') });
  });

  test('the manual lists every operation under its kind', () => {
    for (const { name, kind } of Object.values(sampleWith().requests.operations)) {
      expect(manual).toMatch(new RegExp(`^\\| \`${kind}\` \\|.*\`${name}\``, 'm'));
    }
  });

  test('every metric in a query exists', () => {
    const names = metrics.flatMap(({ name, type }) =>
      type === 'histogram' ? [`${name}_bucket`, `${name}_sum`, `${name}_count`] : name,
    );
    const used = [...rules.map(({ expr }) => expr), ...dashboardQueries].flatMap(metricNamesIn);
    expect(used.length).toBeGreaterThan(50);
    expect(used.filter((name) => !names.includes(name))).toEqual([]);
  });

  test('every alert points to a section of the runbook, and fires in a test', () => {
    const headings = read('docs/operations/runbook.md').matchAll(/^#+ (.+)$/gm);
    const sections = [...headings].map(
      ([, title = '']) => `docs/operations/runbook.md#${title.toLowerCase().replaceAll(' ', '-')}`,
    );
    const links = rules.map(({ annotations }) => annotations.runbook);
    expect(links.filter((link) => !sections.includes(link))).toEqual([]);
    const tests = read('deploy/prometheus/alerts.test.yaml');
    expect(rules.filter(({ alert }) => !tests.includes(`alertname="${alert}"`))).toEqual([]);
  });

  test('the alert on failed requests uses the error codes whose series start at 0', () => {
    const rule = rules.find(({ alert }) => alert === 'KvorumRequestsFail');
    expect(rule?.expr).toContain(`code=~"${serverErrorCodes.join('|')}"`);
  });
});
