import { describe, expect, test } from 'vitest';
import type { WriteOutcome } from '../../../base/errors.ts';
import { KvorumCallError } from '../../../client/core/errors.ts';
import { ClientSession, SessionAttempts } from '../../../client/core/session.ts';
import type { SessionRequest } from '../../../api/model/index.ts';

const write = { checks: [], mutations: [] } as const;

/** Opens a session whose calls the test completes. */
async function openSession() {
  const requests: SessionRequest[] = [];
  const responses: { readonly commit: () => void; readonly fail: () => void }[] = [];
  const closed: number[] = [];
  const session = await ClientSession.open<undefined>(
    1000,
    {
      open: async () => await Promise.resolve(7),
      close: async (id) => {
        closed.push(id);
        await Promise.resolve();
      },
      atomic: async (_write, request) => {
        requests.push(request);
        return await new Promise((resolve, reject) => {
          responses.push({
            commit: () => resolve({ kind: 'conflict', failedChecks: [] }),
            fail: () => reject(new Error('lost')),
          });
        });
      },
    },
    undefined,
  );
  return { session, requests, responses, closed };
}

describe('a session', () => {
  test('numbers its writes and acknowledges the completed prefix', async () => {
    const { session, requests, responses } = await openSession();
    const calls = [1, 2, 3].map(async () => await session.atomic(write, undefined));
    responses[1]?.commit();
    await calls[1];
    void session.atomic(write, undefined);
    responses[0]?.commit();
    await calls[0];
    void session.atomic(write, undefined);
    expect(requests.map(({ id, seq, ackedUpTo }) => [id, seq, ackedUpTo])).toEqual([
      [7, 1, 0],
      [7, 2, 0],
      [7, 3, 0],
      [7, 4, 0],
      [7, 5, 2],
    ]);
  });

  test('acknowledges the number of a failed write', async () => {
    const { session, requests, responses } = await openSession();
    const failed = session.atomic(write, undefined);
    responses[0]?.fail();
    await expect(failed).rejects.toThrow('lost');
    void session.atomic(write, undefined);
    expect(requests[1]).toEqual({ id: 7, seq: 2, ackedUpTo: 1 });
  });

  test('rejects a write as not applied while its window of 64 is full', async () => {
    const { session, requests, responses } = await openSession();
    const calls = Array.from({ length: 64 }, async () => await session.atomic(write, undefined));
    const overloaded = { code: 'OVERLOADED', outcome: 'not-applied', retryable: true };
    await expect(session.atomic(write, undefined)).rejects.toMatchObject(overloaded);
    for (const { commit } of responses.slice(1)) commit();
    await Promise.all(calls.slice(1));
    await expect(session.atomic(write, undefined)).rejects.toMatchObject(overloaded);
    expect(requests).toHaveLength(64);
    responses[0]?.commit();
    await calls[0];
    void session.atomic(write, undefined);
    expect(requests[64]).toEqual({ id: 7, seq: 65, ackedUpTo: 64 });
  });

  test('closes by its id', async () => {
    const { session, closed } = await openSession();
    await session.close(undefined);
    expect(closed).toEqual([7]);
  });
});

function failure(code: string, outcome: WriteOutcome, retryable: boolean): KvorumCallError {
  return new KvorumCallError('', { code, outcome, retryable, grpcCode: 2, endpoint: 'e:1' });
}
const lost = failure('OUTCOME_UNKNOWN', 'unknown', false);
const noLeader = failure('NO_LEADER', 'not-applied', true);
const stuck = failure('DEADLINE_EXCEEDED', 'not-applied', false);
const expired = failure('SESSION_EXPIRED', 'unknown', false);
const misused = failure('SESSION_MISUSE', 'not-applied', false);
const invalid = failure('INVALID_REQUEST', 'not-applied', false);
const rejected = failure('MUTATION_REJECTED', 'not-applied', false);

describe('the attempts of a write', () => {
  test.each([
    ['of unknown outcome', lost, true],
    ['that is transient', noLeader, true],
    ['that timed out unsent', stuck, true],
    ['that is invalid', invalid, false],
    ['whose session has expired', expired, false],
    ['that misused its session', misused, false],
  ])('are retried or not after a failure %s: %#', (_what, error, mayRetry) => {
    expect(new SessionAttempts().mayRetry(error)).toBe(mayRetry);
  });

  test.each([
    ['a session error alone means not applied', [expired], 'not-applied'],
    ['a session error after an unknown outcome leaves it unknown', [lost, expired], 'unknown'],
    [
      'a not-applied attempt after an unknown outcome leaves it unknown',
      [lost, noLeader],
      'unknown',
    ],
    ['session misuse after an unknown outcome leaves it unknown', [lost, misused], 'unknown'],
    [
      'a rejected mutation means not applied, even after an unknown outcome',
      [lost, rejected],
      'not-applied',
    ],
    ['the write is not applied if no attempt was', [noLeader, noLeader, invalid], 'not-applied'],
    ['a lost response means an unknown outcome', [noLeader, lost], 'unknown'],
  ] as const)('%s', (_what, errors, outcome) => {
    const attempts = new SessionAttempts();
    for (const error of errors) attempts.mayRetry(error);
    const last = errors.at(-1) ?? lost;
    expect(attempts.conclude(last)).toMatchObject({ code: last.code, outcome });
  });
});
