import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { silentLogger } from '../../../../base/logger.ts';
import { auditSentence } from '../../../../tools/console/server/cluster/audit-sentence.ts';
import { AuditLog } from '../../../../service/admin/audit-log.ts';
import type { ActionEnd, AuditedAction } from '../../../../service/admin/audit-log.ts';
import { RecentEvents } from '../../../../service/admin/recent-events.ts';
import { read } from '../../../node/metrics/shipped-files.ts';
import { ManualClock } from '../../../support/manual-clock.ts';

function sentenceOf(action: string, args?: AuditedAction['arguments'], end?: ActionEnd): string {
  const clock = new ManualClock();
  const events = new RecentEvents({ clock, nameOf: String });
  const log = new AuditLog({ clock, events, logger: silentLogger });
  log.record({ action, actor: { kind: 'node' }, arguments: args }, end ?? { outcome: 'done' });
  const { message = '', audit } = events.list({ isAdmin: true })[0] ?? {};
  const sentence = audit && auditSentence(audit);
  return sentence ?? message;
}

test.each([
  ['member.change', { kind: 'remove', member: 'n2', force: true }, 'removed member n2 by force'],
  ['placement.set', { leaderRegions: [] }, 'set the regions for the leader to none'],
  ['range.delete', { ranges: [{ prefix: '["a", 1]' }] }, 'deleted keys: prefix ["a", 1]'],
  ['range.delete', { ranges: [{ prefix: ' force=true'.repeat(40) }] }, 'deleted keys: …'],
  ['newer.action', { a: 1 }, 'newer.action done: a=1'],
])('%s is worded', (action, args, sentence) => {
  expect(sentenceOf(action, args)).toBe(sentence);
});

test.each([
  ['refused', 'refused to drop the database shop: CODE'],
  ['failed', 'failed to drop the database shop: CODE'],
  ['unknown', 'tried to drop the database shop, with an unknown outcome: CODE'],
] as const)('the outcome %s is not shown as done', (outcome, sentence) => {
  expect(sentenceOf('database.drop', { name: 'shop' }, { outcome, code: 'CODE' })).toBe(sentence);
});

test('any label is shown as it is', async () => {
  const unit = fc.constantFrom('"', '\\', ' ', '$&', '[$id]', ' kind="admin"', '\n', 'é');
  await fc.assert(
    fc.property(fc.string({ unit, minLength: 1 }), (label) => {
      expect(sentenceOf('token.create', { label, id: '1' })).toBe(`created the token 1 "${label}"`);
    }),
  );
});

test('every action in the manual has a sentence', () => {
  const [, table = ''] = read('docs/operations/audit.md').split(/^## (?:What|The outcome)$/m);
  const actions = table.match(/(?<=`)\w+\.\w+(?=`)/g) ?? [];
  expect(actions.length).toBeGreaterThan(20);
  for (const action of actions) expect(sentenceOf(action)).toMatch(/^[a-z ]+$/);
});
