/** Reloads a running node's credentials when their files change. */
import type { Clock } from '../../base/clock.ts';
import { invariant } from '../../base/invariant.ts';
import type { Logger } from '../../base/logger.ts';
import type { OpenResources } from '../../node/index.ts';
import { PeerKeyring } from '../../rpc/index.ts';
import type { PeerSecurity } from '../../rpc/index.ts';
import type { TlsIdentity } from '../../net/index.ts';
import type { NodeConfig } from '../config/config.ts';
import { watchCredential } from '../config/credential-files.ts';
import type { UnusableCredentials } from '../config/credential-files.ts';
import { readTokenFiles, tokenFiles } from '../config/token-files.ts';
import { peerCredentialFiles } from '../config/peer-credential-files.ts';
import { reloadInput as input } from '../process-io.ts';
import { tlsIdentityFiles } from '../config/tls-files.ts';

/** Reloaded credentials, which replace those in the configuration. */
export type RenewedCredentials = Partial<
  Pick<NodeConfig, 'peerCredentials' | 'tls' | 'metricsTokenHashes'>
>;

type Deps = {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly opened: OpenResources;
  /** Absent while the node does not serve yet. */
  readonly unusable?: UnusableCredentials;
  readonly onRenewed: ((renewed: RenewedCredentials) => void) | undefined;
};

/** Sets up TLS for incoming and outgoing peer connections, and watches its credential files. */
export function startPeerSecurity(
  config: NodeConfig,
  { clock, logger, opened, unusable, onRenewed }: Deps,
): PeerSecurity {
  const { peerCredentials: credentials, peerCredentialPaths: paths } = config;
  if (paths === undefined) return { kind: 'clear-text' };
  invariant(credentials !== undefined, 'peer credentials are read before the node starts');
  const keyring = new PeerKeyring(credentials, clock);
  const report = (): void => {
    const { preSharedKeys, hasCertificate } = keyring.keys;
    const secrets = preSharedKeys.map(({ identity }) => identity);
    logger.info({ secrets, hasCertificate }, 'peer credentials in use');
  };
  report();
  const files = peerCredentialFiles(paths, () => clock.wall());
  opened.add(
    watchCredential(files, credentials, {
      clock,
      logger,
      input,
      unusable,
      onRenewed: (renewed) => {
        keyring.renew(renewed);
        onRenewed?.({ peerCredentials: renewed });
        report();
      },
    }),
  );
  return { kind: 'tls', keyring, allowsClearText: config.peerAcceptsClearText };
}

/** Watches the client ports' certificate. A renewal applies to new connections; open ones stay up. */
export function renewClientCertificate(
  { tls, tlsFiles }: NodeConfig,
  servers: readonly { renewTls(identity: TlsIdentity): void }[],
  { clock, logger, opened, unusable, onRenewed }: Deps,
): void {
  if (tls === undefined || tlsFiles === undefined) return;
  const renew = (identity: TlsIdentity): void => {
    for (const server of servers) server.renewTls(identity);
    onRenewed?.({ tls: identity });
  };
  opened.add(
    watchCredential(tlsIdentityFiles(tlsFiles), tls, {
      clock,
      logger,
      input,
      unusable,
      onRenewed: renew,
    }),
  );
}

/** Watches the metrics token's file, and returns a function that gives the hashes of the tokens in use. */
export function watchMetricsToken(
  { metricsTokenFile, metricsTokenHashes }: NodeConfig,
  { clock, logger, opened, unusable, onRenewed }: Deps,
): () => readonly string[] {
  if (metricsTokenFile === undefined || metricsTokenHashes === undefined) return () => [];
  let hashes = metricsTokenHashes;
  const renew = (renewed: readonly string[]): void => {
    hashes = renewed;
    onRenewed?.({ metricsTokenHashes: renewed });
  };
  const files = tokenFiles('metrics-token-file', metricsTokenFile);
  opened.add(watchCredential(files, hashes, { clock, logger, input, unusable, onRenewed: renew }));
  return () => hashes;
}

/** Returns `config` with the tokens that its files contain now. An unusable file yields no token. */
export async function withCurrentTokens(config: NodeConfig, logger: Logger): Promise<NodeConfig> {
  const { hashes, problems } = await readTokenFiles(config, input);
  if (problems.length > 0) logger.warn({ problems }, 'token files are unusable');
  return { ...config, ...hashes };
}
