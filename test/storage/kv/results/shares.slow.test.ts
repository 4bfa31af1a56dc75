import { expect, test } from 'vitest';
import { encodeKey } from '../../../../api/model/index.ts';
import { callerOf } from '../../../../storage/index.ts';
import { Shares } from '../../../../storage/kv/results/shares.ts';
import { SizeScan } from '../../../../storage/kv/usage/size-scan.ts';
import { replacementOf } from '../../../support/rpc/catalog-fixture.ts';
import { DrivenMachine } from '../../../support/storage/driven-machine.ts';
import { atomic, setOf, u64 } from '../../../support/storage/kv-fixture.ts';
import { backUp, load, pay, raise } from './results-fixture.ts';

const allowance = 2 ** 20;
const set = setOf(['draft'], u64(1n));
const remove = { kind: 'delete', key: encodeKey(['draft']) } as const;

function sharesOf({ machine }: DrivenMachine): Shares {
  return new Shares(machine.catalog.slots.results.of(0).space, (key) => machine.findStored(key));
}

async function open(version = 5) {
  const driven = raise(await DrivenMachine.openOld(), version);
  const limit = (bytes: number) =>
    driven.apply({ kind: 'setQuota', database: 0, quota: { bytes } });
  let count = 0;
  /** Each result takes a hundredth of the allowance. */
  const save = (user?: string, mutation = set) => {
    const key = Buffer.from(String((count += 1)).padStart(5220));
    const idempotency = { key, deadlineMs: 0, caller: callerOf(user) };
    return driven.apply({ ...atomic({ mutations: [mutation] }), idempotency });
  };
  const fill = (user?: string, mutation = set) => {
    let saved = 0;
    while (saved < 350 && save(user, mutation)?.kind === 'committed') saved += 1;
    return saved;
  };
  limit(allowance);
  return { driven, limit, save, fill };
}

test('a user who is at the share stops nobody else, can still delete, and goes on after the expiry', async () => {
  const { driven, save, fill } = await open();
  expect(fill('ada')).toBe(64);
  await driven.restart();
  expect(save('ada')).toMatchObject({
    code: 'QUOTA_EXCEEDED',
    message: expect.stringContaining("the user's share"),
  });
  expect([fill('ada', remove), fill(), fill('bob')]).toEqual([7, 100, 13]);
  expect(save()).toMatchObject({ message: expect.stringContaining('backend') });
  driven.now += 86_400_000;
  await driven.cleanUp();
  expect([await driven.storedKeys('eiu'), save('ada')?.kind]).toEqual([[], 'committed']);
});

test('very many users stay within one allowance, and leave the backend its own', async () => {
  const { driven, save, fill } = await open();
  for (let user = 0; user < 300; user += 1) save(`u${user}`, user % 2 === 0 ? set : remove);
  expect(sharesOf(driven).users.bytes).toBeLessThan(allowance);
  expect(fill()).toBe(100);
});

test('results are counted without a limit, and a user far beyond a new limit stops nobody else', async () => {
  const { limit, save, fill } = await open();
  limit(0);
  save('bob');
  expect(fill('ada')).toBe(350);
  limit(allowance);
  expect([fill('ada'), fill('bob'), save()?.kind]).toEqual([0, 12, 'committed']);
});

test('the results of users do not make a database full when its limit is lowered', async () => {
  const { driven, limit, fill } = await open();
  limit(10 * allowance);
  fill('ada');
  limit(allowance);
  expect(driven.commit(set)?.kind).toBe('committed');
});

test("the backend's deletes are bounded as in cluster version 4", async () => {
  const { driven, save, fill } = await open();
  let pairs = 0;
  expect(fill(undefined, remove)).toBe(200);
  for (; pairs < 200 && driven.commit(set)?.kind === 'committed'; pairs += 1)
    save(undefined, remove);
  expect(pairs).toBe(100);
});

test('the rise to cluster version 5 frees a backend that a user has stopped', async () => {
  const { driven, save, fill } = await open(4);
  expect([fill('ada'), fill(), await driven.storedKeys('u')]).toEqual([100, 0, []]);
  raise(driven);
  expect([save()?.kind, save('bob')?.kind]).toEqual(['committed', 'committed']);
});

test('the counts equal a scan after an expiry, in backups, and after a restore', async () => {
  const { driven } = await open();
  const users = [undefined, 'ada', 'bob'];
  for (let number = 0; number < 30; number += 1) {
    driven.apply(pay(`p${number}`, 0, users[number % 3]));
    driven.now += 3_600_000;
  }
  await driven.cleanUp();
  const countsOf = (each: DrivenMachine) => [
    sharesOf(each).users.bytes,
    ...users.map((user) => sharesOf(each).bytesOf(callerOf(user))),
  ];
  const counts = countsOf(driven);
  const [scan, source] = [
    new SizeScan(driven.machine.catalog.slots.of(0), 0),
    driven.machine.openSizeView(),
  ];
  while (!(await scan.step(source)));
  source.view.close();
  const [all, backend, ada, bob] = counts;
  expect([all, all + backend]).toEqual([ada + bob, scan.resultBytes]);
  const backup = await backUp(driven, 0);
  driven.apply(pay('later', 0, 'ada'));
  await load(driven, backup, 1);
  driven.apply(replacementOf(0, 1, 2));
  expect([backup, driven, await backUp(driven)].map(countsOf)).toEqual([counts, counts, counts]);
});
