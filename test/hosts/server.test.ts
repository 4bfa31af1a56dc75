/**
 * Follows "Move from Deno KV" to a response over HTTPS, and then docs/operations/server.md, while a client writes. The tests
 * depend on each other and run in order.
 */
import { once } from 'node:events';
import { copyFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { findBlocks, readSections } from '../support/manual.ts';
import { denoPath, root } from '../system/clients/client-process.ts';
import { countCommands, Hosts, s3Address } from './hosts.ts';
import { app, memorySampler, webhook, writer } from './server-app.ts';

const guide = readFileSync(join(root, 'docs/guide/migrate.md'), 'utf8');
const steps = findBlocks(guide, 'sh hosts');
const [copy, install, importData, start] = steps;
const [unit] = findBlocks(guide, 'ini');
const caddyfile = findBlocks(guide, 'text').find((text) => text.includes('reverse_proxy'));
const sections = readSections('server.md');
const blocksOf = (anchor) => findBlocks(sections.get(`server.md#${anchor}`), 'sh hosts');

const gibKiB = 1024 * 1024;
const hosts = new Hosts(3, { memoryKiB: gibKiB });
const source = 'http://10.77.0.100:4512';
const secret = 'YOUR-SECRET';
const slowly = { timeoutMs: 300_000, pauseMs: 2000 };
let release = '';
let peakKiB = 0;

beforeAll(async () => {
  release = await hosts.start();
  await hosts.addProgram('deno', denoPath);
  await hosts.serveS3();
  await hosts.write('webhook.js', webhook);
  hosts.spawn('exec deno run -A webhook.js 2> webhook.log');
  await hosts.write('main.ts', app);
  // A node on the operator's machine stands in for the hosted database.
  await hosts.must(`mkdir ../shop && mv main.ts ../shop/
    tar -xzf ${release}.tar.gz
    export PATH="$PWD/${release}/bin:$PATH"
    echo the-token-of-the-hosted-database > deploy.token`);
  hosts.spawn(`echo $$ > source.pid
    exec kvorum start --name old --data old --http ${source} --token-file deploy.token 2> source.log`);
  await hosts.waitUntil('the old database', 'kvorum kv set notes/old 1 --token-file deploy.token');
  await hosts.must('echo old > acknowledged; echo node1.example > target');
  await prepare('node1');
});
afterAll(async () => await hosts.close());
beforeEach(({ onTestFailed }) => onTestFailed(async () => await hosts.printJournals()));

/** What the guide expects of a server. Caddy uses its internal CA. */
async function prepare(host) {
  copyFileSync(denoPath, join(hosts.share, 'deno'));
  await hosts.must('install /share/deno /usr/local/bin/; systemctl enable --now caddy', host);
}

/** Runs commands as the user of the guide, in a terminal. Answers the questions of `setup`. */
async function onServer(script, host = 'node1') {
  const text = script
    .replaceAll('https://hooks.example/1', 'http://10.77.0.100:9001/1')
    .replaceAll('https://api.deno.com/v2/databases/DATABASE_ID/connect', source);
  const name = `script-${crypto.randomUUID()}`;
  await hosts.write(name, `export NO_COLOR=1 CURL_CA_BUNDLE=/tmp/caddy.pem\n${text}`);
  const ssh = hosts.spawn(`scp -q ${name} ubuntu@${host}.example:.script < /dev/null
    exec ssh -qtt ubuntu@${host}.example sh -e .script 2>&1`);
  const answers = [
    ['for AWS): ', `http://${s3Address}`],
    ['us-east-1): ', ''],
    ['role): ', 'YOUR-KEY-ID'],
    ['not shown): ', secret],
  ];
  let output = '';
  ssh.stdout.on('data', (chunk) => {
    output += String(chunk);
    if (answers[0] && output.includes(answers[0][0])) ssh.stdin.write(`${answers.shift()[1]}\r`);
  });
  const [code] = await once(ssh, 'close');
  return { code, output: output.replaceAll('\r', '') };
}

async function mustOnServer(script, host) {
  const { code, output } = await onServer(script, host);
  if (code !== 0) throw new Error(`exit code ${code} of:\n${script}\n${output}`);
  return output;
}

/** The last step of the guide. Returns the application's first response. */
async function startApp(host = 'node1') {
  const forHost = (text) => text.replaceAll('node1', host);
  await hosts.must(
    `cat > /etc/systemd/system/shop.service <<'END'\n${unit}END
    cat > /etc/caddy/Caddyfile <<'END'\n{\n local_certs\n skip_install_trust\n}\n${forHost(caddyfile)}END`,
    host,
  );
  const trust = `sudo install -m 644 /var/lib/caddy/.local/share/caddy/pki/authorities/local/root.crt /tmp/caddy.pem`;
  return await mustOnServer(forHost(start).replace(/^curl/m, `${trust}\ncurl`), host);
}

const copyToServer = () => hosts.must(copy.replaceAll(/^(?:npm|ssh) .*/gm, ''));
const linesOf = async (file) => (await hosts.must(`cat ${file}`)).split('\n').filter(Boolean);
const alarms = () => linesOf('alarms');
const readApp = async () => JSON.parse(await hosts.must('curl -fsk "https://$(cat target)/"'));
const nodeProcess = () => hosts.must('systemctl show -p MainPID kvorum', 'node1');

/** Waits for further writes. Then all acknowledged notes must be there, and the queue must handle those of the program. */
async function expectAllNotes() {
  const goal = (await linesOf('acknowledged')).length + 5;
  await hosts.waitUntil('more writes', `[ $(wc -l < acknowledged) -ge ${goal} ]`);
  const acknowledged = await linesOf('acknowledged');
  const missingFrom = (ids) => [...new Set(acknowledged).difference(new Set(ids))];
  expect(missingFrom((await readApp()).notes)).toEqual([]);
  await expect
    .poll(async () => missingFrom((await readApp()).handled), { timeout: 120_000, interval: 1000 })
    .toEqual(['old']);
}

function sampleMemory() {
  hosts.spawn(memorySampler, 'node1').stdout.on('data', (lines) => {
    peakKiB = Math.max(peakKiB, ...String(lines).trim().split('\n').map(Number));
  });
}

test('the guide takes twelve commands and two short files', () => {
  expect(steps).toHaveLength(4);
  expect(countCommands(steps.join(''))).toBeLessThanOrEqual(12);
  expect([unit, caddyfile].map((text) => text.split('\n').length < 20)).toEqual([true, true]);
});

test('setup refuses what it cannot do, and changes nothing', async () => {
  await copyToServer();
  await mustOnServer(`tar -xzf ${release}.tar.gz
    printf 'AWS_ENDPOINT_URL=http://${s3Address}\\nAWS_REGION=a\\nAWS_ACCESS_KEY_ID=YOUR-KEY-ID\\nAWS_SECRET_ACCESS_KEY=wrong' > wrong`);
  const setup = `${release}/bin/kvorum setup`;
  for (const [command, message] of [
    [`${setup} --no-backup`, 'run it with sudo'],
    [`sudo ${setup}`, 'or --no-backup'],
    [`sudo ${setup} --backup s3://backups/kv < /dev/null`, 'with --credentials'],
    [`sudo ${setup} --backup s3://backups/kv --credentials wrong`, 'cannot read s3://backups/kv'],
    [`sudo ${setup} --backup /mnt/none --restore`, '/mnt/none holds no backup'],
    [`sudo ${setup} --backup /var/tmp/kv`, 'cannot keep backups under /var/tmp'],
  ])
    expect((await onServer(command)).output).toMatch(new RegExp(`^error: .*${message}`, 'm'));
  expect(await hosts.must('ls /opt; ls /etc | grep kvorum || true', 'node1')).toBe('');
});

test('the commands of the guide end with a response over HTTPS, on a host without Node.js', async () => {
  sampleMemory();
  expect((await hosts.run('command -v node', 'node1')).code).not.toBe(0);
  await mustOnServer(`umask 077; echo ${secret} > ${release}/saved-by-the-user`);
  const output = await mustOnServer(install);
  expect(output).toContain('It backs up to s3://backups/kv');
  expect(output).not.toContain(secret);
  await mustOnServer(importData);
  await hosts.must('kill $(cat source.pid)');
  expect(await startApp()).toContain('"notes":["old"]');
  hosts.spawn(writer);
  await expectAllNotes();
  await mustOnServer('sudo kvorum doctor');
});

test('no other host reaches the node, and no other user reads its data or a token', async () => {
  expect(await hosts.must('ss -Hltn | grep -o "[^ ]*:451." | sort', 'node1')).toBe(
    '127.0.0.1:4512\n127.0.0.1:4513\n127.0.0.1:4514\n',
  );
  for (const port of [4512, 4513, 4514])
    expect((await hosts.run(`curl -s http://node1.example:${port}/livez`)).code).toBe(7);

  await hosts.must('useradd --create-home other', 'node1');
  const asOther = (command) => hosts.run(`runuser -u other -- sh -c 'cd; ${command}'`, 'node1');
  const token = await hosts.must('cat /etc/kvorum/admin-token', 'node1');
  const words = [
    'a-private-note',
    secret,
    '10.77.0.100:9001',
    'DENO_KV_ACCESS_TOKEN=.[A-Za-z0-9_-]\\{43\\}',
    token.trim(),
  ];
  const search = `grep -rls ${words.map((word) => `-e "${word}"`).join(' ')} /etc /var/lib /var/log /var/tmp /home /run /tmp /opt/*/saved* /proc/[0-9]*/environ`;
  expect((await asOther(search)).output).toBe('');
  const found = await hosts.must(`${search} || true`, 'node1');
  for (const path of ['/etc/kvorum/environment', '/var/lib/kvorum/', '/home/ubuntu/shop/.env'])
    expect(found).toContain(path);

  expect((await asOther('kvorum kv list --db shop')).code).toBe(5);
  const read = 'curl -s -o /dev/null -w %{http_code} http://127.0.0.1:4512/shop/v2/json/list';
  expect((await asOther(read)).output).toBe('401');
  const asPeer =
    'timeout 4 kvorum start --name n9 --data d --join 127.0.0.1:4514 --http 127.0.0.1:5512 --grpc 127.0.0.1:5513 --peer 127.0.0.1:5514';
  await asOther(asPeer);
  expect(await hosts.must('kvorum members', 'node1')).not.toContain('n9');
});

test('a second run of setup restarts nothing, and keeps credentials that work', async () => {
  const before = await nodeProcess();
  const { output } = await onServer('sudo kvorum setup --credentials wrong');
  expect(output).toContain('so nothing was changed');
  await mustOnServer(`${install.split('\n')[1]}\nsudo kvorum setup`);
  expect(await nodeProcess()).toBe(before);
});

test('the backup moves to an empty mount point, and back', async () => {
  await hosts.must('mkdir -p /mnt/disk/lost+found /mnt/used/file', 'node1');
  expect((await onServer('sudo kvorum setup --backup /mnt/used')).output).toContain('chown');
  expect(await mustOnServer('sudo kvorum setup --backup /mnt/disk')).toContain('It backs up to');
  expect(await mustOnServer('sudo kvorum setup --backup s3://backups/kv')).toContain(
    'It backs up to',
  );
});

test('after a loss of power, everything starts by itself', async () => {
  await hosts.power('cut', 'node1');
  await hosts.power('boot', 'node1');
  sampleMemory();
  await expectAllNotes();
  expect(await hosts.must('systemctl is-active kvorum-doctor.timer', 'node1')).toBe('active\n');
});

test('a newer archive upgrades the node', async () => {
  const newer = release.replace(/-\d+\./, '-99.');
  const [, version] = newer.split('-');
  await mustOnServer(`cp -al ${release} ${newer}
    sed -i 's/"version": ".*"/"version": "${version}"/' ${newer}/package.json
    tar -cf - ${newer} | gzip -1 > ${newer}.tar.gz
    rm -r ${newer}`);
  const [upgrade] = blocksOf('upgrade');
  expect(await mustOnServer(upgrade.replaceAll(release, newer))).toContain('Restarting the node');
  const program = await hosts.must(
    'readlink /proc/$(systemctl show -p MainPID --value kvorum)/exe',
    'node1',
  );
  expect(program).toBe(`/opt/${newer}/runtime/bin/node\n`);
  await expectAllNotes();
});

test('the nightly restore succeeds, and everything fits into 1 GiB', async () => {
  await hosts.must('systemctl start kvorum-verify kvorum-doctor', 'node1');
  const timers = await hosts.must(
    'systemctl is-active kvorum-doctor.timer kvorum-verify.timer',
    'node1',
  );
  expect(timers).toBe('active\nactive\n');
  await mustOnServer('sudo kvorum doctor');
  process.stdout.write(`The peak memory of the host was ${Math.round(peakKiB / 1024)} MiB.\n`);
  // The rest is for the kernel and the page cache.
  expect(peakKiB).toBeGreaterThan(0.1 * gibKiB);
  expect(peakKiB).toBeLessThan(0.8 * gibKiB);
});

test('a store that fails gives one alarm, and one all-clear', async () => {
  const check = 'ssh node1.example systemctl start kvorum-doctor';
  expect(await alarms()).toEqual([]);
  await hosts.stopS3();
  await hosts.waitUntil('an alarm', 'test -s alarms', slowly);
  await hosts.must(`${check}; ${check}`);
  expect(await alarms()).toEqual([expect.stringContaining('s3://backups/kv')]);
  await hosts.startS3();
  await hosts.waitUntil('an all-clear', '[ $(wc -l < alarms) -gt 1 ]', slowly);
  await hosts.must(`${check}; ${check}`);
  expect(await alarms()).toHaveLength(2);
  expect((await alarms()).join('')).not.toMatch(new RegExp(`${secret}|a-private-note`));
  expect((await readApp()).ticks).toBeGreaterThan(0);
});

test('after a wipe, the restore brings back every write up to the last shipment', async () => {
  const shipped = await linesOf('acknowledged');
  await hosts.must('date -u +%Y-%m-%dT%H:%M:%S.%3NZ > before-wipe');
  await hosts.waitUntil(
    'the shipment',
    `time=$(ssh node1.example kvorum status --output json | grep -o '"restorable":{[^}]*' | grep -o '20[0-9-]*T[^"]*')
    expr "$time" '>' "$(cat before-wipe)"`,
  );
  await hosts.power('wipe', 'node1');
  await hosts.write('acknowledged', `${shipped.join('\n')}\n`);
  await hosts.power('boot', 'node1');
  await prepare('node1');
  await copyToServer();

  const [restore] = blocksOf('restore');
  const forgotten = await onServer(restore.replace(' --restore', ''));
  expect(forgotten.output).toContain('already holds backups');
  expect(await mustOnServer(restore.replace(/^tar.*/, ''))).toContain('It backs up to');
  expect((await hosts.must('kvorum token list', 'node1')).match(/admin token file/g)).toHaveLength(
    1,
  );
  await startApp();
  await expectAllNotes();
  await mustOnServer('sudo kvorum doctor');
  const again = await onServer(restore.split('\n')[1]);
  expect(again.output).toContain('nothing was restored');
});

test('the server grows to three hosts, with its data, tokens and backup', async () => {
  const readTokens = () =>
    hosts.must('cat /etc/kvorum/admin-token; grep TOKEN /home/ubuntu/shop/.env', 'node1');
  const tokens = await readTokens();
  await hosts.must('echo "slow-request-threshold: 2s" >> /etc/kvorum/kvorum.yaml', 'node1');
  const [grow, reconnect] = blocksOf('grow-to-three-hosts');
  const [init, script] = grow.split('\n');
  await hosts.must(`${init}; printf AWS_REGION=eu-central-1 > kvorum-cluster/environment`);
  expect((await hosts.run(script.replace(' --grow', ''))).output).toContain('use --grow');
  expect(await hosts.must(script)).toContain('The cluster is healthy.');
  await mustOnServer(reconnect);
  await expectAllNotes();
  expect(await readTokens()).toBe(tokens);
  const variables = await hosts.must('cat /etc/kvorum/environment', 'node3');
  expect(variables.match(/^(?:AWS_REGION=.*|KVORUM_ALERT_URL)/gm)).toEqual([
    'AWS_REGION=eu-central-1',
    'KVORUM_ALERT_URL',
  ]);
  expect(await hosts.must('cat /etc/kvorum/kvorum.yaml', 'node1')).toContain('threshold: 2s');
  expect((await onServer('sudo kvorum setup')).output).toContain('use install.sh --upgrade');
  await hosts.must('. kvorum-cluster/env.sh; kvorum backup start s3://backups/kv --dry-run');
  await hosts.waitUntil('no warning', 'kvorum doctor');
  expect(await alarms()).toHaveLength(2);
});

test("without the first host, a program with that host's two variables starts and has every write", async () => {
  await prepare('node2');
  await hosts.must('scp -3rq ubuntu@node1.example:shop ubuntu@node2.example:');
  await hosts.power('cut', 'node1');
  await startApp('node2');
  await hosts.must('echo node2.example > target');
  await expectAllNotes();
  expect((await onServer('sudo kvorum doctor', 'node2')).output).toMatch(/CRITICAL .*n1/);
});
