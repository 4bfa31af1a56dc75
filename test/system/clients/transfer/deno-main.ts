/** `fill FILE` stores every type of key and value, and ends without closing the file. `show FILE` prints what it holds. */
import { writeSync } from 'node:fs';
import process from 'node:process';

const inspect = Reflect.get(Deno, 'inspect') as (value: unknown, options: object) => string;
const buffer = () => Uint8Array.from({ length: 16 }, (_, at) => at).buffer;
const [step, path] = Deno.args;
const kv = await Deno.openKv(path);

if (step === 'fill') {
  const shared = { a: 1 };
  const cycle: Record<string, unknown> = {};
  cycle['self'] = cycle;
  const views = [
    Int8Array,
    Uint8Array,
    Uint8ClampedArray,
    Int16Array,
    Uint16Array,
    Int32Array,
    Uint32Array,
    Float32Array,
    Float64Array,
    BigInt64Array,
    BigUint64Array,
    DataView,
  ];
  const values = [
    undefined,
    null,
    true,
    0,
    -0,
    1.5,
    Number.NaN,
    -Infinity,
    2n ** 80n,
    '',
    'é😀\ud800\n',
    new Uint8Array(),
    new Uint8Array(65_536).fill(1),
    new Deno.KvU64(2n ** 64n - 1n),
    new Date(5),
    new Date(Number.NaN),
    /a\/b/giu,
    new Map([[{}, new Set([1n])]]),
    [1, [2.5]],
    Object.assign([1], { 5: 2, name: 3 }),
    JSON.parse('{"__proto__":1,"type":"x"}') as unknown,
    Object(5) as unknown,
    [shared, shared],
    cycle,
    new TypeError('text', { cause: [1] }),
    buffer(),
    { part: new Uint8Array(buffer(), 2, 3) },
    { blob: 2, bytes: 5, name: 'a' },
    new (Reflect.get(globalThis, 'Float16Array') as typeof Float32Array)([1.5]),
    ...views.map((View) => [Reflect.construct(View, [buffer()]) as unknown]),
  ];
  for (const [at, value] of values.entries()) await kv.set(['value', at], value);
  const parts = [
    new Uint8Array(),
    Uint8Array.of(0, 255),
    '',
    'a\0😀',
    -(2n ** 70n),
    0n,
    -0,
    0,
    1e300,
    Infinity,
    Number.NaN,
    false,
    true,
  ];
  for (const [at, part] of parts.entries()) await kv.set(['key', part], at);
  const many = kv.atomic();
  for (let at = 0; at < 600; at += 1) many.set(['many', at], at);
  await many.commit();
  await kv.set(['expiring'], 1, { expireIn: 3_600_000 });
  const retries = { backoffSchedule: [7] };
  await kv.enqueue('later', {
    delay: 3_600_000,
    ...retries,
    keysIfUndelivered: [['lost', 1]],
  });
  await kv.enqueue('running');
  await new Promise((resolve) => {
    void kv.listenQueue(async () => await new Promise(() => resolve(undefined)));
  });
  writeSync(1, JSON.stringify({ entries: await show() }));
  process.kill(process.pid, 'SIGKILL');
} else if (step === 'list') {
  writeSync(1, JSON.stringify({ entries: await show() }));
} else {
  const entries = await show();
  const { versionstamp } = await kv.set(['new'], 1);
  let isRising = true;
  for await (const { key, versionstamp: old } of kv.list({ prefix: [] }))
    isRising &&= key[0] === 'new' || old < versionstamp;
  const message = await new Promise((resolve) => {
    void kv.listenQueue(resolve);
  });
  writeSync(1, JSON.stringify({ entries, isRising, message }));
  Deno.exit(0);
}

async function show() {
  const lines = [];
  for await (const { key, value } of kv.list({ prefix: [] })) {
    lines.push(
      inspect([key, value, value instanceof Error && value.cause], {
        depth: 9,
        iterableLimit: 20,
      }),
    );
  }
  return lines;
}
