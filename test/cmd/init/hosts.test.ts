import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { formatAddress, parseAddress } from '../../../cmd/input/address.ts';
import { valueOf } from '../../../cmd/input/parsed.ts';
import { UsageError } from '../../../cmd/common/errors.ts';
import { parseExtraNames, parseNodeHosts } from '../../../cmd/init/hosts.ts';

const parse = (...args: readonly string[]): readonly string[] =>
  parseNodeHosts(args).map(({ name, host }) => `${name}=${host}`);

test('hosts are normalized', () => {
  expect(
    parse('\uFEFFA.Example.\r', ' b, 10.0.0.3,', '[FD00:0::4]', 'db = bücher.example'),
  ).toEqual(['n1=a.example', 'n2=b', 'n3=10.0.0.3', 'n4=fd00::4', 'db=xn--bcher-kva.example']);
  expect(parse('a', 'n1=b')).toEqual(['n2=a', 'n1=b']);
  expect(parse('localhost')).toEqual(['n1=localhost']);
  expect(parseExtraNames(['KV.example,*.kv.example', 'kv.example'])).toEqual([
    'kv.example',
    '*.kv.example',
  ]);
});

test('a host may have a user for SSH', () => {
  expect(parseNodeHosts(['ubuntu@A', 'db=ada@corp.example@[fd00::2]', 'root@c'])).toEqual([
    { name: 'n1', host: 'a', user: 'ubuntu' },
    { name: 'db', host: 'fd00::2', user: 'ada@corp.example' },
    { name: 'n2', host: 'c' },
  ]);
});

test.each([
  ['', 'at least one host is required'],
  ['a:4514', 'without a port'],
  ['[fd00::1]:4514', 'without a port'],
  ['https://a', 'not a URL'],
  ['@a', 'a user name must be'],
  ['-oProxyCommand@a', 'a user name must be'],
  ['a b@c', 'a user name must be'],
  ['ubuntu@', 'not a host name'],
  ['ssh://ubuntu@a', 'not a URL'],
  ['ubuntu@a,root@a', 'already the host of n1'],
  ['10.0.0.256', 'not a valid IPv4 address'],
  ['010.0.0.1', 'not a valid IPv4 address'],
  ['0x7f.1', 'not a host name'],
  ['10.0.0.0/24', 'not a host name'],
  ['a..b', 'not a host name'],
  ['-a', 'not a host name'],
  ['a b', 'not a host name'],
  ['$(a)', 'not a host name'],
  ['*.a.example', 'not a host name'],
  ['n1=', 'not a host name'],
  ['a'.repeat(64), 'not a host name'],
  ['0.0.0.0', 'no node can be reached'],
  ['0::0', 'no node can be reached'],
  ['fe80::1%eth0', 'zone'],
  ['../x=a', 'a node name must be'],
  ['a,A.', 'already the host of n1'],
  ['x=a,X=b', 'is taken'],
  ['a,127.0.0.1', 'other hosts cannot reach 127.0.0.1'],
])('%j is rejected: %s', (text, reason) => {
  expect(() => parse(text)).toThrow(reason);
});

test('all invalid hosts are reported together', () => {
  expect(() => parse('a:1', 'good', '@b')).toThrow(/"a:1".*\n.*"@b"/);
  expect(() => parseExtraNames(['*.com', 'a:443'])).toThrow(/"\*.com".*\n.*"a:443"/);
});

test('any text is either rejected or yields valid hosts that round-trip', async () => {
  const noise = fc.string({ unit: fc.constantFrom(...'aB01.:-_=[], \'"$ü%/'.split('')) });
  await fc.assert(
    fc.property(fc.oneof(noise, fc.ipV4(), fc.ipV6(), fc.string()), (text) => {
      let nodes;
      try {
        nodes = parseNodeHosts([text]);
      } catch (error) {
        return error instanceof UsageError;
      }
      const isAddress = nodes.every(
        ({ host }) => valueOf('host', parseAddress(formatAddress({ host, port: 1 }))).host === host,
      );
      expect(parseNodeHosts(parse(text))).toEqual(nodes);
      return isAddress;
    }),
    { seed: 1, numRuns: 500 },
  );
});
