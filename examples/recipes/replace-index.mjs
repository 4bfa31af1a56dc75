// The old program writes ['logins', login] beside each ['accounts', id].

/** 1. While it runs, build an index under a new name. This rejects if two accounts share a login. */
export const indexAccounts = (kv) =>
  kv.createIndex('accounts_by_login', {
    on: ['accounts'],
    depth: 1,
    fields: ['login'],
    unique: true,
  });

/** 2. Deploy readers that use it. */
export async function findAccount(kv, login) {
  const { primaryKey, value } = await kv.get(['accounts_by_login', login], {
    withPrimaryKey: true,
  });
  return primaryKey ? { ...value, id: primaryKey[1] } : null;
}

/** 3. Once no old reader is left, deploy writers that set only the account. */
export const saveAccount = (kv, id, account) => kv.set(['accounts', id], account);

/** 4. Once no old writer is left, delete the old keys. */
export const removeOldKeys = (kv) => kv.deleteRange({ prefix: ['logins'] });
