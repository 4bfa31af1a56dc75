/** `doctor --alert` on sample clusters, minute by minute, with a real webhook and real files. */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { UnauthenticatedError } from '../../../api/index.ts';
import { asWallMs } from '../../../base/brand.ts';
import { withWall } from '../../../base/clock.ts';
import { composeMessage } from '../../../cmd/alarms/message.ts';
import { track, trackedMax, type Memory } from '../../../cmd/alarms/track.ts';
import { postMessage } from '../../../cmd/alarms/webhook.ts';
import { runProgram, type ProgramDeps } from '../../../cmd/program.ts';
import type { Finding } from '../../../tools/doctor/index.ts';
import { immediateClock } from '../../support/immediate-clock.ts';
import { backup, dayMs, nowMs, SampleCluster } from '../../tools/doctor/sample-cluster.ts';
import { FakeIo } from '../fake-io.ts';
import { addressOf } from '../node-status.ts';
import { WebhookServer } from './webhook-server.ts';

let webhook: WebhookServer;
let root: string;
let time: number;

beforeEach(async () => {
  webhook = await WebhookServer.start();
  root = mkdtempSync(join(tmpdir(), 'kvorum-alarms-'));
  time = nowMs;
});

afterEach(async () => {
  await webhook[Symbol.asyncDispose]();
  rmSync(root, { recursive: true });
});

async function doctor({ client, endpoints }: SampleCluster, host = 'n1', variables = {}) {
  const io = Object.assign(new FakeIo(), {
    readFile: async (path: string) => await Promise.resolve(readFileSync(path)),
    environment: {
      KVORUM_ALERT_URL: `${webhook.url}/secret-topic`,
      KVORUM_PING_URL: `${webhook.url}/secret-ping`,
      KVORUM_ENDPOINT: [...new Set([addressOf(host), ...endpoints])].join(','),
      KVORUM_VERIFY_DIRECTORY: join(root, host, 'verify'),
      RUNTIME_DIRECTORY: join(root, host, 'run'),
      STATE_DIRECTORY: join(root, host, 'state'),
      ...variables,
    },
  });
  const clock = withWall(immediateClock, () => asWallMs(time));
  const deps: Partial<ProgramDeps> = { io, clock, version: '1.2.3', openClient: () => client };
  const code = await runProgram(['doctor', '--on-each-host'], deps as ProgramDeps);
  return { code, stdout: io.stdout, stderr: io.stderr };
}

/** Returns the messages of that time. */
async function minutes(count: number, cluster: SampleCluster, hosts = ['n1']) {
  for (let minute = 0; minute < count; minute += 1) {
    time += 60_000;
    for (const host of hosts) await doctor(cluster, host);
  }
  return webhook.take();
}

/** n1 has run longest. */
const healthy = (size = 3) =>
  new SampleCluster(size).set('n1', { uptimeMs: 3 * dayMs }).set('n2', { uptimeMs: 2 * dayMs });
const failing = (forMs = 0, size = 3) =>
  healthy(size).set('all', {
    backup: { ...backup, problem: { message: 'denied', sinceMs: nowMs - forMs } },
  });
const ledByN3 = (cluster: SampleCluster) =>
  cluster.set('n1', { role: 'follower', uptimeMs: 1000 }).set('n3', { role: 'leader' });
const reach = (isChecked: boolean, problem = '') =>
  healthy().set('n3', { targetReach: { isChecked, problem, isOnDataDisk: false } });
const silent = () => new SampleCluster(1).hide('n1');
const saying = (text: string) => expect.stringContaining(text);
const begins = saying('WARNING: the backup to /mnt/backups has failed');
const ends = saying('RESOLVED, no longer true: the backup to /mnt/backups');
const all = ['n3', 'n2', 'n1'];

test('a finding is told when it has lasted, rises, lasts a day and ends, and not for its wording', async () => {
  expect(await minutes(2, failing())).toEqual([]);
  const [message] = await minutes(1, failing());
  expect(message).toEqual(begins);
  expect(message).toMatch(/^Kvorum on .+, cluster 49ff5765\n[^]*\n\$ kvorum backup start/);
  expect(await minutes(3, failing(600_000))).toEqual([]);
  expect(await minutes(3, failing(dayMs))).toEqual([saying('CRITICAL: the backup')]);
  time += dayMs;
  expect(await minutes(3, failing(dayMs))).toEqual([saying('CRITICAL, still: the backup')]);
  expect(webhook.take('GET')).toEqual([]);
  expect([...(await minutes(1, healthy())), ...(await minutes(1, failing()))]).toEqual([]);
  expect(await minutes(4, healthy())).toEqual([ends]);
  expect(webhook.take('GET')).toHaveLength(5);
});

