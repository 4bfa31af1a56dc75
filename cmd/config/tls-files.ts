/** Loads PEM files: a listener's certificate with its matching key, and the CAs that a client command trusts. */
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { createSecureContext } from 'node:tls';
import { reasonOf } from '../../base/errors.ts';
import { findCaProblem } from '../../net/index.ts';
import type { TlsIdentity, TlsTrust } from '../../net/index.ts';
import { UsageError } from '../common/errors.ts';
import { readTextFile } from '../input/text.ts';
import type { FileInput } from '../input/text.ts';
import type { CredentialFiles, Loaded } from './credential-files.ts';

export type TlsFiles = { readonly certPath: string; readonly keyPath: string };

/** The certificate of the HTTP and gRPC listeners. */
export function tlsIdentityFiles({ certPath, keyPath }: TlsFiles): CredentialFiles<TlsIdentity> {
  return {
    paths: { 'tls-cert': certPath, 'tls-key': keyPath },
    parse: (text) => parseTlsIdentity(text, 'tls'),
  };
}

/** Parses the files of the settings `<prefix>-cert` and `<prefix>-key`. */
export function parseTlsIdentity(
  text: (setting: string) => string,
  prefix: 'tls' | 'peer-tls',
): Loaded<TlsIdentity> {
  const cert = Buffer.from(text(`${prefix}-cert`));
  const key = Buffer.from(text(`${prefix}-key`));
  const unusable = (reason: string): Loaded<TlsIdentity> => ({
    problems: [`${prefix}-cert and ${prefix}-key: cannot be used: ${reason}`],
  });
  // OpenSSL's own messages for these mistakes do not name the cause.
  if (!cert.includes('CERTIFICATE-----')) return unusable(`${prefix}-cert has no PEM certificate`);
  if (!key.includes('PRIVATE KEY-----')) return unusable(`${prefix}-key has no PEM private key`);
  if (/BEGIN ENCRYPTED|^Proc-Type: 4,ENCRYPTED/m.test(key.toString())) {
    return unusable('the key has a passphrase; remove it with openssl pkey');
  }
  try {
    // `createSecureContext` compares the two only if their types match, and treats an empty file as absent.
    if (!new X509Certificate(cert).checkPrivateKey(createPrivateKey(key))) {
      return unusable('the key does not match the certificate');
    }
    createSecureContext({ cert, key });
  } catch (error) {
    return unusable(reasonOf(error));
  }
  return { value: { cert, key } };
}

/** Loads the CAs for a client command; without a file, Node.js's default CAs apply. Throws `UsageError`. */
export async function readTlsTrust(
  caPath: string | undefined,
  input: FileInput,
): Promise<TlsTrust> {
  if (caPath === undefined) return {};
  const ca = Buffer.from(await readTextFile(caPath, input));
  const problem = findCaProblem(ca);
  if (problem !== undefined) throw new UsageError(`--tls-ca: ${caPath} ${problem}`);
  return { ca };
}
