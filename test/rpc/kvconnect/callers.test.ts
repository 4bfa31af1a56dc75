import { beforeEach, expect, test } from 'vitest';
import { admitKvConnect } from '../../../rpc/kvconnect/admission.ts';
import { Callers } from '../../../rpc/kvconnect/callers.ts';
import { FakeAccess, request, token } from './connect-client.ts';

let access: FakeAccess;
let callers: Callers;
beforeEach(() => {
  access = new FakeAccess();
  access.keptEpoch = {};
  callers = new Callers(access);
});

const identity = {};
const head = (headers = {}) => request('/v2/snapshot_read', '', { identity, headers });

test('valid headers are cached by identity until the catalog changes', () => {
  expect(callers.find(head())).toBeUndefined();
  expect(admitKvConnect(head(), callers)).toBe(0);
  expect(callers.find(head())?.token).toBe(token);
  // The header values are not read again.
  access.revoked.add(token);
  expect(admitKvConnect(head({ 'x-denokv-version': '9' }), callers)).toBe(0);
  access.keptEpoch = {};
  expect(callers.find(head())).toBeUndefined();
  expect(admitKvConnect(head(), callers)).toMatchObject({ status: 401 });
});

test('invalid headers and metadata requests are not cached', () => {
  for (const headers of [
    { 'x-denokv-version': '9' },
    { authorization: 'Bearer other' },
    { 'x-denokv-database-id': 'x' },
  ]) {
    expect(admitKvConnect(head(headers), callers)).not.toBe(0);
    expect(callers.find(head())).toBeUndefined();
  }
  expect(admitKvConnect(request('/', '', { identity }), callers)).toBe(0);
  expect(callers.find(head())).toBeUndefined();
});
