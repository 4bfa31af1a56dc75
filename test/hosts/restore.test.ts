/** The variants of `install.sh --restore` in docs/operations/recover.md. The tests depend on each other and run in order. */
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { Hosts, install } from './hosts.ts';

const hosts = new Hosts(4);
const list = 'for db in default shop; do kvorum kv list --db $db --output ndjson; done';
let archive = '';
let before = '';

beforeAll(async () => {
  const release = await hosts.start();
  archive = `${release}.tar.gz`;
  await hosts.must(`tar -xzf ${archive}
    export PATH="$PWD/${release}/bin:$PATH"
    kvorum init node1.example node2.example --groups 2
    ${install} ${archive}
    . kvorum-cluster/env.sh
    kvorum db create shop --group g2
    kvorum kv set a 1
    kvorum kv set b 2 --db shop
    kvorum backup keygen 'my key'
    recipient=$(grep -o 'age1[a-z0-9]*' 'my key')
    kvorum backup save "it's a file" --db shop --encrypt-to $recipient
    kvorum backup save "/share/it's here/"
    chmod -R a+rX /share`);
  before = await hosts.must(list);
});
afterAll(async () => await hosts.close());
beforeEach(({ onTestFailed }) => onTestFailed(async () => await hosts.printJournals()));

async function wipe(...names: readonly string[]): Promise<void> {
  await hosts.power('wipe', ...names);
  await hosts.power('boot', ...names);
}

/** Runs the commands that a restore prints, except the start of the backup. */
async function finish(output: string): Promise<void> {
  await hosts.must((output.match(/^ {2}(?:\.|kvorum group) .*/gm) ?? []).join('\n'));
}

test('two groups come back on other hosts, from a new folder and a shared directory', async () => {
  await wipe('node1', 'node2');
  const output = await hosts.must(`rm -r kvorum-cluster
    kvorum init node4.example node1.example node3.example node2.example --groups 2
    ${install} --restore "/share/it's here" ${archive}`);
  expect(output.match(/^n\d(?=: restoring)/gm)).toEqual(['n1', 'n3']);
  await finish(output);
  expect(await hosts.must(list)).toBe(before);
  await hosts.must('kvorum kv set c 3 --db shop; kvorum kv delete c --db shop');
});

test('a lost group comes back beside a running group', async () => {
  await hosts.must('kvorum backup save /share/later/; chmod -R a+rX /share');
  await wipe('node2', 'node3');
  await finish(await hosts.must(`${install} --restore /share/later ${archive} n3 n4`));
  expect(await hosts.must(list)).toBe(before);
});

test('an encrypted file is restored by the same command after each failure is corrected', async () => {
  const shop = await hosts.must('kvorum kv list --db shop --output ndjson');
  await wipe(...hosts.names);
  await hosts.must(`rm -r kvorum-cluster
    kvorum init ubuntu@node1.example ubuntu@node2.example
    kvorum init --add node3.example
    echo 'replace: n0' >> kvorum-cluster/nodes/n3/kvorum.yaml
    sed -i /auto-heal/d kvorum-cluster/nodes/n2/kvorum.yaml
    . kvorum-cluster/env.sh`);
  const restore = `${install} --restore "it's a file" ${archive} --expiries keep`;
  const failure = async (script: string): Promise<string> => {
    const { code, output } = await hosts.run(script);
    expect(code).toBe(1);
    return output;
  };
  expect(await failure(restore)).toContain('n2 would not join the restored node');
  await hosts.must('echo "auto-heal: true" >> /etc/kvorum/kvorum.yaml', 'node2');
  await hosts.must('mkdir -p /var/lib/kvorum/lost+found; touch /var/lib/kvorum/old', 'node3');
  expect(await failure(restore)).toContain('has files in /var/lib/kvorum');
  await hosts.must('rm /var/lib/kvorum/old', 'node3');
  expect(await failure(restore)).toMatch(/encrypted.*no node was started/s);

  const dropIn = '/etc/systemd/system/kvorum.service.d';
  await hosts.must(
    `mkdir ${dropIn}; printf '[Service]\\nExecStartPre=false\\n' > ${dropIn}/a.conf`,
    'node3',
  );
  expect(await failure(`${restore} --identity 'my key'`)).toContain('n3 did not start');
  expect(await failure(`${restore} --identity 'my key' --at '1m ago'`)).toContain(
    'nothing was restored',
  );
  await hosts.must(`rm -r ${dropIn}`, 'node3');
  expect(await hosts.must(`${restore} --identity 'my key'`)).toContain('n1: keeping the data');

  expect((await hosts.must('kvorum members')).match(/^n\d .* (?:voter|leader) /gm)).toHaveLength(3);
  expect(await hosts.must('kvorum kv list --db shop --output ndjson')).toBe(shop);
  const leftovers = `grep -rls AGE-SECRET-KEY /run /var/lib /var/log /etc/kvorum || true
    find /var/lib -name kvorum-restore -o -name restoring -o -path '/var/lib/kvorum/*' ! -user kvorum`;
  expect(await hosts.must(leftovers, 'node1')).toBe('');
});
