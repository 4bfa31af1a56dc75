import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { silentLogger } from '../../../base/logger.ts';
import { openScratch } from '../../../cmd/serve/replica-scratch.ts';
import { NodeDisk, WrongOwnerError } from '../../../storage/index.ts';

const deps = { disk: new NodeDisk(), logger: silentLogger };

function makeParent(): string {
  const parent = mkdtempSync(join(tmpdir(), 'kvorum-scratch-'));
  onTestFinished(() => rmSync(parent, { recursive: true }));
  return parent;
}

async function openFilled(parent: string) {
  const scratch = await openScratch(parent, deps);
  mkdirSync(scratch.dataDirectory);
  return scratch;
}

test('a start removes the space of dead replicas, and nothing else', async () => {
  const parent = makeParent();
  const [live, dead, linked] = [
    await openFilled(parent),
    await openFilled(parent),
    await openFilled(makeParent()),
  ];
  await dead.unlock();
  await linked.unlock();
  mkdirSync(join(parent, 'kvorum-replica-mine/data'), { recursive: true });
  symlinkSync(join(linked.dataDirectory, '..'), join(parent, 'kvorum-replica-link'));
  const next = await openFilled(parent);
  const exists = [live, dead, linked].map(({ dataDirectory }) => existsSync(dataDirectory));
  expect(exists).toEqual([true, false, true]);
  for (const scratch of [live, next]) {
    scratch.remove();
    await scratch.unlock();
  }
  expect(readdirSync(parent).toSorted()).toEqual(['kvorum-replica-link', 'kvorum-replica-mine']);
  expect(readdirSync(join(parent, 'kvorum-replica-mine'))).toEqual(['data']);
});

test("another node's data directory is refused and left alone", async () => {
  const parent = makeParent();
  writeFileSync(join(parent, 'identity'), '');
  mkdirSync(join(parent, 'state'));
  await expect(openScratch(parent, deps)).rejects.toThrow(WrongOwnerError);
  expect(readdirSync(parent).toSorted()).toEqual(['identity', 'state']);
});
