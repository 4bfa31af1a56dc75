import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import * as limits from '../../../rpc/kvconnect/limits.ts';
import {
  checksMax,
  fieldsMax,
  mutationsMax,
  requestBytesMax,
  watchKeepAliveMs,
} from '../../../api/limits.ts';

const document = readFileSync(
  join(import.meta.dirname, '../../../docs/reference/protocol.md'),
  'utf8',
);

test.each([
  `${limits.rangesMax} ranges and ${limits.readEntriesMax.toLocaleString('en-US')} entries`,
  `Up to ${limits.watchKeysMax} keys`,
  `${limits.openViewsMax.toLocaleString('en-US')} range reads at a time`,
  `No leader within ${limits.holdMs / 1000} s`,
  `waited up to ${limits.outcomeMs / 1000} s`,
  `keepalive after ${watchKeepAliveMs / 1000} s`,
  `partitioned for ${limits.staleWatchMsMax / 1000} s`,
  `valid for ${limits.metadataMs / 3_600_000} hours`,
])('docs/reference/protocol.md says "%s"', (text) => {
  expect(document).toContain(text);
});

test('the largest write fits the field limit, and the field limit fits a request', () => {
  const fieldsPerCheck = 3;
  const fieldsPerMessage = 1 + 2 + limits.keysIfUndeliveredMax + limits.backoffIntervalsMax;
  expect(checksMax * fieldsPerCheck + mutationsMax * fieldsPerMessage).toBeLessThan(fieldsMax);
  expect(fieldsMax).toBeLessThan(requestBytesMax / 2);
});
