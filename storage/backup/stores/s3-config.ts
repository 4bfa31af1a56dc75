/** Configures the S3 client from the `AWS_*` and proxy variables. */
import { readFile } from 'node:fs/promises';
import { rootCertificates } from 'node:tls';
import type { S3ClientConfig } from '@aws-sdk/client-s3';
import { reasonOf } from '../../../base/errors.ts';
import { EnvironmentAgent, keepGlobalAgentDirect, namesProxy } from '../../../net/proxy/index.ts';
import { BackupError } from '../errors.ts';

export type Environment = Readonly<Record<string, string | undefined>>;

export const attemptsDefault = 5;
const connectMs = 10_000;

/** What `environment` does not set, the client finds as AWS tools do: in profiles, or from the machine's role. */
export async function configOf(
  environment: Environment,
  silenceMs: number,
): Promise<S3ClientConfig> {
  const find = (...names: readonly string[]): string | undefined =>
    names.map((name) => environment[`AWS_${name}`]).find(Boolean);
  const endpoint = find('ENDPOINT_URL_S3', 'ENDPOINT_URL');
  if (endpoint !== undefined && !(/^https?:\/\//i.test(endpoint) && URL.canParse(endpoint)))
    throw new BackupError(
      'INVALID_ARGUMENT',
      'AWS_ENDPOINT_URL must be an http:// or https:// URL',
    );
  const region = find('REGION', 'DEFAULT_REGION');
  const [accessKeyId, secretAccessKey] = [find('ACCESS_KEY_ID'), find('SECRET_ACCESS_KEY')];
  const sessionToken = find('SESSION_TOKEN');
  const bundle = find('CA_BUNDLE');
  const ca = bundle === undefined ? undefined : await readAuthorities(bundle, environment);
  // Given only an agent's options, the client would ignore them for a large request.
  const agent =
    (ca !== undefined || namesProxy(environment)) &&
    new EnvironmentAgent(environment, { keepAlive: true, ...(ca !== undefined && { ca }) });
  keepGlobalAgentDirect();
  return {
    ...(endpoint !== undefined && { endpoint }),
    forcePathStyle: usesPathStyle(find('S3_ADDRESSING_STYLE')?.toLowerCase() ?? 'auto', endpoint),
    ...(region !== undefined && { region }),
    ...(accessKeyId !== undefined &&
      secretAccessKey !== undefined && {
        credentials: {
          accessKeyId,
          secretAccessKey,
          ...(sessionToken !== undefined && { sessionToken }),
        },
      }),
    followRegionRedirects: true,
    maxAttempts: Number(find('MAX_ATTEMPTS')) || attemptsDefault,
    // Not every store knows the newer checksums. All know Content-MD5.
    requestChecksumCalculation: 'WHEN_REQUIRED',
    responseChecksumValidation: 'WHEN_REQUIRED',
    requestHandler: {
      connectionTimeout: connectMs,
      socketTimeout: silenceMs,
      ...(agent && { httpAgent: agent.http, httpsAgent: agent.https }),
    },
    // Some proxies refuse this header, or do not pass on the response 100.
    ...(agent && { expectContinueHeader: false }),
  };
}

function usesPathStyle(style: string, endpoint: string | undefined): boolean {
  // Few other stores than AWS have a host name for each bucket.
  if (style === 'auto') return endpoint !== undefined;
  if (style === 'path' || style === 'virtual') return style === 'path';
  throw new BackupError(
    'INVALID_ARGUMENT',
    'AWS_S3_ADDRESSING_STYLE must be path, virtual or auto',
  );
}

/** Includes the CAs that Node.js trusts without a bundle, because the option `ca` replaces them. */
async function readAuthorities(bundle: string, environment: Environment): Promise<string[]> {
  const pem = await readFile(bundle, 'utf8').catch((error: unknown) => {
    throw new BackupError(
      'INVALID_ARGUMENT',
      `cannot read AWS_CA_BUNDLE: ${reasonOf(error)}`,
      error,
    );
  });
  if (!pem.includes('CERTIFICATE-----'))
    throw new BackupError('INVALID_ARGUMENT', `AWS_CA_BUNDLE: ${bundle} has no PEM certificate`);
  // Node.js has already warned if this file is named and cannot be read.
  const extra = await readFile(environment['NODE_EXTRA_CA_CERTS'] ?? '', 'utf8').catch(() => '');
  return [...rootCertificates, `${pem}\n${extra}`];
}
