/**
 * Follows docs/guide/migrate.md with examples/guestbook. The guestbook runs in Deno on a stand-in for the hosted service,
 * and moves under load to three instances in Node.js on a cluster with TLS. The commands are the page's, with other
 * addresses. The tests depend on each other and run in order.
 */
import { afterAll, beforeAll, beforeEach, expect, test, vi } from 'vitest';
import { TestCluster, waitFor, type TestNode } from '../../../support/cluster/cluster-process.ts';
import { certificateFile, tlsFiles } from '../../../support/cluster/kv-cluster.ts';
import { endpointsAt } from '../../../support/cluster/tutorial.ts';
import { freeBasePort } from '../../../support/free-ports.ts';
import { identity } from '../../../support/tls/identities.ts';
import { addWatchedNote, getJson, Reports, signIn } from '../../../support/transfer/guestbook.ts';
import { addNote, Visitors, type Note } from '../../../support/transfer/guestbook.ts';
import {
  GuideReader,
  type Instance,
  type Started,
} from '../../../support/transfer/guide-reader.ts';
import { HostedService } from '../../../support/transfer/hosted-service.ts';
import { sourceToken } from '../../../support/transfer/hosted-source.ts';

type Schedule = { name: string; topic: string; skipIfQueued: boolean; orderingKey?: string };

vi.setConfig({ testTimeout: 600_000 });

const printedUrl = 'https://api.deno.com/v2/databases/DATABASE_ID/connect';
/** Deno without Kvorum. */
const plainDeno = ['deno run -A --unstable-kv --unstable-cron deno.mjs'];
/** The stand-in's certificate is not a public one. */
const trust = { NODE_EXTRA_CA_CERTS: certificateFile };
const inShop = 'kvorum() { command kvorum --db shop "$@"; }';
const admin = ['. kvorum-cluster/env.sh', inShop];

const reader = new GuideReader();
const [nodeLine = '', bunLine = ''] = reader.take('in-nodejs-or-bun');
const [startUp, connectAndImport, denoLines] = [0, 1, 2].map(() =>
  reader.take('rehearse', { '../shop': '.' }),
);
const rehearsals = { Deno: denoLines, 'Node.js': [nodeLine], Bun: [bunLine] };

let hosted: HostedService, reports: Reports;
const visitors = new Visitors();
let old: Instance, up: Started, cluster: TestCluster | undefined;
/** From before the move. */
let cookie: string;
/** The shell's lines for the cluster of the rehearsal. */
let local: string[];
const startLines = [nodeLine];
const instances: Instance[] = [];

beforeAll(async () => {
  [hosted, reports] = await Promise.all([HostedService.start(), Reports.start()]);
  reader.write('deploy.token', `${sourceToken}\n`);
});
afterAll(async () => {
  await visitors.stop();
  await reader.close();
  await cluster?.close();
  for (const server of [hosted, reports]) server.close();
});
beforeEach(({ onTestFailed }) => {
  onTestFailed(() => void process.stderr.write(`${reader.logs}\n${cluster?.logs() ?? ''}`));
});

/** Returns the items that a command lists, whether it prints one on each line or one array. */
async function listJson<T>(shell: readonly string[], command: string): Promise<T[]> {
  const output = await reader.run([...shell, `kvorum ${command} --output ndjson`]);
  return output.split('\n').flatMap((line) => (line === '' ? [] : (JSON.parse(line) as T | T[])));
}

async function importedNotes(): Promise<Note[]> {
  return (await listJson<{ value: Note }>(admin, 'kv list notes/')).map(({ value }) => value);
}

/** Waits until all three nodes respond, and one of them leads. */
async function findLeader(): Promise<TestNode> {
  return await waitFor('a leader', async () => {
    const status = await reader.run([...admin, 'kvorum status']);
    const [, name] = /^(n\d) +leader /m.exec(status) ?? [];
    if (status.match(/^n\d +follower /gm)?.length !== 2) throw new Error(status);
    return cluster?.nodes.find((node) => node.name === name);
  });
}

