/**
 * Follows docs/operations/deploy.md: its `sh hosts` blocks run unchanged, from the archive. The tests depend on each
 * other and run in order.
 */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { denoPath, root } from '../system/clients/client-process.ts';
import { waitFor } from '../support/cluster/cluster-process.ts';
import { countCommands, Hosts, install, s3Endpoint } from './hosts.ts';

const page = readFileSync(join(root, 'docs/operations/deploy.md'), 'utf8');
const blocks = page.split(/^## /m).flatMap((section) =>
  [...section.matchAll(/^ *```sh hosts\n(.*?)^ *```$/gms)].map(([, script = '']) => ({
    heading: section.slice(0, section.indexOf('\n')),
    script,
  })),
);
const followed = new Set<unknown>();

const key = 'a-key-that-must-stay-encrypted';
const value = 'a-value-that-must-stay-encrypted';
const writes = 20;
const app = `
const kv = await Deno.openKv();
for (let n = 0; n < ${writes}; n++) await kv.set(['${key}', crypto.randomUUID()], '${value}');
const entries = await Array.fromAsync(kv.list({ prefix: ['${key}'] }));
console.log(entries.filter((entry) => entry.value === '${value}').length);
kv.close();
`;
let appRuns = 0;
const hosts = new Hosts(4);

beforeAll(async () => {
  await hosts.start();
  await hosts.addProgram('deno', denoPath);
  await hosts.write('app.ts', app);
  await hosts.serveS3();
});
afterAll(async () => await hosts.close());
beforeEach(({ onTestFailed }) => onTestFailed(async () => await hosts.printJournals()));

async function follow(heading: string, position = 0): Promise<string> {
  const block = blocks.filter((each) => each.heading === heading)[position];
  if (block === undefined) throw new Error(`the page has no block ${position} under "${heading}"`);
  followed.add(block);
  return await hosts.must(block.script);
}

/** Returns the last line of output; Deno logs its retries before it. */
const lastLine = (output: string): string | undefined => output.split('\n').at(-2);

/** Runs the app, which must find the writes of all earlier runs. */
async function runApp(): Promise<void> {
  expect(lastLine(await hosts.must('deno run -A --unstable-kv app.ts'))).toBe(
    String(++appRuns * writes),
  );
}

/** Captures the traffic of `port` on the bridge during `action`, and reports whether it shows the key and value. */
async function capture(
  port: number,
  action: () => Promise<unknown>,
): Promise<Record<string, boolean>> {
  const tcpdump = hosts.spawn(
    `tcpdump -i br0 -n -Z root -U --immediate-mode -s 4096 -w - tcp port ${port} or udp port 9 & read -r _ || kill $!`,
  );
  const chunks: Buffer[] = [];
  tcpdump.stdout.on('data', (chunk: Buffer) => chunks.push(chunk));
  const [greeting] = (await once(tcpdump.stderr, 'data')) as unknown[];
  expect(String(greeting)).toContain('tcpdump: ');
  const has = (text: string): boolean => Buffer.concat(chunks).includes(text);
  // Datagrams before and after show that the capture covers all of `action`.
  const mark = async (text: string): Promise<void> => {
    await waitFor(`"${text}" in the capture`, async () => {
      await hosts.must(`bash -c 'echo ${text} > /dev/udp/node2.example/9'`);
      return has(text) || undefined;
    });
  };
  await mark('the-start');
  await action();
  await mark('the-end');
  tcpdump.stdin.end();
  await once(tcpdump, 'close');
  const hasTraffic = Buffer.concat(chunks).length > 2 * writes * (key.length + value.length);
  return { hasTraffic, key: has(key), value: has(value) };
}

const firstSteps = blocks.filter(({ heading }) => heading === 'Three hosts');

test('three hosts take nine commands, backup included', () => {
  expect(
    ['a && b\nc | d', 'for n in 1 2; do a; done'].map((script) => countCommands(script)),
  ).toEqual([4, Infinity]);
  expect(countCommands(firstSteps.map(({ script }) => script).join(''))).toBe(9);
});

