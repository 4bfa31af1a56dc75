/** Cases 194 to 227: KV Connect as its clients see it. */
import type { Case, SkippedCase } from '../case.ts';
import { defineCase, skipCase } from '../case.ts';
import { concurrently, committed, pause, failsWith, same, valueOf } from '../expectations.ts';

const seeFailover = 'see failover.alone.test.ts';
const otherRows = 'covered by the other rows';

export const connectCases: readonly (Case | SkippedCase)[] = [
  defineCase(
    194,
    'the right token opens the database',
    async ({ kv }) => {
      committed(await kv.set([194], 1));
      same(await valueOf(kv, [194]), 1);
    },
    { only: 'kvorum' },
  ),
  defineCase(
    195,
    'a wrong token is rejected',
    async ({ openWithToken, client }) => {
      const text = client === 'kvorum' ? 'token' : '401';
      await failsWith(async () => {
        const kv = await openWithToken('a-token-that-was-never-issued');
        try {
          // @deno/kv exchanges metadata at its first operation.
          await kv.get(['a']);
        } finally {
          kv.close();
        }
      }, text);
    },
    { only: 'kvorum' },
  ),
  skipCase(
    203,
    'an idle client requests metadata about once a minute',
    'too slow; see `npm run soak -- idle-clients`',
  ),
  skipCase(206, 'one port serves HTTP/1.1 and HTTP/2', otherRows),
  skipCase(207, 'one TLS port serves HTTP/1.1 and HTTP/2', 'see tls.test.ts'),
  skipCase(208, 'the whole suite passes with Deno', otherRows),
  skipCase(209, 'the whole suite passes with @deno/kv', otherRows),
  defineCase(217, '50 concurrent reads all succeed', async ({ kv }) => {
    for (let index = 0; index < 50; index += 1) await kv.set(['a', index], index);
    await concurrently(50, async (index) => same(await valueOf(kv, ['a', index]), index));
  }),
  skipCase(219, 'an election under load causes no errors', seeFailover),
  skipCase(223, 'a client continues after its node is killed', seeFailover),
  skipCase(224, 'a rolling restart causes no errors', seeFailover),
  defineCase(
    225,
    'a client still works after being idle',
    async ({ kv }) => {
      await kv.set([225], 1);
      await pause(8000);
      same(await valueOf(kv, [225]), 1);
    },
    { only: 'kvorum', waits: true },
  ),
  skipCase(226, 'the response to a commit is lost', 'see lost-responses.test.ts'),
];
