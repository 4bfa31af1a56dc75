import { expect, test } from 'vitest';
import { httpBounds, httpUnauthenticatedBounds } from '../../../rpc/http/limits.ts';

test('unauthenticated requests get a sixteenth of the quota, and never exceed a lower general limit', () => {
  expect(httpUnauthenticatedBounds(httpBounds)).toMatchObject({
    callsMax: 1250,
    requestBytesMax: 4 * 1024 * 1024,
    messageBytesMax: 16_384,
    arrivalMsMax: httpBounds.arrivalMsMax,
  });
  const tight = { ...httpBounds, callsMax: 8, messageBytesMax: 1000 };
  expect(httpUnauthenticatedBounds(tight)).toMatchObject({ callsMax: 1, messageBytesMax: 1000 });
});

test('the largest request needs no flow-control credit, which may wait behind a download', () => {
  expect(httpBounds.streamWindowBytes).toBeGreaterThanOrEqual(httpBounds.messageBytesMax);
  expect(httpBounds.connectionWindowBytes).toBeGreaterThan(httpBounds.streamWindowBytes);
});
