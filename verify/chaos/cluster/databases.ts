/** Databases for chaos, benchmarks and tests. */
import { createHash, randomBytes, randomUUID } from 'node:crypto';
import type { ClusterClient } from '../../../client/core/index.ts';

/** `token` may read and write it. */
export type CreatedDatabase = {
  readonly name: string;
  readonly id: string;
  readonly token: string;
};

export async function createDatabase(
  { catalog }: ClusterClient,
  name: string,
  group?: string,
): Promise<CreatedDatabase> {
  const id = randomUUID();
  await catalog.createDatabase({ name, id, group });
  const token = randomBytes(24).toString('hex');
  await catalog.createToken({
    id: randomBytes(8).toString('hex'),
    hash: createHash('sha256').update(token).digest('hex'),
    tokenKind: 'full',
    database: name,
    label: '',
  });
  return { name, id, token };
}