test('neither restarts, a long reboot nor a slow upgrade send anything', async () => {
  await minutes(2, silent());
  await minutes(2, healthy());
  await minutes(1, silent());
  time += 600_000;
  await minutes(1, silent());
  expect(await minutes(2, healthy())).toEqual([]);
  for (const name of ['n2', 'n3']) expect(await minutes(2, healthy().kill(name))).toEqual([]);
  expect(await minutes(10, healthy().set('n2', { version: '0.8.0' }))).toEqual([]);
  expect(await minutes(3, healthy())).toEqual([]);
});

test('a silent node is critical, and ends no finding that doctor cannot examine', async () => {
  expect(await minutes(3, failing())).toEqual([begins]);
  const messages = await minutes(6, silent());
  expect(messages).toEqual([saying('CRITICAL: no node responded')]);
  expect(messages[0]).not.toContain('RESOLVED');
  expect((await doctor(silent())).code).toBe(6);
  expect(await minutes(3, failing())).toEqual([saying('no longer true: no node responded')]);
  expect(await minutes(3, healthy())).toEqual([ends]);
});

test("a node's finding does not end while that node is down", async () => {
  const full = healthy().set('n3', { diskRoom: { freeBytes: 1, isLow: true } });
  expect(await minutes(3, full)).toEqual([saying('the disk of n3')]);
  expect((await minutes(6, healthy().kill('n3'))).join('')).not.toContain('RESOLVED');
  expect(await minutes(3, healthy())).toEqual([saying('no longer true: the disk of n3')]);
});

test('a target that a node cannot use stays so until that node has checked again', async () => {
  expect(await minutes(3, reach(true, 'denied'))).toEqual([saying('n3 cannot use')]);
  expect(await minutes(4, reach(false))).toEqual([]);
  expect(await minutes(2, reach(true))).toEqual([saying('no longer true: n3 cannot use')]);
});

test('a token that is refused is critical', async () => {
  const cluster = healthy();
  cluster.client.statusFailure = new UnauthenticatedError('the token is not valid');
  expect(await minutes(3, cluster)).toEqual([saying('CRITICAL: the cluster cannot be examined')]);
});

test.each([500, 302])(
  'a post that gets %i is repeated, and no error has the URL',
  async (status) => {
    webhook.status = status;
    await minutes(3, failing());
    expect((await doctor(failing())).stderr).toBe(
      `warning: the alert was not delivered: HTTP status ${status}; the next check repeats it\n`,
    );
    webhook.status = 200;
    expect(await minutes(3, failing())).toEqual([begins]);
    webhook.status = status;
    await minutes(3, healthy());
    webhook.status = 200;
    expect(await minutes(3, healthy())).toEqual([ends]);
  },
);

test('a bad URL is refused, and not quoted', async () => {
  expect(await doctor(healthy(), 'n1', { KVORUM_ALERT_URL: 'ntfy.sh/secret' })).toMatchObject({
    code: 2,
    stderr: expect.stringMatching(/^error: KVORUM_ALERT_URL must be a URL(?![^]*secret)/),
  });
});

test('three hosts send each message once, also if the leader changes or restarts', async () => {
  expect(await minutes(3, failing(), all)).toEqual([begins]);
  expect(await minutes(1, failing(), all)).toEqual([]);
  expect(await minutes(5, ledByN3(failing()), all)).toEqual([]);
  expect(await minutes(5, ledByN3(healthy()), all)).toEqual([ends]);
});

test('another host takes over from one that dies before it has sent, and tells the end', async () => {
  const withoutN1 = failing().hide('n1').set('n2', { role: 'leader' });
  expect(await minutes(2, failing(), all)).toEqual([]);
  expect(await minutes(5, withoutN1, ['n2', 'n3'])).toEqual([begins, saying('n1')]);
  expect(await minutes(5, failing().set('n1', { uptimeMs: 9000 }), ['n2', 'n3'])).toEqual([
    saying('RESOLVED'),
  ]);
});

test('without a quorum, the last host sends', async () => {
  const alone = healthy().hide('n1').hide('n2').set('n3', { leaderId: undefined });
  expect(await minutes(4, alone, ['n3'])).toEqual([saying('CRITICAL: the cluster has no quorum')]);
});