/** Starts an instance that reports under `name`, and waits until it has declared its job. */
async function startInstance(lines: readonly string[], name: string, variables = {}) {
  const GUESTBOOK_REPORT_URL = `${reports.url}/${name}`;
  const instance = await reader.startApp(lines, { GUESTBOOK_REPORT_URL, ...variables });
  await waitFor(`the job of ${name}`, () => instance.output.includes('next tick'));
  return instance;
}

/** `Deno.cron` ticks at most once a minute. This makes the instance's job tick every second, with the job's own options. */
async function hasten(shell: readonly string[], { output }: Instance): Promise<void> {
  const schedules = await listJson<Schedule>(shell, 'queue schedule list');
  const own = schedules.find(({ name }) => output.includes(name));
  if (own === undefined) throw new Error(`no schedule is named in: ${output}`);
  const words = [
    `kvorum queue schedule set ${own.name} '* * * * * *' null --topic ${own.topic}`,
    own.skipIfQueued ? '--skip-if-queued' : '',
    own.orderingKey === undefined ? '' : `--ordering-key ${own.orderingKey}`,
  ];
  await reader.run([...shell, words.join(' ')]);
}

async function expectAllCounted({ url }: Instance): Promise<void> {
  const { length } = await getJson<Note[]>(`${url}/notes`);
  await expect.poll(() => getJson(`${url}/count`), { timeout: 120_000 }).toBe(length);
}

test('the guestbook runs in Deno on the hosted service, without its queue', async () => {
  const variables = {
    DENO_KV_DEFAULT_PATH: hosted.url,
    DENO_KV_ACCESS_TOKEN: sourceToken,
    DENO_CERT: certificateFile,
  };
  old = await reader.startApp(plainDeno, { ...variables, GUESTBOOK_QUEUE: 'off' });
  cookie = await signIn(old.url, 'ada');
  await expect(addWatchedNote(old.url, old.url, cookie)).resolves.toMatchObject({ name: 'ada' });

  const withQueue = await reader.startApp(plainDeno, variables);
  await expect(addNote(withQueue.url, cookie, 'refused')).rejects.toThrow('500');
  await expect.poll(() => withQueue.output).toContain('Enqueue operations are not supported');
  await withQueue.stop();
});

test('the data is saved, and imported for a rehearsal', async () => {
  await reader.run(reader.take('first-save-your-data', { [printedUrl]: hosted.url }), trust);
  const basePort = await freeBasePort();
  expect(startUp).toEqual(['npm start']);
  up = await reader.start([`kvorum up --base-port ${basePort}`], /kvorum\.env/);
  local = [`export KVORUM_ENDPOINT=${endpointsAt(basePort)}`, inShop];
  expect(await reader.run([...local, ...connectAndImport])).toContain('watched');
});

test.each(Object.entries(rehearsals))(
  'in %s, the rehearsal has the old session, a watch, the queue and the job',
  async (runtime, lines) => {
    // A prefix of its own, because the instance before may have been stopped during a run.
    const instance = await startInstance(lines, runtime, { KVORUM_CRON_PREFIX: runtime });
    const { id } = await addWatchedNote(instance.url, instance.url, cookie);
    const marks = async () => await reader.run([...local, 'kvorum kv list uncounted/']);
    await expect.poll(marks).not.toContain(id);
    await hasten(local, instance);
    await expect.poll(() => reports.runs).toContain(runtime);
    await expectAllCounted(instance);
    await instance.stop();
  },
);

