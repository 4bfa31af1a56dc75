import { parseEnv } from 'node:util';
import { expect, test } from 'vitest';
import { bypassProxy, encodeEnvFile } from '../../../cmd/up/variables.ts';
import { planNodes } from '../../../tools/launcher/index.ts';

const plans = planNodes({ nodes: 2, basePort: 4512 }, 'data');
const proxy = 'http://127.0.0.1:3128';

test.each(['plain_token-1', 'a#b$HOME"c`', "it's#1"])('the file holds the token %s', (token) => {
  expect(parseEnv(encodeEnvFile(plans, token, { http_proxy: proxy }))).toEqual({
    DENO_KV_DEFAULT_PATH: 'http://127.0.0.1:4512',
    DENO_KV_ACCESS_TOKEN: token,
    KVORUM_ENDPOINT: '127.0.0.1:4513,127.0.0.1:4523',
    NO_PROXY: '127.0.0.1',
  });
});

test('a token that the file cannot hold is left out, with a note', () => {
  const text = encodeEnvFile(plans, `both'and"quotes`, {});
  expect(text).toContain('# Set DENO_KV_ACCESS_TOKEN yourself');
  expect(parseEnv(text)).not.toHaveProperty('DENO_KV_ACCESS_TOKEN');
});

test.each([
  [{}, {}],
  [{ HTTPS_PROXY: proxy }, {}],
  [{ HTTP_PROXY: proxy, no_proxy: 'a, 127.0.0.1' }, {}],
  [{ HTTP_PROXY: proxy, NO_PROXY: '*' }, {}],
  [{ ALL_PROXY: proxy, no_proxy: 'localhost' }, { NO_PROXY: 'localhost,127.0.0.1' }],
])('with %j, a program needs %j', (environment, added) => {
  expect(bypassProxy(environment)).toEqual(added);
});
