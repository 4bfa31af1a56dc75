/** The routes that manage signing keys. */
import { randomBytes } from 'node:crypto';
import { signingKeyMethods } from '../../../api/index.ts';
import type { SigningKey } from '../../../protos/gen/signing.ts';
import * as input from '../inputs.ts';
import * as output from '../outputs.ts';
import { route } from '../route.ts';

const signingKey = output.mapped(
  output.object({
    id: output.text,
    algorithm: output.text,
    key: output.jwk,
    label: output.text,
    createdAt: output.time,
  }),
  ({ publicKey, createdMs, ...found }: SigningKey) => ({
    key: publicKey,
    createdAt: createdMs,
    ...found,
  }),
);

/** Chosen here, because a relay may repeat the call. */
export function newRequestId(): string {
  return randomBytes(8).toString('hex');
}

export const signingKeyRoutes = {
  addSigningKey: route({
    verb: 'POST',
    path: 'signing-keys',
    summary: 'Adds a public key that verifies signed tokens, unless the database has it.',
    method: signingKeyMethods.AddSigningKey,
    query: {},
    body: input.object({
      key: input.signingKey,
      id: input.optional(input.text),
      label: input.optional(input.text),
    }),
    request: (_, { key, id, label }) => ({ publicKey: key, id, label, requestId: newRequestId() }),
    output: output.object({ id: output.text, algorithm: output.text }),
    result: (response) => response,
  }),
  listSigningKeys: route({
    verb: 'GET',
    path: 'signing-keys',
    summary: 'Lists the signing keys, oldest first.',
    method: signingKeyMethods.ListSigningKeys,
    query: {},
    request: () => ({}),
    output: output.object({ keys: output.list(signingKey) }),
    result: (response) => response,
  }),
  removeSigningKey: route({
    verb: 'DELETE',
    path: 'signing-keys',
    summary: 'Removes a signing key, which ends its tokens and their streams.',
    method: signingKeyMethods.RemoveSigningKey,
    query: { id: input.text },
    rest: 'id',
    request: ({ id }) => ({ id, requestId: newRequestId() }),
    output: output.object({ existed: output.flag }),
    result: (response) => response,
  }),
};
