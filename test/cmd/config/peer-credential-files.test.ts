import { generateKeyPairSync, X509Certificate } from 'node:crypto';
import { describe, expect, test } from 'vitest';
import { loadCredential } from '../../../cmd/config/credential-files.ts';
import { parseSecrets, peerCredentialFiles } from '../../../cmd/config/peer-credential-files.ts';
import { pick, seededRandom } from '../../support/seeded-random.ts';
import { Authority } from '../../support/tls/authority.ts';

const savedAs: readonly (readonly [string, (text: string) => Buffer])[] = [
  ['UTF-8', (text) => Buffer.from(text)],
  ['a BOM and CRLF', (text) => Buffer.from(`\uFEFF${text.replaceAll('\n', '\r\n')}`)],
  ['UTF-16', (text) => Buffer.from(`\uFEFF${text}`, 'utf16le')],
  ['big-endian UTF-16', (text) => Buffer.from(`\uFEFF${text}`, 'utf16le').swap16()],
];

/** `files` has the key `secret`, or `cert`, `key` and `ca`. */
async function load(
  files: Readonly<Record<string, string>>,
  save = (text: string): Buffer => Buffer.from(text),
) {
  const paths =
    'secret' in files
      ? { secretPath: 'secret', certificates: undefined }
      : { secretPath: undefined, certificates: { certPath: 'cert', keyPath: 'key', caPath: 'ca' } };
  return await loadCredential(peerCredentialFiles(paths, Date.now), {
    readFile: async (path) => await Promise.resolve(save(files[path] ?? '')),
  });
}

describe('cluster secrets', () => {
  const [one, two] = ['A1+/_-'.repeat(6), `${'b'.repeat(31)}=`];

  test.each(savedAs)('are the same when saved with %s', async (_name, save) => {
    const secret = `\n# the secrets of the production cluster\n  ${one} \t\n\n${two}`;
    expect(await load({ secret }, save)).toEqual({ value: { secrets: [one, two] } });
  });

  test.each([
    ['', 'contains no secret'],
    [`#${one}`, 'contains no secret'],
    [
      `${one}\n${two.slice(1)}`,
      'line 2: a secret needs at least 32 characters, but this one has 31',
    ],
    [`the secret of our production cluster is\n${one}`, 'line 1: a secret must be printable ASCII'],
    [`-----BEGIN CERTIFICATE-----\n${one}`, 'line 1: a secret must be printable ASCII'],
    [`${one}é`, 'line 1: a secret must be printable ASCII'],
    [[1, 2, 3, 4, 5].map((n) => one + n).join('\n'), 'contains more than 4 secrets'],
  ])('%j is rejected, and not quoted', async (secret, problem) => {
    const result = await load({ secret });
    expect(result).toEqual({
      problems: [expect.stringContaining(`cluster-secret-file: secret: ${problem}`)],
    });
    expect(JSON.stringify(result)).not.toMatch(/A1\+|bbbb/);
  });

  test('for any file content, each secret is one whole line', () => {
    const random = seededRandom(1);
    const parts = [one, two, '\n', '\n', '\n', ' ', '#', 'x', '\0'];
    const texts = Array.from({ length: 2000 }, () =>
      Array.from({ length: 5 }, () => pick(random, parts)).join(''),
    );
    const found = texts.flatMap((text) => {
      const parsed = parseSecrets(text);
      return 'value' in parsed ? parsed.value.map((secret) => ({ text, secret })) : [];
    });
    expect(found.length).toBeGreaterThan(100);
    for (const { text, secret } of found) {
      expect(text.split('\n').map((line) => line.trim())).toContain(secret);
      expect(secret).toMatch(/^[^#\s]\S{31,}$/);
    }
  });
});

function withDamagedKey(pem: string): string {
  const { raw, publicKey } = new X509Certificate(pem);
  const der = Buffer.from(raw);
  const point = der.indexOf(publicKey.export({ type: 'spki', format: 'der' }).subarray(-64));
  der.fill(1, point, point + 64);
  return `-----BEGIN CERTIFICATE-----\n${der.toString('base64')}\n-----END CERTIFICATE-----\n`;
}

describe('peer certificates', async () => {
  const ca = await Authority.create('cluster');
  const other = await Authority.create('other');
  const intermediate = await Authority.create('intermediate', ca);
  const own = await ca.issue();
  const leaf = await intermediate.issue();
  const edKey = generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' });

  test.each(savedAs)(
    'are read with chain and several CAs when saved with %s',
    async (_name, save) => {
      const files = {
        cert: leaf.cert + intermediate.pem,
        key: leaf.key,
        ca: `${other.pem}a note\n${ca.pem}`,
      };
      expect(await load(files, save)).toMatchObject({
        value: { certificates: { cert: Buffer.from(files.cert), cas: [other.pem, ca.pem] } },
      });
    },
  );

  test.each([
    ['a key of another type', { key: edKey }, 'does not match the certificate'],
    ['another key', { key: leaf.key }, 'does not match the certificate'],
    ['a server certificate', await ca.issue({ usages: ['serverAuth'] }), 'serverAuth,clientAuth'],
    ['no usages', await ca.issue({ usages: [] }), 'serverAuth,clientAuth'],
    ['an expired certificate', await ca.issue({ days: -1 }), 'is valid only from'],
    ['another CA', { ca: other.pem }, 'does not chain to a valid root'],
    ['a CA of the same name', { ca: (await Authority.create('cluster')).pem }, 'does not chain'],
    ['a missing intermediate', leaf, 'does not chain to a valid root'],
    ['an intermediate as the root', { ...leaf, ca: intermediate.pem }, 'does not chain'],
    [
      'a CA with a damaged key',
      { ca: withDamagedKey(ca.pem) },
      'peer-tls-ca: contains a malformed',
    ],
    ['an empty CA file', { ca: '' }, 'peer-tls-ca: contains no PEM certificate'],
    [
      'half a second CA',
      { ca: ca.pem + other.pem.slice(0, 200) },
      'peer-tls-ca: contains a malformed',
    ],
  ])('with %s are rejected', async (_name, change, problem) => {
    expect(await load({ ...own, ca: ca.pem, ...change })).toEqual({
      problems: [expect.stringContaining(problem)],
    });
  });
});
