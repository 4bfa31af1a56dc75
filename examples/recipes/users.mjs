export const indexUsers = (kv) =>
  kv.createIndex('users_by_email', { on: ['users'], depth: 1, fields: ['email'], unique: true });

/** Creates or changes a user. Returns false if another user has the address. */
export async function saveUser(kv, user) {
  try {
    await kv.set(['users', user.id], { ...user, email: user.email.toLowerCase() });
    return true;
  } catch (error) {
    if (error.code === 'UNIQUE_VIOLATION') return false;
    throw error;
  }
}

export async function findUser(kv, email) {
  return (await kv.get(['users_by_email', email.toLowerCase()])).value;
}
