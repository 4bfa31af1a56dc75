import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { locate } from '../../../client/deno-kv/locate.ts';
import { variablesOf } from '../../../client/internal/environment.ts';
import { resolveCluster } from '../../../client/target.ts';
import { formatFragment, splitFragment } from '../../../client/transport/url-fragment.ts';
import { openKv as openWebKv } from '../../../client/web/open-kv.ts';

const fileOf = (name: string) => join(import.meta.dirname, '../../support/tls', `${name}.pem`);
const read = (name: string) => readFileSync(fileOf(name), 'utf8');
const [ca, other] = [read('localhost-cert'), read('expired-cert')].map((pem) =>
  String(new X509Certificate(pem)),
) as [string, string];
const url = 'https://n1.example:4512/shop';
const nodes = ['https://n1.example:4513', 'https://[::1]:4513'];
const whole = url + formatFragment({ nodes, ca });

test('the nodes and every certificate come back, but never a key', () => {
  const fragment = formatFragment({ nodes, ca: ca + read('localhost-key') + other });
  expect(splitFragment(url + fragment)).toEqual({ url, nodes, ca: ca + other });
});

test('a bundle of CAs that no variable could hold is left out', () => {
  expect(formatFragment({ nodes, ca: ca.repeat(100) })).toBe('#nodes=n1.example:4513,[::1]:4513');
});

test("another fragment, or a file's name, stays as it is", () => {
  for (const text of [`${url}#top`, `${url}#a=b`, './data#1'])
    expect(splitFragment(text)).toEqual({ url: text });
});

test.each([
  [whole.slice(0, -20), 'ca is no list of whole certificates'],
  [`${url}#nodes=n1.example`, 'nodes is no list of HOST:PORT'],
  [`${url}#nodes=n1:70000`, 'nodes is no list of HOST:PORT'],
  [`${url}#nodes=`, 'nodes is no list of HOST:PORT'],
  [whole.replace('nodes=', 'node='), 'only nodes and ca'],
  [`${whole}&nodes=n2:1`, 'each once'],
  [whole.replace('https:', 'http:'), 'lacks https://'],
  [whole + 'A'.repeat(20_000), 'too long'],
  [`'${whole}'`, 'remove the quotes'],
])('damage %# is named in a short message', (text, problem) => {
  expect(() => resolveCluster([text])).toThrow(problem);
  expect(() => resolveCluster([text])).toThrow(/^.{1,250}$/);
});

test.each([[whole], [{ endpoints: [whole] }], [{ env: { DENO_KV_DEFAULT_PATH: whole } }]])(
  'form %# of openKv takes the fragment',
  (target) => {
    expect(resolveCluster([target])).toMatchObject({ endpoints: [url], named: nodes, tls: { ca } });
  },
);

test('the released variables and the option tls win', () => {
  const env = { DENO_KV_DEFAULT_PATH: whole, KVORUM_ENDPOINT: 'https://n9:4513' };
  const expected = { named: ['https://n9:4513'], tls: { ca: read('expired-cert') } };
  const withFile = { ...env, KVORUM_TLS_CA: fileOf('expired-cert') };
  expect(resolveCluster([{ env: withFile }])).toMatchObject(expected);
  expect(resolveCluster([{ env, tls: expected.tls }])).toMatchObject(expected);
  expect(locate(whole, variablesOf(withFile)).ca).toBe(read('expired-cert'));
});

test('DENO_CERT adds a CA, and only the default URL inherits the fragment', () => {
  const env = variablesOf({ DENO_KV_DEFAULT_PATH: whole, DENO_CERT: fileOf('expired-cert') });
  expect(locate(url, env)).toEqual({ url, isDefault: true, nodes, ca: ca + read('expired-cert') });
  expect(locate(`${url}2`, env)).toEqual({ url: `${url}2`, isDefault: false });
});

test('the web client sends its requests to the URL alone', async () => {
  const asked: string[] = [];
  const fetch = async (target: unknown) => {
    asked.push(String(target));
    return await Promise.resolve(new Response('no', { status: 401 }));
  };
  const env = { DENO_KV_DEFAULT_PATH: whole, DENO_KV_ACCESS_TOKEN: 'a-token' };
  await using kv = await openWebKv({ env, fetch });
  await expect(kv.get(['a'])).rejects.toMatchObject({ code: 'UNAUTHENTICATED' });
  expect(asked[0]).toMatch(/^https:\/\/n1\.example:4512\/shop\/[^#]+$/);
});
