/** The nodes' own warnings, such as of open ports, and their certificates. */
import type { ClusterView } from '../cluster-view.ts';
import type { Finding } from '../finding.ts';
import { dayMs, formatAge } from '../format.ts';
import { warningsOf } from '../health.ts';
import { responding } from './nodes.ts';
import { splitOffCommand } from '../../../base/pinned-messages.ts';

const warningDays = 30;
const criticalDays = 7;

type Rating = Pick<Finding, 'severity' | 'command' | 'runbook'>;

const openPort = { severity: 'critical', runbook: 'a-port-is-open' } as const;
const secondCluster = { severity: 'critical', command: 'systemctl disable --now kvorum' } as const;
/** Only a node of release 0.6.0 reports it, during an upgrade. */
const openGrpcPort = {
  code: 'GRPC_PORT_OPEN',
  command: '(umask 077 && kvorum token create --admin --output raw > admin-token)',
};

/** By the code of a warning. Its message says what is wrong and what to do. */
const ratings: ReadonlyMap<string, Rating> = new Map<string, Rating>([
  ['PEER_PORT_OPEN', { ...openPort, command: null }],
  [openGrpcPort.code, { ...openPort, command: openGrpcPort.command }],
  [
    'CLIENT_PORT_CLEAR_TEXT',
    {
      ...openPort,
      severity: 'warning',
      command: 'kvorum start --config NODE.yaml --tls-cert CERT.pem --tls-key KEY.pem',
    },
  ],
  ['OLD_MEMBER', { ...secondCluster, runbook: 'an-old-member-runs' }],
  ['SECOND_CLUSTER', { ...secondCluster, runbook: 'the-first-node-comes-back-empty' }],
  ['RECORDS_DAMAGED', { severity: 'warning', command: null, runbook: 'the-state-is-damaged' }],
  ['SALVAGING', { severity: 'warning', command: null, runbook: 'salvage-the-last-copy' }],
  [
    'INDEX_FAILED',
    {
      severity: 'warning',
      command: 'kvorum index list --db DATABASE',
      runbook: 'an-index-has-failed',
    },
  ],
  [
    'ISSUER_ADMITS_ANONYMOUS',
    {
      severity: 'critical',
      command: 'kvorum issuer list --db DATABASE',
      runbook: 'an-issuer-admits-anonymous-users',
    },
  ],
  [
    'ISSUER_UNREACHABLE',
    { severity: 'warning', command: null, runbook: 'an-issuer-is-unreachable' },
  ],
  [
    'CONNECTIONS_REFUSED',
    { severity: 'warning', command: null, runbook: 'connections-are-refused' },
  ],
  [
    'CREDENTIALS_UNUSABLE',
    { severity: 'warning', command: null, runbook: 'credential-files-are-unusable' },
  ],
  [
    'LARGEST_DATABASE_REFUSED',
    { severity: 'warning', command: 'kvorum db list', runbook: 'the-disk-is-full' },
  ],
  [
    'TOKEN_LEFT_OVER',
    { severity: 'warning', command: 'kvorum token revoke ID', runbook: 'a-token-is-left-over' },
  ],
  ['LOG_TIME_AHEAD', { severity: 'warning', command: null, runbook: 'clocks' }],
  ['ADDRESS_OUTDATED', { severity: 'warning', command: null, runbook: 'move-a-node' }],
]);
/** For a warning of a later version. */
const unrated: Rating = { severity: 'warning', command: null, runbook: 'log-messages' };

export function checkWarnings(view: ClusterView): readonly Finding[] {
  const warnings = warningsOf(view);
  const distinct = new Map(warnings.map(({ code, message }) => [message, code]));
  return [...distinct].map(([message, code]) => {
    const nodes = warnings.filter((each) => each.message === message).map(({ node }) => node);
    const [text = message, ownCommand] = splitOffCommand(message);
    const [, problem = text, remedy = 'see the runbook'] = /^(.*?)[.;] (.*)$/s.exec(text) ?? [];
    const { severity, command, runbook } = ratings.get(code) ?? unrated;
    return {
      code,
      severity,
      nodes,
      problem: `${nodes.join(', ')}: ${problem}`,
      remedy: `${remedy.charAt(0).toUpperCase()}${remedy.slice(1)}${ownCommand ? ':' : '.'}`,
      command: ownCommand ?? command,
      runbook,
    };
  });
}

export function checkCertificates(view: ClusterView): readonly Finding[] {
  return responding(view).flatMap(({ name, status: { details } }) =>
    (details?.certificates ?? []).flatMap(({ setting, expiresAtMs }): readonly Finding[] => {
      const leftMs = expiresAtMs - (details?.wallTimeMs ?? 0);
      if (leftMs >= warningDays * dayMs) return [];
      const when =
        leftMs > 0 ? `expires in ${formatAge(leftMs)}` : `expired ${formatAge(-leftMs)} ago`;
      const isOwn = setting === 'tls-cert';
      return [
        {
          code: 'CERTIFICATE_EXPIRES',
          severity: leftMs < criticalDays * dayMs ? 'critical' : 'warning',
          nodes: [name],
          problem: `the ${setting} of ${name} ${when}, at ${new Date(expiresAtMs).toISOString()}`,
          remedy: isOwn
            ? 'Renew it and replace the files; the node loads them without a restart. If kvorum init issued it:'
            : 'Have your CA issue a new one and replace the files; the node loads them without a restart.',
          command: isOwn ? 'kvorum cert renew' : null,
          runbook: 'a-certificate-expires',
        },
      ];
    }),
  );
}
