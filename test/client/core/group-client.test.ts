import { expect, test } from 'vitest';
import { notApplied } from '../../../client/core/errors.ts';
import { GroupClient } from '../../../client/core/index.ts';
import { ListDatabasesResponse, ListGroupsResponse } from '../../../protos/gen/admin.ts';
import { ManualClock } from '../../support/manual-clock.ts';

/** Each poll finds the next of `steps`, and the last repeats. */
async function awaitMove(steps: string[]) {
  const clock = new ManualClock();
  let step = '';
  const call = async (path: string) => {
    await Promise.resolve();
    if (path.endsWith('ListDatabases'))
      return ListDatabasesResponse.encode({
        databases: step === 'dropped' ? [] : [{ databaseId: 'id', group: step }],
      }).finish();
    step = steps.shift() ?? step;
    if (step === 'down') throw notApplied('UNREACHABLE', 'no connection');
    return ListGroupsResponse.encode({
      moves: step === 'moving' ? [{ database: 'shop' }] : [],
    }).finish();
  };
  const ended = new GroupClient({ call }, clock)
    .awaitMove({ id: 'id', name: 'shop' }, 'g2')
    .catch(String);
  for (let second = 0; second < 70; second += 1) await clock.advance(1000);
  return await ended;
}

test.each([
  ['outlasts a failover', ['moving', 'down', 'down', 'moving', 'g2'], 'g2'],
  ['outlasts a directory that is behind', ['g1', 'g1', 'moving', 'g2'], 'g2'],
  ['ends if the move is cancelled', ['moving', 'g1'], 'g1'],
  ['ends if the database is dropped', ['moving', 'dropped'], 'was dropped'],
  ['ends if no node responds for long', ['moving', 'down'], 'no connection'],
])('the wait for a move %s', async (_, steps, ending) => {
  expect(await awaitMove(steps)).toContain(ending);
});
