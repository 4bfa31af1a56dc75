import { expect, test } from 'vitest';
import { defaultEndpoints, readGlobalOptions } from '../../../cmd/common/global-options.ts';
import type { GlobalOptions, RawGlobalOptions } from '../../../cmd/common/global-options.ts';

function read(
  raw: RawGlobalOptions,
  environment: Readonly<Record<string, string>> = {},
  stdoutIsTerminal = true,
): GlobalOptions {
  return readGlobalOptions(raw, { environment, stdoutIsTerminal });
}

test('the defaults are the local cluster, a table, five seconds and color', () => {
  expect(read({})).toEqual({
    endpoints: defaultEndpoints.split(','),
    format: 'table',
    timeoutMs: 5_000,
    quiet: false,
    verbose: false,
    color: true,
    columns: Infinity,
    tokenFile: undefined,
    caFile: undefined,
    database: undefined,
  });
});

test('--db must be a valid database name', () => {
  expect(read({ db: 'shop-1', tokenFile: 'f' })).toMatchObject({
    database: 'shop-1',
    tokenFile: 'f',
  });
  for (const db of ['', 'Shop', 'a b', 'a'.repeat(65)]) {
    expect(() => read({ db })).toThrow('is not a valid database name');
  }
});

test('endpoints come from the flag, else from the environment', () => {
  const environment = { KVORUM_ENDPOINT: 'e:1, [::1]:2' };
  expect(read({}, environment).endpoints).toEqual(['e:1', '[::1]:2']);
  expect(read({ endpoint: 'f:1' }, environment).endpoints).toEqual(['f:1']);
});

test('an endpoint may have an http or https scheme', () => {
  const endpoint = 'http://a:1/,https://b:2, https://[::1]:3/';
  expect(read({ endpoint }).endpoints).toEqual(['a:1', 'https://b:2', 'https://[::1]:3']);
  for (const wrong of ['ftp://a:1', 'https://a:1/x']) {
    expect(() => read({ endpoint: wrong })).toThrow('is not HOST:PORT or https://HOST:PORT');
  }
});

test('an endpoint may omit its port or host, and a list may end with a comma', () => {
  const endpoint = 'localhost, :1 HTTPS://b,';
  expect(read({ endpoint }).endpoints).toEqual(['localhost:4513', '127.0.0.1:1', 'https://b:443']);
  // The default cluster would be the wrong one.
  expect(() => read({}, { KVORUM_ENDPOINT: '' })).toThrow('must not be empty');
});

test('the format and the timeout are read as people type them', () => {
  expect(read({ output: 'JSON', timeout: '1m30s' })).toMatchObject({
    format: 'json',
    timeoutMs: 90_000,
  });
});

test('the CA file comes from the flag, else from the environment', () => {
  const environment = { KVORUM_TLS_CA: 'e.pem' };
  expect(read({}, environment).caFile).toBe('e.pem');
  expect(read({ tlsCa: 'f.pem' }, environment).caFile).toBe('f.pem');
  expect(read({}, { KVORUM_TLS_CA: '' }).caFile).toBeUndefined();
});

test('color is off without a terminal, with --no-color, or with NO_COLOR', () => {
  expect(read({}, {}, false).color).toBe(false);
  expect(read({ color: false }).color).toBe(false);
  expect(read({}, { NO_COLOR: '1' }).color).toBe(false);
  expect(read({}, { NO_COLOR: '' }).color).toBe(true);
});

test('all invalid options are reported together', () => {
  expect(() => read({ endpoint: 'a:x,b:1', output: 'xml', timeout: '0' })).toThrow(
    '--endpoint: "a:x" is not HOST:PORT; --output: "xml" is not one of table, json, ndjson, raw; ' +
      '--timeout: "0" must be at least 1ms',
  );
});
