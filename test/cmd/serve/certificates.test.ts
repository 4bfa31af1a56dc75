import { expect, test } from 'vitest';
import { findExpiries } from '../../../cmd/serve/certificates.ts';
import { expired, identity } from '../../support/tls/identities.ts';

test('a node without certificates has no expiries', () => {
  const peerCredentials = { secrets: ['s'], certificates: undefined };
  expect(findExpiries({ tls: undefined, peerCredentials })).toEqual([]);
});

test('each file expires with the first of its certificates that does', () => {
  const cas = [identity.cert.toString(), expired.cert.toString()];
  const found = findExpiries({
    tls: { ...identity, cert: Buffer.concat([identity.cert, identity.key, expired.cert]) },
    peerCredentials: { secrets: [], certificates: { ...identity, cas } },
  });
  const in2021 = Date.UTC(2021, 0, 2);
  expect(found.map(({ setting, expiresAtMs }) => [setting, expiresAtMs < in2021])).toEqual([
    ['tls-cert', true],
    ['peer-tls-cert', false],
    ['peer-tls-ca', true],
  ]);
});