test('alarms go on with a disk that takes no state, and after a reboot', async () => {
  await minutes(3, failing());
  rmSync(join(root, 'n1/run'), { recursive: true });
  expect(await minutes(3, failing())).toEqual([]);
  rmSync(join(root, 'n1/state'), { recursive: true });
  writeFileSync(join(root, 'n1/state'), '');
  expect(await minutes(5, healthy())).toEqual([ends]);
  webhook.take('GET');
  const nowhere = { RUNTIME_DIRECTORY: '' };
  expect(await doctor(healthy(), 'n1', nowhere)).toMatchObject({
    code: 1,
    stderr: saying('no alert can be sent'),
  });
  expect(webhook.received).toEqual([]);
});

test.each(['', '{"serial":9', '{"serial":9,"checkedAtMs":1,"tracked":[null]}'])(
  'after the damage %j, a finding is told once more',
  async (content) => {
    await minutes(3, failing());
    for (const folder of ['n1/run', 'n1/state'])
      for (const name of readdirSync(join(root, folder)))
        writeFileSync(join(root, folder, name), content);
    expect(await minutes(5, failing())).toEqual([begins]);
  },
);

test('a clock that is set back delays a finding by one check, and no reminder for long', async () => {
  await minutes(2, failing());
  time -= 2 * dayMs;
  expect(await minutes(2, failing())).toEqual([begins]);
  time -= 2 * dayMs;
  expect(await minutes(3, failing())).toEqual([saying('WARNING, still')]);
});

test('a nightly restore that never runs is a warning on its host, and unexamined on the others', async () => {
  for (const host of all) expect((await doctor(healthy(), host)).code).toBe(0);
  time += 4 * dayMs;
  expect(await doctor(healthy())).toMatchObject({ code: 11, stdout: saying('has not succeeded') });
  expect(await doctor(healthy(), 'n2')).toMatchObject({
    code: 0,
    stdout: saying('not examined: the nightly restore (only the host of n1'),
  });
  const youngest = healthy().set('n1', { uptimeMs: 9000 });
  expect(await minutes(22, youngest, all)).toEqual([saying('WARNING: the nightly restore')]);
});

const findingOf = (database: string, problem = 'trouble'): Finding => ({
  code: 'DEAD_LETTERS_FULL',
  severity: 'warning',
  nodes: [],
  problem,
  remedy: problem,
  command: `kvorum queue dlq list --db ${database}`,
  runbook: 'dead-letters-are-dropped',
});

test('the state and a message stay small, and a message has no credentials', () => {
  const findings = Array.from({ length: 500 }, (_, at) =>
    findingOf(`d${at}`, `the-key-id\nCRITICAL ${'😀'.repeat(5000)}`),
  );
  let memory: Memory = { checkedAtMs: 0, tracked: [] };
  const check = (at: number) =>
    track(memory, { nowMs: at, findings, blindSpots: [], senders: [], ownId: undefined });
  for (const at of [0, 60_000]) memory = check(at).after;
  const { news, after } = check(120_000);
  expect(after.tracked).toHaveLength(trackedMax);
  const message = composeMessage('web1', news, { AWS_ACCESS_KEY_ID: 'the-key-id' });
  expect(Buffer.byteLength(message)).toBeLessThan(1950);
  expect(message).toMatch(/^Kvorum on web1\n\nWARNING: \[secret\] CRITICAL 😀+…\n[^]*\n199 more/u);
});

test('each service gets its own format, without markup or mentions', async () => {
  const message = 'a\n@everyone <!channel> & ```';
  for (const path of ['/services/T/B/x', '/api/webhooks/1/x', '/topic']) {
    const url = new URL(path, webhook.url.replace('//', '//me:p%40ss@'));
    expect(await postMessage(url, message)).toBeUndefined();
  }
  const [slack, discord, ntfy] = webhook.received;
  expect(JSON.parse(slack?.body ?? '')).toMatchObject({
    text: 'a\n@\u200Beveryone &lt;!channel&gt; &amp; ```',
    mrkdwn: false,
  });
  expect(JSON.parse(discord?.body ?? '')).toMatchObject({
    content: "```\na\n@everyone <!channel> & ''`\n```",
    allowed_mentions: { parse: [] },
  });
  expect(discord).toMatchObject({
    url: '/api/webhooks/1/x?wait=true',
    headers: { 'content-type': 'application/json' },
  });
  expect(ntfy).toMatchObject({
    body: message,
    headers: { authorization: `Basic ${btoa('me:p@ss')}` },
  });
});
