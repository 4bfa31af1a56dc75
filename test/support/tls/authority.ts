/** A CA for tests, which also signs what no careful operator would. */
// oxlint-disable-next-line import/no-unassigned-import -- @peculiar/x509 needs this polyfill before it loads
import 'reflect-metadata';
import * as x509 from '@peculiar/x509';
import { KeyObject, webcrypto } from 'node:crypto';

const algorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
const dayMs = 86_400_000;

export type Issued = { readonly cert: string; readonly key: string };

type Request = {
  readonly usages?: readonly ('serverAuth' | 'clientAuth')[];
  /** Negative: it has expired. */
  readonly days?: number;
};

export class Authority {
  readonly #certificate: x509.X509Certificate;
  readonly #keys: webcrypto.CryptoKeyPair;

  /** A root, or with `parent` an intermediate. */
  static async create(name: string, parent?: Authority): Promise<Authority> {
    const keys = await generateKeys();
    const certificate = await x509.X509CertificateGenerator.create({
      ...validity(30),
      subject: `CN=${name}`,
      issuer: parent === undefined ? `CN=${name}` : parent.#certificate.subject,
      publicKey: keys.publicKey,
      signingKey: (parent === undefined ? keys : parent.#keys).privateKey,
      signingAlgorithm: algorithm,
      extensions: [new x509.BasicConstraintsExtension(true, undefined, true)],
    });
    return new Authority(certificate, keys);
  }

  private constructor(certificate: x509.X509Certificate, keys: webcrypto.CryptoKeyPair) {
    this.#certificate = certificate;
    this.#keys = keys;
  }

  get pem(): string {
    return `${this.#certificate.toString('pem')}\n`;
  }

  /** A peer certificate, unless `usages` says otherwise. */
  async issue({ usages = ['serverAuth', 'clientAuth'], days = 30 }: Request = {}): Promise<Issued> {
    const keys = await generateKeys();
    const oids = usages.map((usage) => x509.ExtendedKeyUsage[usage]);
    const certificate = await x509.X509CertificateGenerator.create({
      ...validity(days),
      subject: 'CN=node',
      issuer: this.#certificate.subject,
      publicKey: keys.publicKey,
      signingKey: this.#keys.privateKey,
      signingAlgorithm: algorithm,
      extensions: oids.length === 0 ? [] : [new x509.ExtendedKeyUsageExtension(oids)],
    });
    const key = KeyObject.from(keys.privateKey).export({ type: 'pkcs8', format: 'pem' });
    return { cert: `${certificate.toString('pem')}\n`, key };
  }
}

function validity(days: number): { readonly notBefore: Date; readonly notAfter: Date } {
  const now = Date.now();
  return { notBefore: new Date(now - 10 * dayMs), notAfter: new Date(now + days * dayMs) };
}

async function generateKeys(): Promise<webcrypto.CryptoKeyPair> {
  return await webcrypto.subtle.generateKey(algorithm, true, ['sign', 'verify']);
}
