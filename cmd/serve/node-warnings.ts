/** Operator warnings for the log and `status`, such as ports without TLS that listen beyond loopback. */
import type { IssuerKeys } from '../../service/index.ts';
import type { Clock, Timer } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import type { CertificateExpiry, NodeWarning } from '../../api/index.ts';
import { splitGuard, type Issuer } from '../../api/model/index.ts';
import type { UnusableCredentials } from '../config/credential-files.ts';
import { formatAddress, isBeyondLoopback } from '../input/address.ts';
import type { Address } from '../input/address.ts';

const checkIntervalMs = 1000;

export function findOpenPorts(
  { http, grpc, peer }: Readonly<Record<'http' | 'grpc' | 'peer', Address>>,
  is: { readonly peerClearText: boolean; readonly clientClearText: boolean },
): NodeWarning[] {
  const warnings: NodeWarning[] = [];
  if (is.peerClearText && isBeyondLoopback(peer)) {
    warnings.push({
      code: 'PEER_PORT_OPEN',
      message:
        `the peer port ${formatAddress(peer)} accepts unauthenticated connections: anyone who reaches it can join, ` +
        'read every database and create tokens. Once every node has the peer credential, restart each node without --peer-allow-clear-text',
    });
  }
  const clear = is.clientClearText ? [http, grpc].filter(isBeyondLoopback) : [];
  if (clear.length > 0) {
    warnings.push({
      code: 'CLIENT_PORT_CLEAR_TEXT',
      message:
        `clients connect to ${clear.map(formatAddress).join(' and ')} without TLS: tokens and data cross the ` +
        'network in clear text. Start the node with --tls-cert and --tls-key',
    });
  }
  return warnings;
}

export function findDamage(node: {
  readonly isSalvaged: boolean;
  readonly scrub: { readonly pendingCount: number };
}): NodeWarning[] {
  if (node.isSalvaged) {
    const message =
      'the node is being salvaged, and skips damaged data. Run kvorum export, and import into a new cluster';
    return [{ code: 'SALVAGING', message }];
  }
  const { pendingCount } = node.scrub;
  const message = `damaged records wait for an intact copy: ${pendingCount}. Start the voters that are down`;
  return pendingCount === 0 ? [] : [{ code: 'RECORDS_DAMAGED', message }];
}

/** Names no paths, because the token of any database can read the status. */
export function findUnusable(credentials: UnusableCredentials): NodeWarning[] {
  const message = `the files of ${[...credentials].join(', ')} are unusable, so the next start will fail. Correct the files: the node's log says what is wrong`;
  return credentials.size === 0 ? [] : [{ code: 'CREDENTIALS_UNUSABLE', message }];
}

export function findCrowding(refusesLargestDatabase: boolean): NodeWarning[] {
  const message =
    'the disk is getting full, so the node refuses writes to its largest database. Free some space, or grow the volume';
  return refusesLargestDatabase ? [{ code: 'LARGEST_DATABASE_REFUSED', message }] : [];
}

/** Only for the log: `doctor` and the metrics have the time of each expiry. */
export function findExpired(
  certificates: readonly CertificateExpiry[],
  nowMs: number,
): NodeWarning[] {
  const settings = certificates
    .filter(({ expiresAtMs }) => expiresAtMs < nowMs)
    .map(({ setting }) => setting);
  const message = `a certificate of ${settings.join(', ')} has expired, so connections fail. Replace the file`;
  return settings.length === 0 ? [] : [{ code: 'CERTIFICATE_EXPIRES', message }];
}

/** Names none, because the token of any database can read the status. */
export function findFailedIndexes(count: number): NodeWarning[] {
  const message = `indexes whose build has failed: ${count}. Correct the entries that kvorum index list names, and create each index again, or drop it`;
  return count === 0 ? [] : [{ code: 'INDEX_FAILED', message }];
}

export function findStaleKeys(failures: IssuerKeys['failures']): NodeWarning[] {
  const [first] = failures;
  if (first === undefined) return [];
  const others = failures.length > 1 ? ` and of ${failures.length - 1} more` : '';
  const message = `the keys of the issuer ${first.issuer.name}${others} cannot be refreshed, so tokens of a new key will be refused. ${first.reason}`;
  return [{ code: 'ISSUER_UNREACHABLE', message }];
}

export function findUnguardedIssuers(issuers: readonly Issuer[]): NodeWarning[] {
  const [first, ...rest] = issuers.filter(({ read }) => splitGuard(read).guard === undefined);
  if (first === undefined) return [];
  const others = rest.length > 0 ? ` and ${rest.length} more` : '';
  const message = `an older release has stored the issuer ${first.name}${others}, so anonymous users and edited claims may be admitted. Repeat kvorum issuer set for each issuer that kvorum issuer list marks`;
  return [{ code: 'ISSUER_ADMITS_ANONYMOUS', message }];
}

export function findLogTimeAhead(aheadMs: number): NodeWarning[] {
  const minutes = Math.floor(aheadMs / 60_000);
  const message = `log time is ${minutes} min ahead of the clocks, because a clock was once ahead or is now behind. Until real time catches up, expiries, delays and schedules wait`;
  return minutes > 0 ? [{ code: 'LOG_TIME_AHEAD', message }] : [];
}

/** Logs each warning when it appears and when it clears. Returns a function that stops the checks. */
export function logWarnings(
  find: () => readonly NodeWarning[],
  { clock, logger }: { readonly clock: Clock; readonly logger: Logger },
): () => void {
  let logged = new Set<string>();
  let timer: Timer;
  const check = (): void => {
    const warnings = find();
    for (const { code, message } of warnings) {
      if (!logged.delete(code)) logger.warn({ code }, message);
    }
    for (const code of logged) logger.info({ code }, 'the warning no longer applies');
    logged = new Set(warnings.map(({ code }) => code));
    timer = clock.after(checkIntervalMs, check);
  };
  check();
  return () => timer.cancel();
}
