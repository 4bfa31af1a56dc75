import { expect, test } from 'vitest';
import { asLogIndex } from '../../../base/brand.ts';
import { ChangesResponse } from '../../../protos/gen/kv.ts';
import { encodeProgress } from '../../../rpc/codec/changes-codec.ts';
import { streamRoutes } from '../../../rpc/json/routes/streams.ts';
import { ManualClock } from '../../support/manual-clock.ts';

test('a feed from a time fails if the owner has ignored the time, unless it resumes by id', () => {
  const progress = ChangesResponse.decode(encodeProgress(asLogIndex(9), 0));
  const respond = (fields: Record<string, string>) => {
    const head = {
      method: 'GET',
      path: '/',
      header: (name: string) => fields[name],
      identity: fields,
    };
    return streamRoutes.changes.events?.(head, new ManualClock(), { sinceMs: 5 })(progress);
  };
  expect(respond({})).toMatchObject({ status: 409, code: 'UPGRADE_REQUIRED' });
  expect(respond({ 'last-event-id': '00000000000000090000' })).toHaveLength(1);
});
