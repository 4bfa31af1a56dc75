/** Follows the `sh hosts` blocks of docs/operations/runbook.md. The tests depend on each other and run in order. */
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { findBlocks, readSections } from '../support/manual.ts';
import { Hosts, install } from './hosts.ts';

const sections = readSections('runbook.md');
const blocksOf = (anchor: string) => findBlocks(sections.get(`runbook.md#${anchor}`), 'sh hosts');
const [sameName, otherName] = blocksOf('replace-a-dead-host');
const [freeSpace] = blocksOf('the-disk-is-full');

const hosts = new Hosts(4);
const listOrders = 'kvorum kv list orders/ --db shop --output ndjson';
let orders = '';

beforeAll(async () => {
  const release = await hosts.start();
  for (const name of ['node1', 'node2'])
    await hosts.must('mount --mkdir -t tmpfs -o size=400m tmpfs /var/lib/kvorum', name);
  await hosts.must(`tar -xzf ${release}.tar.gz
    export PATH="$PWD/${release}/bin:$PATH"
    kvorum init ubuntu@node1.example ubuntu@node2.example ubuntu@node3.example
    ${install} ${release}.tar.gz
    . kvorum-cluster/env.sh
    kvorum db create shop
    for n in 1 2 3; do kvorum kv set orders/$n $n --db shop; done`);
  orders = await hosts.must(listOrders);
});
afterAll(async () => await hosts.close());
beforeEach(({ onTestFailed }) => onTestFailed(async () => await hosts.printJournals()));

async function readOwnCopy(node: string): Promise<string> {
  await hosts.waitForHealth('healthy');
  return await hosts.must(
    `${listOrders} --consistency eventual --endpoint https://${node}.example:4513`,
  );
}

test('a host with a new disk takes the place of its old member', async () => {
  await hosts.power('wipe', 'node3');
  await hosts.power('boot', 'node3');
  await hosts.must(`ssh-keyscan node3.example > .ssh/known_hosts\n${sameName}`);
  expect(await readOwnCopy('node3')).toBe(orders);
  // The script gave the host the marker of its old disk.
  await hosts.must('journalctl -u kvorum | grep -q "may not bootstrap a second cluster"', 'node3');
});

test('a host with another name replaces a dead host', async () => {
  await hosts.power('wipe', 'node3');
  await hosts.must(`rm -r kvorum-cluster/nodes/n3\n${otherName}`);
  expect(await readOwnCopy('node4')).toBe(orders);
  expect((await hosts.must('kvorum members')).match(/^n\d/gm)).toEqual(['n1', 'n2', 'n4']);
  expect(await hosts.must('echo $KVORUM_ENDPOINT')).not.toContain('node3');
});

test('after a majority of the disks is full, a deletion and a compaction let writes resume', async () => {
  const { output } = await hosts.run(`head -c 10000000 /dev/urandom > log
    for n in $(seq 50); do kvorum kv blob put logs/$n log --db shop --output json; done`);
  expect(output).toContain('DISK_FULL');
  // An operator confirms the prompt.
  await hosts.write('free-space.sh', freeSpace);
  await hosts.must(`echo y | script -qec 'sh -e free-space.sh' /dev/null`);
  await hosts.waitUntil('a write', 'kvorum kv blob put files/1 log --db shop');
  expect(await readOwnCopy('node1')).toBe(orders);
});
