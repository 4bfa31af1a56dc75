import { beforeEach, describe, expect, test } from 'vitest';
import type { HttpHead } from '../../../rpc/http/http-port.ts';
import { admitKvConnect } from '../../../rpc/kvconnect/admission.ts';
import { databaseId, TestAccess, readOnlyToken, request } from './connect-client.ts';
import { FakeGateway } from '../grpc/fake-gateway.ts';
import { ManualClock } from '../../support/manual-clock.ts';

let access: TestAccess;
beforeEach(() => {
  access = new TestAccess({ gateway: new FakeGateway(), clock: new ManualClock() });
});

type Change = Readonly<Record<string, string | undefined>>;

function admission(path: string, headers: Change = {}, method = 'POST'): string | number {
  const head: HttpHead = request(path, '', { method, headers });
  const admitted = admitKvConnect(head, access);
  if (typeof admitted !== 'object') return admitted;
  if ('database' in admitted) return admitted.database;
  return `${admitted.status} ${Buffer.from(admitted.body).toString()}`;
}

const dataPaths = ['/v2/snapshot_read', '/v2/atomic_write', '/v2/watch'];

test('a token for the named database is admitted as known', () => {
  for (const path of [...dataPaths, '/']) {
    expect(admission(path)).toBe(0);
    expect(admission(path, { authorization: `bearer ${readOnlyToken}` })).toBe(0);
  }
});

describe('on the data path', () => {
  const bad = { authorization: undefined, 'x-denokv-version': '9', 'x-denokv-database-id': 'x' };
  /** Each step fixes one more error and keeps all later ones. */
  test.each<readonly [Change, string]>([
    [bad, '400 Expected protocol version 2.'],
    [{ ...bad, 'x-denokv-version': '3' }, '401 Malformed authorization header.'],
    [
      { ...bad, 'x-denokv-version': '3', authorization: 'Bearer other' },
      '401 Invalid access token.',
    ],
    [{ 'x-denokv-database-id': 'x' }, '400 Invalid database id.'],
    [{ 'x-denokv-database-id': databaseId.toUpperCase() }, 0],
  ])('%o: %s, before the body', (headers, expected) => {
    for (const path of dataPaths) expect(admission(path, headers)).toBe(expected);
  });

  test('a watch of version 2 is refused, other requests are not', () => {
    const headers = { 'x-denokv-version': '2' };
    expect(dataPaths.map((path) => admission(path, headers))).toEqual([
      0,
      0,
      '400 Expected protocol version 3.',
    ]);
  });

  test('an unknown token counts as unauthenticated while the node may be stale', () => {
    access.node.isCurrent = false;
    expect(admission('/v2/atomic_write', { authorization: 'Bearer other' })).toBe(
      'unauthenticated',
    );
    expect(admission('/v2/atomic_write')).toBe(0);
    expect(admission('/v2/atomic_write', { authorization: 'other' })).toMatch(/^401 /);
  });
});

test('a metadata request is never rejected for its token, because its body is validated first', () => {
  for (const authorization of [undefined, 'x', 'Basic x', 'Bearer other']) {
    expect(admission('/', { authorization })).toBe('unauthenticated');
  }
});

test('an unknown path is 404, and another method 405', () => {
  expect(admission('/nothing')).toBe('404 Resource not found.');
  for (const path of [...dataPaths, '/']) expect(admission(path, {}, 'GET')).toBe('405 ');
});