test('three hosts form a cluster whose nodes run as their own user and lack the CA key', async () => {
  let output = '';
  for (const position of firstSteps.keys()) {
    output += await follow('Three hosts', position);
    if (position === 2) await hosts.must(`echo ${s3Endpoint} >> kvorum-cluster/environment`);
  }
  expect(output).toContain('The cluster is healthy.');
  const samples = Array.from(page.matchAll(/^```text\n(.*?)^```$/gms), ([, text = '']) => text);
  expect(samples).toHaveLength(2);
  for (const sample of samples) expect(output).toContain(sample);
  await hosts.waitUntil('a backup', 'find s3/backups -name "*.kvbackup" | grep -q .');
  await hosts.waitForHealth('healthy');
  await follow('Health');
  expect(await follow('On a host')).toContain('healthy');
  expect(
    await hosts.must(
      'ssh node1.example stat -c %a:%U:%G:%n /var/lib/kvorum /etc/kvorum "/etc/kvorum/*"',
    ),
  ).toBe(
    `700:kvorum:kvorum:/var/lib/kvorum\n750:root:kvorum:/etc/kvorum\n${['admin-token', 'ca.pem', 'cert.pem', 'cluster-secret', 'environment', 'key.pem', 'kvorum.yaml', 'metrics-token'].map((name) => `${name === 'environment' ? '600:root:root' : '640:root:kvorum'}:/etc/kvorum/${name}\n`).join('')}`,
  );
  expect(await hosts.must('kvorum status')).not.toMatch(/warning/i);
});

test('install.sh refuses bad arguments, and keeps the settings of a host when it runs again', async () => {
  for (const [args, message] of [
    ['', 'usage:'],
    ['missing', 'there is no file missing'],
    ['app.ts', 'not an archive of Kvorum'],
    ['--upgrde *.tar.gz', 'unexpected option --upgrde'],
    ['*.tar.gz --restore', '--restore needs a value'],
    ['--restore missing *.tar.gz', 'there is no file missing'],
    ['--restore /backups --identity missing *.tar.gz', 'cannot read the key file missing'],
    ['--restore /backups *.tar.gz n2', 'name n1 too'],
    ['--at 14:03 *.tar.gz', 'require --restore'],
    ['--force *.tar.gz', 'require --upgrade'],
    ['*.tar.gz n1 n9', 'there is no node n9'],
  ]) {
    const { code, output } = await hosts.run(`${install} ${args}`);
    expect(output).toMatch(new RegExp(`^error: .*${message}`, 'm'));
    expect(code).toBe(1);
  }
  await hosts.must(`ssh node1.example 'echo "# edited" >> /etc/kvorum/kvorum.yaml'
    ${install} *.tar.gz n1
    ssh node1.example grep edited /etc/kvorum/kvorum.yaml`);
});

test('install.sh keeps the release of an installed host', async () => {
  const readLink = 'ssh node1.example readlink /usr/local/bin/kvorum';
  const before = await hosts.must(readLink);
  const output = await hosts.must(`install -D /bin/true kvorum-other/bin/kvorum
    tar -czf other-release kvorum-other
    sh kvorum-cluster/install.sh other-release n1`);
  expect(await hosts.must(readLink)).toBe(before);
  expect(output).toContain('n1: keeping the installed release');
});

test('the script of another cluster changes no host', async () => {
  await hosts.must('kvorum init node1.example --dir second');
  for (const args of ['*.tar.gz', '--upgrade --force *.tar.gz', '--certificates']) {
    const { output } = await hosts.run(`sh second/install.sh ${args}`);
    expect(output).toContain('node1.example has a node of another cluster');
  }
});

test('a client needs a token, TLS and the CA', async () => {
  expect(await hosts.run('KVORUM_TOKEN_FILE= kvorum kv get a')).toMatchObject({ code: 5 });
  expect(await hosts.run('KVORUM_TLS_CA= kvorum kv get a --timeout 1s')).not.toMatchObject({
    code: 3,
  });
  expect(await hosts.run('kvorum kv get a')).toMatchObject({ code: 3 });
  expect(await hosts.run('curl -f http://node1.example:4512/livez')).not.toMatchObject({
    code: 0,
  });
});

test('a connected program needs only its two variables and its first line', async () => {
  await hosts.must(`mkdir shop; { echo "import './kvorum.js';"; cat app.ts; } > shop/main.ts`);
  const [block] = blocks.filter(({ heading }) => heading === 'Connect a program');
  followed.add(block);
  const script = block.script.replace(
    'deno run',
    'env -i PATH=$PATH HOME=$HOME NO_COLOR=1 deno run',
  );
  expect(lastLine(await hosts.must(script))).toBe(String(writes));
  const timers = 'systemctl is-active kvorum-doctor.timer kvorum-verify.timer';
  expect(await hosts.must(timers, 'node2')).toBe('active\nactive\n');
});

test('an unmodified Deno program uses the cluster, and peer traffic shows no key or value', async () => {
  await follow('Add a load balancer', 0);
  const captured = await capture(4514, async () => {
    expect(lastLine(await follow('Add a load balancer', 1))).toBe(String(++appRuns * writes));
  });
  expect(captured).toEqual({ hasTraffic: true, key: false, value: false });
});

