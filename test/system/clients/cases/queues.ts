/** Cases 169 to 193: queues as clients see them. */
import type { Case, SkippedCase } from '../case.ts';
import { defineCase, skipCase } from '../case.ts';
import { pause, failsWith, same, stampOf, valueOf } from '../expectations.ts';
import { waitFor } from '../../../support/wait-for.ts';

/** How long a case watches for a delivery that must not come. It outlasts the first backoff of every client. */
const redeliveryMs = 1200;

export const queueCases: readonly (Case | SkippedCase)[] = [
  defineCase(
    169,
    'a message whose handler succeeds is delivered once',
    async ({ kv }) => {
      const delivered: unknown[] = [];
      void kv.listenQueue((value) => {
        delivered.push(value);
      });
      await kv.enqueue({ order: 1 });
      await waitFor('the message', () => delivered[0]);
      await pause(redeliveryMs);
      same(delivered, [{ order: 1 }]);
    },
    { waits: true, only: 'local' },
  ),
  defineCase(
    171,
    'a commit whose check fails enqueues nothing',
    async ({ kv }) => {
      const delivered: unknown[] = [];
      void kv.listenQueue((value) => {
        delivered.push(value);
      });
      await kv.set([171], 1);
      const check = { key: [171], versionstamp: null };
      same((await kv.atomic().check(check).enqueue('never').commit()).ok, false);
      await kv.enqueue('fence');
      await waitFor('the fence', () => delivered.includes('fence'));
      // Also lets the npm client settle the message: it crashes if it is closed first.
      await pause(redeliveryMs);
      same(delivered, ['fence']);
    },
    { waits: true, only: 'local' },
  ),
  defineCase(
    175,
    'a message that exhausts its retries is stored under keysIfUndelivered',
    async ({ kv }) => {
      let deliveries = 0;
      void kv.listenQueue(() => {
        deliveries += 1;
        throw new Error('case 175 fails this delivery on purpose');
      });
      const options = { backoffSchedule: [100, 200], keysIfUndelivered: [[175]] };
      await kv.enqueue({ order: 2 }, options);
      await waitFor('the last attempt', async () => (await valueOf(kv, [175])) !== null);
      await pause(redeliveryMs);
      same(deliveries, 3);
      same(await valueOf(kv, [175]), { order: 2 });
      await stampOf(kv, [175]);
    },
    { waits: true, only: 'local', without: { npm: 'has no backoffSchedule' } },
  ),
  skipCase(180, 'an empty backoff schedule over KV Connect', 'no client sends one'),
  defineCase(
    193,
    'Deno rejects enqueue over KV Connect',
    async ({ kv }) => {
      await failsWith(() => kv.enqueue(1), 'Enqueue operations are not supported in KV Connect');
    },
    {
      only: 'kvorum',
      without: { npm: 'can enqueue over KV Connect', kvorum: 'does not use KV Connect' },
    },
  ),
];
