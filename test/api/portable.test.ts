/** api/ bundles for a browser, and gives the same results there as with Node's `Buffer`. */
import { isUtf8 } from 'node:buffer';
import { runInNewContext } from 'node:vm';
import { buildSync } from 'esbuild';
import { expect, test } from 'vitest';
import { validateKey } from '../../api/model/index.ts';

function bundle(contents: string): string {
  const { outputFiles } = buildSync({
    stdin: { contents, resolveDir: import.meta.dirname },
    bundle: true,
    platform: 'browser',
    globalName: 'contract',
    minifyWhitespace: true,
    write: false,
  });
  return outputFiles.map(({ text }) => text).join('');
}

const everything = bundle(`
  export * as api from '../../api/index.ts';
  export * as model from '../../api/model/index.ts';
  export * as json from '../../api/tagged-json/index.ts';
  export * as values from '../../api/values/index.ts';
  export * as wire from '../../api/wire/index.ts';
  export * as bytes from '../../base/byte-arrays.ts';
`);
const web = { TextEncoder, TextDecoder, DOMException, atob, btoa };

function evaluate(expression: string, globals: object): unknown {
  const names = 'const { api, model, json, bytes } = contract';
  return runInNewContext(`${everything}; ${names}; String(${expression})`, { ...globals });
}

const path = 'é%00%2F/0x00ff/-300n/#-NaN/:true';
const values = [
  '{"$u64":"18446744073709551615"}',
  '[{"$bytes":"00ff"},{"$boxed":"é"},{"$bigint":"-5"},{"$date":"2026-01-01T00:00:00.000Z"}]',
];
const resume = (cursor: string): string =>
  `model.resolveSelector({ prefix: Uint8Array.of(39), reverse: false, cursor: '${cursor}' })`;

test.each([
  [`json.formatKey(model.decodeKey(model.encodeKey(json.parseKeyPath('${path}'))).parts)`, path],
  ...values.map((text): [string, string] => [
    `JSON.stringify(json.valueToJson(json.valueFromJson(json.parseJson('${text}'))))`,
    text,
  ]),
  ['model.formatVersionstamp(model.versionstampWithin(2 ** 53 - 1, 258))', '001ffffffffffffe0102'],
  ['model.encodeCursor(Uint8Array.of(39, 251, 255), Uint8Array.of(39))', '-_8='],
  [`bytes.hexOf(${resume('-_8=')}.start)`, '27fbff00'],
  ...['A', '-_8', '+/8=', 'é=A='].map((cursor): [string, string] => [
    `${resume(cursor)}.message`,
    'invalid cursor',
  ]),
  [
    `['0100', 'ff', '01', '', '01'].map(bytes.bytesOfHex).sort(bytes.compareBytes).map(bytes.hexOf)`,
    ',01,01,0100,ff',
  ],
  ['api.kvMethods.Get.request.decode(Uint8Array.of(10, 1, 39)).keys[0][0]', '39'],
  ['new api.NoLeaderError().code', 'NO_LEADER'],
])('%s', (expression, expected) => {
  expect(evaluate(expression, web)).toBe(expected);
  expect(evaluate(expression, { ...web, Buffer })).toBe(expected);
});

test('an incomplete polyfill of Buffer is not used', () => {
  expect(evaluate("bytes.hexOf(bytes.encodeUtf8('a'))", { ...web, Buffer: {} })).toBe('61');
});

test('no code needs Buffer', () => {
  expect(everything.match(/\bBuffer\.\w+/g)).toBeNull();
});

test('a bundle leaves out the modules that it does not use', () => {
  const text = bundle(`
    export { silentMsMax } from '../../api/index.ts';
    export { latestClusterVersion } from '../../api/model/index.ts';
    export { formatNumber } from '../../api/tagged-json/index.ts';
  `);
  expect(text.length).toBeLessThan(2000);
});

test('a string in a key is valid exactly if Node.js takes it for UTF-8', () => {
  const edges = [0x7f, 0x80, 0x8f, 0x90, 0x9f, 0xa0, 0xbf, 0xc0];
  const extend = (texts: number[][]): number[][] =>
    texts.flatMap((text) => edges.map((byte) => text.concat(byte)));
  const leads = Array.from({ length: 0x80 }, (_, low) => [0x80 + low]);
  const triples = extend(extend(leads));
  const differing = [...leads, ...extend(leads), ...triples, ...extend(triples)].filter(
    (text) =>
      isUtf8(Uint8Array.from(text)) !== (validateKey(Uint8Array.of(2, ...text, 0)) === undefined),
  );
  expect(differing).toEqual([]);
});
