import { expect, test } from 'vitest';
import { openKv } from '../../../client/index.ts';
import { Documents } from '../../../scripts/bench/size/documents.ts';

test('the comparison finds a document of another time, and a missing document', async () => {
  await using kv = await openKv(':memory:');
  const documents = new Documents(kv);
  await documents.add(30);
  const earlier = await documents.update();
  const latest = await documents.update();
  await documents.compare(kv, latest);
  await expect(documents.compare(kv, earlier)).rejects.toThrow('differs from its revision');
  await kv.delete(['documents', 0]);
  await expect(documents.compare(kv, latest)).rejects.toThrow('found 29 of 30');
});
