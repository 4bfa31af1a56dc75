/** The routes that manage issuers. */
import { signingKeyMethods } from '../../../api/index.ts';
import { toIssuerRequest } from '../../../api/model/index.ts';
import { whereToJson } from '../../../api/tagged-json/index.ts';
import type { Issuer } from '../../../protos/gen/signing.ts';
import * as input from '../inputs.ts';
import * as output from '../outputs.ts';
import { route } from '../route.ts';
import { newRequestId } from './signing-keys.ts';

const issuer = output.mapped(
  output.object({
    name: output.text,
    audiences: output.list(output.text),
    keysUrl: output.text,
    keyIds: output.list(output.text),
    read: output.list(output.key),
    write: output.list(output.key),
    require: output.optional(output.conditions),
    refuse: output.optional(output.conditions),
    allowAnonymous: output.flag,
    allowPending: output.flag,
    trustedClaims: output.list(output.text),
    guarded: output.flag,
    createdAt: output.time,
  }),
  ({ createdMs, require, refuse, ...found }: Issuer) => ({
    createdAt: createdMs,
    require: whereToJson(require),
    refuse: whereToJson(refuse),
    ...found,
  }),
);

export const issuerRoutes = {
  setIssuer: route({
    verb: 'POST',
    path: 'issuers',
    summary: 'Trusts the tokens of an identity provider, in place of the issuer with that name.',
    method: signingKeyMethods.SetIssuer,
    query: {},
    body: input.object({
      name: input.text,
      audiences: input.list(input.text),
      keysUrl: input.optional(input.text),
      keys: input.optional(input.signingKey),
      read: input.optional(input.list(input.prefix)),
      write: input.optional(input.list(input.prefix)),
      require: input.optional(input.conditions),
      refuse: input.optional(input.conditions),
      allowAnonymous: input.optional(input.flag),
      allowPending: input.optional(input.flag),
      trustedClaims: input.optional(input.list(input.text)),
    }),
    request: (_, body) => ({ requestId: newRequestId(), ...toIssuerRequest(body) }),
    output: output.object({ keyIds: output.list(output.text) }),
    result: (response) => response,
  }),
  listIssuers: route({
    verb: 'GET',
    path: 'issuers',
    summary: 'Lists the trusted issuers.',
    method: signingKeyMethods.ListIssuers,
    query: {},
    request: () => ({}),
    output: output.object({ issuers: output.list(issuer) }),
    result: (response) => response,
  }),
  removeIssuer: route({
    verb: 'DELETE',
    path: 'issuers',
    summary: 'Removes an issuer, which ends its tokens and their streams.',
    method: signingKeyMethods.RemoveIssuer,
    query: { name: input.text },
    request: ({ name }) => ({ name, requestId: newRequestId() }),
    output: output.object({ existed: output.flag }),
    result: (response) => response,
  }),
};
