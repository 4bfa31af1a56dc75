/**
 * The tests that runners.test.ts runs in each test runner. They are text, because each runner compiles them itself. It
 * provides `test`, `assert`, `load(name)`, `fakesFirst` and `fake(name)`, which returns `{ tick, restore }`.
 */
export const runnerCases = `
const { GRPC, HTTP, TOKEN } = process.env;
const year = 365 * 86_400_000;

async function useEverything(kv, time) {
  await kv.deleteRange({ prefix: ['n'] });
  const watch = kv.watch([['n', 1]]).getReader();
  await watch.read();
  const add = async (tx) => void tx.set(['n', 1], ((await tx.get(['n', 1])).value ?? 0) + 1);
  const conflicting = Promise.all([1, 2, 3, 4, 5].map(() => kv.transaction(add)));
  await kv.get(['n', 1]);
  time.tick(1000);
  await conflicting;
  while ((await watch.read()).value[0].value !== 5);
  time.tick(year);

  const value = {
    list: [new Map([[1, new Set([/a/])]])],
    views: [new Uint8Array([1]), new Float64Array([2]), new ArrayBuffer(1)],
  };
  await kv.set(['value'], value);
  assert.deepStrictEqual((await kv.get(['value'])).value, value);
  await kv.set(['value'], [new Date(5), new RangeError('a')]);
  const [date, error] = (await kv.get(['value'])).value;
  assert.ok(date instanceof Date && error instanceof RangeError);
  await kv.setBlob(['blob'], new Uint8Array(200_000));
  assert.deepStrictEqual((await kv.getBlob(['blob'])).value, new Uint8Array(200_000));
  for (const [key, bad] of [[['a'], () => 1], [['a'], 'a'.repeat(70_000)], [[{}], 1], ['a', 1]])
    await assert.rejects(async () => await kv.set(key, bad), TypeError);
  await assert.rejects(kv.increment(['value']), TypeError);

  const topic = crypto.randomUUID();
  await assert.rejects(kv.queue('empty').receive({ timeoutMs: 20 }), { code: 'DEADLINE_EXCEEDED' });
  const handled = new Promise((resolve) => kv.listenQueue(resolve, { topic }));
  await kv.enqueue(value, { topic });
  assert.deepStrictEqual(await handled, value);
}

async function passTime(kv, time) {
  const seen = [];
  kv.listenQueue((value) => void seen.push(value));
  await kv.set(['a'], 1, { expireIn: 1000 });
  await kv.enqueue('late', { delay: 1000 });
  time.tick(999);
  await kv.advanceTime(0);
  assert.deepStrictEqual([(await kv.get(['a'])).value, seen], [1, []]);
  time.tick(1);
  assert.equal((await kv.get(['a'])).value, null);
  await kv.schedule('yearly', '@yearly', 'tick');
  await kv.advanceTime(1.01 * year);
  assert.deepStrictEqual(seen.slice(0, 2), ['late', 'tick']);
}

for (const [name, target] of [
  ['kvorum', ':memory:'],
  ['kvorum', './data/' + crypto.randomUUID()],
  ['kvorum', { endpoints: GRPC, token: TOKEN }],
  ['kvorum/web', { endpoints: HTTP, token: TOKEN }],
]) {
  test(name + ' on ' + (target.endpoints ?? target), async () => {
    let time = fakesFirst ? fake(name) : undefined;
    const { openKv } = await load(name);
    const kv = await openKv(target, { timeoutMs: 60_000 });
    time ??= fake(name);
    try {
      await useEverything(kv, time);
      if (target === ':memory:') await passTime(kv, time);
      else await assert.rejects(kv.advanceTime(1), TypeError);
    } finally {
      await kv[Symbol.asyncDispose]();
      time.restore();
    }
  });
}
`;
