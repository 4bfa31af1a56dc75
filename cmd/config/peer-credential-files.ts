/** Loads a node's peer credentials: cluster secrets, or a certificate with its key and CAs. */
import { X509Certificate } from 'node:crypto';
import { reasonOf } from '../../base/errors.ts';
import { isPeerCertificate } from '../../rpc/index.ts';
import type { PeerCredentials } from '../../rpc/index.ts';
import type { Parsed } from '../input/parsed.ts';
import type { CredentialFiles, Loaded } from './credential-files.ts';
import { parseTlsIdentity } from './tls-files.ts';

/** At least one of the two is present. */
export type PeerCredentialPaths = {
  readonly secretPath: string | undefined;
  readonly certificates:
    | { readonly certPath: string; readonly keyPath: string; readonly caPath: string }
    | undefined;
};

const secretCharactersMin = 32;
/** Each secret costs a connection attempt to a peer that lacks it. */
const secretsMax = 4;
const chainLengthMax = 8;

/** `now` returns the wall time at which this node's certificate must be valid. */
export function peerCredentialFiles(
  { secretPath, certificates }: PeerCredentialPaths,
  now: () => number,
): CredentialFiles<PeerCredentials> {
  return {
    paths: {
      ...(secretPath !== undefined && { 'cluster-secret-file': secretPath }),
      ...(certificates !== undefined && {
        'peer-tls-cert': certificates.certPath,
        'peer-tls-key': certificates.keyPath,
        'peer-tls-ca': certificates.caPath,
      }),
    },
    parse: (text) => {
      const secrets =
        secretPath === undefined ? { value: [] } : parseSecrets(text('cluster-secret-file'));
      const own =
        certificates === undefined ? { value: undefined } : parseCertificates(text, now());
      if ('value' in secrets && 'value' in own) {
        return { value: { secrets: secrets.value, certificates: own.value } };
      }
      return {
        problems: [
          ...('problem' in secrets
            ? [`cluster-secret-file: ${secretPath}: ${secrets.problem}`]
            : []),
          ...('problems' in own ? own.problems : []),
        ],
      };
    },
  };
}

/** Parses one secret per line, skipping blank lines and # comments. A problem never quotes the file. */
export function parseSecrets(text: string): Parsed<readonly string[]> {
  const secrets = new Set<string>();
  for (const [index, rawLine] of text.split('\n').entries()) {
    const line = rawLine.trim();
    if (line === '' || line.startsWith('#')) continue;
    // A line of prose, or of a PEM file given by mistake, must not become a guessable secret.
    if (!/^[!-~]+$/.test(line)) {
      return { problem: `line ${index + 1}: a secret must be printable ASCII without spaces` };
    }
    if (line.length < secretCharactersMin) {
      return {
        problem: `line ${index + 1}: a secret needs at least ${secretCharactersMin} characters, but this one has ${line.length}; generate one with: openssl rand -base64 32`,
      };
    }
    secrets.add(line);
  }
  if (secrets.size === 0) return { problem: 'contains no secret' };
  if (secrets.size > secretsMax) return { problem: `contains more than ${secretsMax} secrets` };
  return { value: [...secrets] };
}

function parseCertificates(
  text: (setting: string) => string,
  nowMs: number,
): Loaded<NonNullable<PeerCredentials['certificates']>> {
  const identity = parseTlsIdentity(text, 'peer-tls');
  if ('problems' in identity) return identity;
  const chain = parsePem(text('peer-tls-cert'));
  if ('problem' in chain) return { problems: [`peer-tls-cert: ${chain.problem}`] };
  const cas = parsePem(text('peer-tls-ca'));
  if ('problem' in cas) return { problems: [`peer-tls-ca: ${cas.problem}`] };
  const problem = findChainProblem(chain.value, cas.value, nowMs);
  if (problem !== undefined) return { problems: [`peer-tls-cert: ${problem}`] };
  return { value: { ...identity.value, cas: cas.value.map(String) } };
}

type Certificates = readonly [X509Certificate, ...X509Certificate[]];

function parsePem(text: string): Parsed<Certificates> {
  try {
    const blocks = text.split(/(?=-----BEGIN CERTIFICATE-----)/);
    const [first, ...others] = blocks
      .filter((block) => block.startsWith('-----BEGIN CERTIFICATE-----'))
      .map((block) => new X509Certificate(block));
    // Node.js decodes the key lazily. Decode it now, so that a renewal cannot throw later.
    for (const certificate of [first, ...others]) void certificate?.publicKey;
    return first === undefined
      ? { problem: 'contains no PEM certificate' }
      : { value: [first, ...others] };
  } catch (error) {
    return { problem: `contains a malformed certificate: ${reasonOf(error)}` };
  }
}

/**
 * Checks that peers would accept this node's certificate, before a renewal closes working connections. OpenSSL verifies
 * the peers' certificates.
 */
function findChainProblem(
  [own, ...intermediates]: Certificates,
  cas: Certificates,
  nowMs: number,
): string | undefined {
  if (!isPeerCertificate(own)) {
    return 'a peer certificate must list both extended key usages: issue it with extendedKeyUsage=serverAuth,clientAuth';
  }
  const isCurrent = ({ validFrom, validTo }: X509Certificate): boolean =>
    Date.parse(validFrom) <= nowMs && nowMs <= Date.parse(validTo);
  if (!isCurrent(own)) return `is valid only from ${own.validFrom} to ${own.validTo}`;
  const issuers = [...cas, ...intermediates].filter(isCurrent);
  let certificate: X509Certificate | undefined = own;
  for (let length = 0; certificate !== undefined && length < chainLengthMax; length++) {
    const signed: X509Certificate = certificate;
    certificate = issuers.find((issuer) => signed.verify(issuer.publicKey));
    if (certificate === signed && cas.includes(signed)) return undefined;
  }
  return 'does not chain to a valid root certificate in peer-tls-ca; append any intermediate certificates to its file';
}