test('the switch under load loses no acknowledged note', async () => {
  await up.stop();
  const adminToken = reader.write('kvorum-cluster/admin-token', 'the-token-of-the-admin');
  const nodeOptions = ['--admin-token-file', adminToken];
  cluster = await TestCluster.prepare(3, { tls: tlsFiles, nodeOptions });
  for (const node of cluster.nodes) node.start();
  const endpoints = cluster.nodes.map(({ endpoint }) => `https://${endpoint}`).join(',');
  const ca = reader.write('ca.pem', identity.cert);
  reader.write(
    'kvorum-cluster/env.sh',
    `export KVORUM_ENDPOINT=${endpoints} KVORUM_TLS_CA=${ca} KVORUM_TOKEN_FILE=${adminToken}`,
  );
  await findLeader();
  const cookies = await Promise.all(['grace', 'alan'].map((name) => signIn(old.url, name)));
  visitors.start(old.url, [cookie, ...cookies]);

  const connect = reader.readForServer('2-install-kvorum-and-connect-the-program', {
    'connect shop': 'connect .',
  });
  await reader.run([...admin, ...connect.slice(-1)]);
  const lastPass = [
    ...admin,
    ...reader.readForServer('3-import-the-data', { [printedUrl]: hosted.url }),
  ];
  const first = lastPass.slice(0, -1);
  for (const _ of ['first pass', 'catch up']) {
    await visitors.waitForMore(20);
    await reader.run(first, trust);
  }
  await visitors.waitForMore(20);
  visitors.urls = [];
  await old.stop('SIGKILL');

  // The checker notices a move without the last pass.
  const missing = visitors.missingFrom(await importedNotes()).length;
  expect(missing).toBeGreaterThan(0);
  expect(missing).toBeLessThan(visitors.acknowledged.length);

  await reader.run(lastPass, trust);
  expect(visitors.missingFrom(await importedNotes())).toEqual([]);

  // The instances connect to their first endpoint. The leader's death is hardest if that node leads.
  await reader.run([...admin, 'kvorum cluster transfer-leader n1']);
  for (const name of ['a', 'b', 'c']) instances.push(await startInstance(startLines, name));
  visitors.urls = instances.map(({ url }) => url);
  await visitors.waitForMore(20);
  expect(visitors.failures).toEqual([]);
  // The new application has written, so a further pass is refused.
  await expect(reader.run(first, trust)).rejects.toMatchObject({ code: 4 });
});

test("a run of the job stays the only one through the leader's death, and the job goes on", async () => {
  const [a] = instances as [Instance];
  await hasten(admin, a);
  await reports.waitForMore(1);
  // Nobody takes this schedule's messages, so they count the ticks.
  await reader.run([...admin, `kvorum queue schedule set ticks '* * * * * *' 0 --topic ticks`]);
  await reports.hold();

  // A dead machine closes no connection. A new leader that did not know of the run would then start it again.
  const leader = await findLeader();
  leader.process.signal('SIGSTOP');
  await visitors.waitForMore(20);
  const survivor = cluster?.nodes.find((node) => node !== leader);
  const length = `kvorum queue length --topic ticks --endpoint https://${survivor?.endpoint}`;
  const ticks = async () => Number(await reader.run([...admin, length]));
  const goal = (await ticks()) + 5;
  await expect.poll(ticks, { interval: 1000 }).toBeGreaterThanOrEqual(goal);
  expect(reports.overlaps).toEqual([]);

  await leader.kill();
  reports.release();
  await reports.waitForMore(2);
});

test('every acknowledged note is there, and was counted once', async () => {
  const [a, b] = instances as [Instance, Instance];
  await visitors.stop();
  expect(visitors.failures).toEqual([]);
  await addWatchedNote(a.url, b.url, cookie);
  expect(visitors.missingFrom(await getJson(`${a.url}/notes`))).toEqual([]);
  await expectAllCounted(a);
  expect(reports.overlaps).toEqual([]);
  const sessions = await listJson(admin, 'kv list sessions/ --with-expiry');
  expect(sessions).toEqual(Array(3).fill(expect.objectContaining({ expireAt: expect.anything() })));
});

test('the checker notices an instance that runs the job by itself', async () => {
  const running = await reports.hold();
  const stray = await startInstance(startLines, 'stray', { KVORUM_CRON_PREFIX: 'stray' });
  instances.push(stray);
  await hasten(admin, stray);
  await expect.poll(() => reports.overlaps).toEqual([`${running} and stray`]);
  reports.release();
});

test('Deno opens the export, with every note', async () => {
  for (const instance of instances) await instance.stop();
  await reader.run([...admin, ...reader.take('go-back')]);
  const back = await reader.startApp(plainDeno, { DENO_KV_DEFAULT_PATH: 'back.sqlite3' });
  await addWatchedNote(back.url, back.url, cookie);
  expect(visitors.missingFrom(await getJson(`${back.url}/notes`))).toEqual([]);
});

test('every block of the page was run', () => {
  expect(reader.linesLeft).toEqual([]);
});
