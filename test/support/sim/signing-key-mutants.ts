/** Mutants of signing keys (U-2) and issuers (U-6). */
import type { SimMutant } from './apply-mutant.ts';

const mutants: readonly Omit<SimMutant, 'seedsMax'>[] = [
  {
    rule: 'U-6: a late retry brings back a removed issuer',
    file: 'storage/kv/catalog/issuers',
    find: `retiring(old.requestId, requestId)`,
    replace: `retiring(requestId)`,
  },
  {
    rule: 'U-10: an issuer is stored without its guard',
    file: 'rpc/grpc/admin/issuer-service',
    find: `withGuard(read, request)`,
    replace: `read`,
  },
  {
    rule: 'U-2: a late retry brings back a removed signing key',
    file: 'storage/kv/catalog/key-rings',
    find: `if (isRetired(ring, requestId))`,
    replace: `if (false)`,
  },
  {
    rule: 'U-2: a restart or a snapshot loses the signing keys',
    file: 'storage/kv/catalog/catalog',
    find: `await catalog.#keyRings.putStored(engine);`,
    replace: ``,
  },
  {
    rule: "U-2: a change of signing keys is acknowledged before the database's group has it",
    file: 'service/groups/directory/database-admin',
    find: `return holders.includes(number);`,
    replace: `return false;`,
    groups: true,
  },
];

export const signingKeyMutants = mutants.map((mutant): SimMutant => ({
  ...mutant,
  signingKeys: true,
  seedsMax: 40,
}));
