import { expect, test } from 'vitest';
import { describeFailure } from '../../../../cmd/common/errors.ts';
import { NoIdentityError } from '../../../../storage/backup/errors.ts';
import { explainFailure, nearestTime } from '../../../../tools/console/server/backups/refusals.ts';

test.each([
  ['NOT_FOUND', 'it is not covered; omit --at', /^it is not covered$/],
  ['NOT_FOUND', 'no "a--b". Pass --at 1, or ask\nsecond', /^no "a--b"\. second$/],
  ['USAGE', '--cluster: no such backup', /refused with USAGE/],
])('%s: "%s" loses its flags', (code, message, words) => {
  expect(explainFailure({ code, message, isRefused: true })).toMatch(words);
});

test("a backup without its key is explained by the command's reason", () => {
  const failure = describeFailure(new NoIdentityError('a.age'), { writes: false });
  expect(explainFailure({ ...failure, isRefused: true })).toMatch(/has no key for it/);
});

test.each([
  ['BEFORE_PERIOD', '2030-01-01T00:00:05.306Z', true],
  ['BEFORE_PERIOD', '2030-01-01T00:00:06.000Z', false],
  ['AFTER_END', '2030-01-01T00:00:01.000Z', true],
  ['LOG_BROKEN', '2030-01-01T00:00:01.000Z', false],
])('after %s, %s stands for the second 00:00:05: %s', (reason, time, isTaken) => {
  const failure = { reason, time, message: '', isRefused: true };
  expect(nearestTime(failure, '2030-01-01T00:00:05.000Z')).toBe(isTaken ? time : undefined);
});
