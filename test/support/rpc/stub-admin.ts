import { AdminClient } from '../../../client/core/admin/admin-client.ts';
import { SystemClock } from '../../../base/system.ts';

/** Returns a client whose encoded requests go to `respond`. */
export function stubAdmin(
  respond: (request: Uint8Array) => Uint8Array | Promise<Uint8Array>,
): AdminClient {
  const admin = new AdminClient(
    { endpoints: ['stub'], timeoutMs: 1 },
    { clock: new SystemClock() },
  );
  admin.call = async (_, request) => await respond(request);
  return admin;
}

/** Returns the request that `use` sends. */
export function sentBy(use: (admin: AdminClient) => Promise<unknown>): Uint8Array {
  const sent: Uint8Array[] = [];
  void use(
    stubAdmin(
      (request) =>
        new Promise(() => {
          sent.push(request);
        }),
    ),
  );
  if (sent[0] === undefined) throw new Error('nothing was sent');
  return sent[0];
}
