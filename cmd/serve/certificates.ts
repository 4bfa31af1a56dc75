/** When the certificates that a node uses expire. */
import { X509Certificate } from 'node:crypto';
import type { CertificateExpiry } from '../../api/index.ts';
import type { NodeConfig } from '../config/config.ts';

const pemCertificate = /-----BEGIN [A-Z\d ]*CERTIFICATE-----[^]+?CERTIFICATE-----/g;

/** A file with several certificates expires with the first of them that does. */
export function findExpiries({
  tls,
  peerCredentials,
}: Pick<NodeConfig, 'tls' | 'peerCredentials'>): readonly CertificateExpiry[] {
  const peer = peerCredentials?.certificates;
  const files = {
    'tls-cert': tls?.cert.toString(),
    'peer-tls-cert': peer?.cert.toString(),
    'peer-tls-ca': peer?.cas.join('\n'),
  };
  return Object.entries(files).flatMap(([setting, text]) => {
    const pems = text?.match(pemCertificate) ?? [];
    const times = pems.map((pem) => Date.parse(new X509Certificate(pem).validTo));
    return times.length === 0 ? [] : [{ setting, expiresAtMs: Math.min(...times) }];
  });
}
