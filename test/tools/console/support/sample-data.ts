import { expect } from 'vitest';
import { openKv } from '../../../../client/index.ts';
import type { Backend } from '../../../../tools/console/index.ts';
import { makeKey } from '../../../support/signing.ts';
import { openTestConsole } from '../server/test-console.ts';

/** Gives every page of the default database a row, so that none of them may say "none". */
export async function addSampleData(backend: Backend): Promise<void> {
  await using kv = await openKv({ endpoints: [...backend.cluster().endpoints] });
  await kv.set(['users', 'ada'], { name: 'Ada' });
  await kv.enqueue('sample job', { topic: 'mail' });
  const payload = Uint8Array.of(0xff, 0x0f, 0x30);
  await backend
    .database(undefined)
    .queues.setSchedule({ name: 'report', cron: '@yearly', payload });
  const { publicKey } = makeKey('key').stored;
  const bodies = {
    indexes: { name: 'byName', prefix: 'users', fields: ['name'], unique: false },
    'catalog/databases': { name: 'shop' },
    'catalog/tokens': { kind: 'full', database: 'default', label: 'app' },
    'signing-keys': { publicKey, id: 'key', label: '' },
    issuers: {
      name: 'https://id.example',
      audiences: ['app'],
      read: ['users/$sub/'],
      write: [],
      require: [],
      refuse: [],
      trustedClaims: [],
      allowAnonymous: false,
      allowPending: false,
      keysUrl: '',
      keys: JSON.stringify({ keys: [{ ...JSON.parse(publicKey), kid: 'key' }] }),
    },
  };
  const { request } = await openTestConsole(backend);
  for (const [path, body] of Object.entries(bodies)) {
    const response = await request('POST', `/api/${path}`, body);
    expect([response.status, await response.text()]).toEqual([200, expect.any(String)]);
  }
}
