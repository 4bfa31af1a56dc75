import protobuf from 'protobufjs';
import { expect, test } from 'vitest';
import { indexMethods, kvMethods, queueMethods } from '../../../../api/index.ts';
import { asMonotonicMs } from '../../../../base/brand.ts';
import { formByField } from '../../../../protos/gen/json-fields.ts';
import { KV } from '../../../../protos/gen/kv_json.ts';
import { convertFields } from '../../../../rpc/codec/json-fields.ts';
import { Converter } from '../../../../rpc/grpc/json/converter.ts';
import { Slicer } from '../../../../rpc/json/slicer.ts';
import { jsonRoutesOf } from '../../../../rpc/grpc/json/routes.ts';
import { routesOf } from '../../../../rpc/grpc/routes.ts';
import { ManualClock } from '../../../support/manual-clock.ts';

const forms = { binary: kvMethods.Get, json: KV.Get };
const page = (length: number, bytes: number): object => ({
  entries: Array.from({ length }, () => ({ value: { encoding: 3, data: Buffer.alloc(bytes) } })),
});

/** Every step takes a millisecond. */
function slowConverter(): { converter: Converter; turn: () => void } {
  let now = 0;
  const turns: (() => void)[] = [];
  const clock = Object.assign(new ManualClock(), {
    monotonic: () => asMonotonicMs(now++),
    soon: (callback: () => void) => void turns.push(callback),
  });
  return { converter: new Converter(new Slicer(clock)), turn: () => turns.shift()?.() };
}

test('all calls share one slice of a turn, and a short one overtakes costly pages', async () => {
  const { converter, turn } = slowConverter();
  let steps = 0;
  const pages = [1, 2].map(() =>
    converter.toJson({ database: 0 }, forms, page(100, 1), () => void steps++),
  );
  const short = converter.toJson({ database: 0 }, forms, page(0, 1));
  expect(steps).toBeLessThan(10);
  for (let left = 3; left > 0; left -= 1) turn();
  await short;
  expect(steps).toBeLessThan(25);
  for (let left = 200; left > 0; left -= 1) turn();
  for (const bytes of await Promise.all(pages))
    expect(KV.Get.response.decode(bytes).entries[99]?.value).toBe('{"$bytes":"00"}');
});

test('waiting responses are bounded, but not those of a write or of another database', async () => {
  const { converter, turn } = slowConverter();
  const large = kvMethods.Get.response.encode(page(200, 65_536)).finish();
  const reads = Promise.allSettled(
    Array.from({ length: 6 }, () => converter.toJson({ database: 0 }, forms, large)),
  );
  const write = converter.toJson(
    { database: 0 },
    { ...forms, binary: { ...kvMethods.Get, access: 'write' } },
    page(30, 65_536),
  );
  const other = converter.toJson({ database: 1 }, forms, page(30, 65_536));
  for (let left = 1000; left > 0; left -= 1) turn();
  expect((await reads)[5]).toMatchObject({ reason: { code: 'OVERLOADED' } });
  expect(KV.Get.response.decode(await write).entries).toHaveLength(30);
  expect(KV.Get.response.decode(await other).entries).toHaveLength(30);
  const alone = converter.toJson({ database: 0 }, forms, large);
  for (let left = 200; left > 0; left -= 1) turn();
  await expect(alone).rejects.toMatchObject({ code: 'ANSWER_TOO_LARGE' });
});

test.each([
  ['', ''],
  ['00', ':first'],
  ['ff', ':last'],
  ['026100', 'a'],
  ['026100ff', 'a/:last'],
  ['0261', ':raw:0261'],
])('the bound %j is %j', (hex, text) => {
  const range = { end: Buffer.from(hex, 'hex') };
  expect([...convertFields(range)]).toEqual([text.length]);
  expect(range.end).toBe(text);
});

test('the audit log gets the encoded range of a refused deletion', () => {
  const clock = new ManualClock();
  const route = jsonRoutesOf(routesOf([{ atomic: () => ({}) }]), clock, new Slicer(clock)).get(
    KV.Atomic.path,
  );
  const request = KV.Atomic.request
    .encode({ mutations: [{ kind: 10, key: ':first', end: ':last' }] })
    .finish();
  const mutations = [{ kind: 10, key: Uint8Array.of(0), end: Uint8Array.of(255) }];
  expect(route?.toAudited?.(request)).toEqual(
    kvMethods.Atomic.request.encode({ mutations }).finish(),
  );
});

test('a field is converted exactly if its name says so', () => {
  const schema = protobuf.loadSync(['protos/kv.proto', 'protos/queue.proto', 'protos/index.proto']);
  schema.resolveAll();
  const converted = (type: unknown): string[] =>
    (type instanceof protobuf.Type ? type.fieldsArray : []).flatMap((field) =>
      formByField.some(([name]) => name === field.name)
        ? [field.type]
        : converted(field.resolvedType),
    );
  const types = new Set<string>();
  const unconverted: string[] = [];
  for (const row of Object.values({ ...kvMethods, ...queueMethods, ...indexMethods })) {
    const method = schema.lookup(row.path.replaceAll('/', '.')) as protobuf.Method;
    const request = converted(method.resolvedRequestType);
    const both = [...request, ...converted(method.resolvedResponseType)];
    for (const type of both) types.add(type);
    const keys = row === indexMethods.CreateIndex ? 4 : 0;
    if ('audit' in row ? both.length > keys : row === queueMethods.Listen && request.length > 0)
      unconverted.push(row.path);
  }
  expect(types).toEqual(new Set(['bytes', 'Value']));
  expect(unconverted).toEqual([]);
});