test('the same capture shows both key and value on a port without TLS', async () => {
  await hosts.must(`ssh node1.example "echo a-token-for-the-control > token
    setsid kvorum start --name n1 --data clear --token-file token \\
      --http 0.0.0.0:5512 --grpc 127.0.0.1:5513 --peer 127.0.0.1:5514 < /dev/null > clear.log 2>&1 & echo \\$! > clear.pid"`);
  const environment =
    'DENO_KV_ACCESS_TOKEN=a-token-for-the-control DENO_KV_DEFAULT_PATH=http://node1.example:5512';
  await hosts.waitUntil(
    'the token',
    `ssh node1.example grep -q "'access to the default database'" clear.log`,
  );
  const captured = await capture(
    5512,
    async () => await hosts.must(`${environment} deno run -A --unstable-kv app.ts`),
  );
  await hosts.must(`ssh node1.example 'kill -9 $(cat clear.pid)'`);
  expect(captured).toEqual({ hasTraffic: true, key: true, value: true });
});

test("running and new programs survive the loss of the leader's host", async () => {
  // For each line on stdin, the program writes an entry and prints its entry count.
  await hosts.write(
    'long.ts',
    `const kv = await Deno.openKv();
    for await (const _ of Deno.stdin.readable) {
      await kv.set([Deno.pid, crypto.randomUUID()], 1);
      console.log((await Array.fromAsync(kv.list({ prefix: [Deno.pid] }))).length);
    }`,
  );
  const programs = [1, 2, 3].map(() =>
    hosts.spawn('deno run -A --unstable-kv long.ts || echo failed'),
  );
  const write = async (): Promise<readonly string[]> => {
    const outputs = [];
    // Sequential, so that the load balancer sends one program to each node.
    for (const program of programs) {
      program.stdin.write('\n');
      outputs.push(String(await once(program.stdout, 'data')));
    }
    return outputs;
  };
  expect(await write()).toEqual(['1\n', '1\n', '1\n']);
  await hosts.must('kvorum cluster transfer-leader n1');
  await hosts.power('cut', 'node1');
  expect(await write()).toEqual(['2\n', '2\n', '2\n']);
  for (const program of programs) program.stdin.end();
  await runApp();
  await hosts.waitForHealth('degraded');
  await hosts.power('boot', 'node1');
  await hosts.waitForHealth('healthy');
});

const levelsUpTo = async (priority: string): Promise<readonly string[]> => {
  const lines = await hosts.must(`journalctl -u kvorum -p ${priority} -o cat`, 'node2');
  return [...new Set(lines.match(/(?<=^\{"level":")\w+/gm))];
};

test("the journal has each line's priority", async () => {
  // The loss of node1 has caused warnings.
  expect(await levelsUpTo('warning')).toContain('warn');
  expect(await levelsUpTo('warning')).not.toContain('info');
  expect(await levelsUpTo('info')).toContain('info');
});

test('a fourth host joins', async () => {
  // A broken transfer leaves nothing that a second run would take for an installation.
  await hosts.must(
    'head -c 1000000 *.tar.gz > broken; sed s/node1/node4/ kvorum-cluster/install.sh > kvorum-cluster/other.sh',
  );
  expect((await hosts.run('sh kvorum-cluster/other.sh broken n1')).output).toContain(
    'n1 was not started',
  );
  await follow('Add a host');
  expect(await hosts.must('kvorum members')).toMatch(/n4.*voter/);
});

test('the CA is replaced while the nodes run', async () => {
  await hosts.must('cp kvorum-cluster/ca.pem old-ca.pem');
  await follow('Replace the CA', 0);
  await runApp();
  await follow('Renew the certificates');
  await runApp();
  for (const host of hosts.names.map((name) => `${name}.example`)) {
    // curl exits with 60 if the certificate is not signed by this CA.
    await hosts.waitUntil(
      `the new certificate of ${host}`,
      `set +e; curl --cacert old-ca.pem https://${host}:4512/livez; [ $? = 60 ]`,
    );
  }
  await runApp();
  expect(await follow('Replace the CA', 1)).toContain('healthy');
  await hosts.must('ssh ubuntu@node4.example sudo kvorum status');
  await runApp();
});

test('a node listens on port 443, which the unit alone forbids', async () => {
  const probe = 'curl -fsS --cacert kvorum-cluster/ca.pem https://node1.example:443/readyz';
  await follow('Listen on port 443');
  await hosts.waitUntil('port 443', probe);
  await hosts.must(
    'rm -r /etc/systemd/system/kvorum.service.d; systemctl daemon-reload; systemctl restart kvorum',
    'node1',
  );
  await hosts.waitUntil(
    'a refusal',
    'ssh node1.example journalctl -u kvorum | grep -E "EACCES|ermission"',
  );
  expect((await hosts.run(probe)).code).not.toBe(0);
});

test('every block of the page was run', () => {
  expect(blocks.filter((block) => !followed.has(block))).toEqual([]);
});
