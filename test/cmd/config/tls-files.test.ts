import { generateKeyPairSync } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { loadCredential } from '../../../cmd/config/credential-files.ts';
import { readTlsTrust, tlsIdentityFiles } from '../../../cmd/config/tls-files.ts';
import { FakeIo } from '../fake-io.ts';

const certificates = join(import.meta.dirname, '../../support/tls');
const cert = readFileSync(join(certificates, 'localhost-cert.pem'), 'utf8');
const key = readFileSync(join(certificates, 'localhost-key.pem'), 'utf8');
const files = { certPath: 'c', keyPath: 'k' };

async function read(content: Readonly<Record<string, string>>) {
  const io = new FakeIo();
  for (const [path, text] of Object.entries(content)) io.files.set(path, text);
  return await loadCredential(tlsIdentityFiles(files), io);
}

test('a certificate and its key are loaded as bytes', async () => {
  expect(await read({ c: cert, k: key })).toEqual({
    value: { cert: Buffer.from(cert), key: Buffer.from(key) },
  });
});

test('all missing files are reported', async () => {
  expect(await read({})).toMatchObject({
    problems: [expect.stringMatching(/^tls-cert: /), expect.stringMatching(/^tls-key: /)],
  });
});

test.each([
  ['EC', () => generateKeyPairSync('ec', { namedCurve: 'P-256' })],
  ['RSA', () => generateKeyPairSync('rsa', { modulusLength: 1024 })],
  ['Ed25519', () => generateKeyPairSync('ed25519')],
])('an %s key of another certificate is rejected, and not quoted', async (_type, generate) => {
  const other = generate().privateKey;
  const text = other.export({ type: 'pkcs8', format: 'pem' });
  const result = await read({ c: cert, k: text });
  expect(result).toMatchObject({ problems: [expect.stringMatching(/^tls-cert and tls-key: /)] });
  expect(JSON.stringify(result)).not.toContain(text.split('\n')[1]);
});

test.each([
  ['certificate', { c: 'x', k: key }],
  ['key', { c: cert, k: 'x' }],
  ['empty key', { c: cert, k: '' }],
])('an invalid %s is rejected', async (_name, content) => {
  expect(await read(content)).toMatchObject({
    problems: [expect.stringMatching(/^tls-cert and tls-key: cannot be used: /)],
  });
});

test("a client trusts the CAs in a file, or Node.js's CAs by default", async () => {
  const io = new FakeIo();
  io.files.set('ca', cert).set('key', key);
  expect(await readTlsTrust('ca', io)).toEqual({ ca: Buffer.from(cert) });
  expect(await readTlsTrust(undefined, io)).toEqual({});
  await expect(readTlsTrust('key', io)).rejects.toThrow('--tls-ca: key holds no certificate');
  await expect(readTlsTrust('none', io)).rejects.toThrow("none can't be read");
});
