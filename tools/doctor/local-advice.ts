/** The checks advise on a deployment with one node per host, under systemd. This adapts them to `kvorum up`. */
import type { ClusterView } from './cluster-view.ts';
import type { Finding } from './finding.ts';

const heal = 'Under kvorum up, press h in its terminal or Heal in its console. Otherwise:';

/** What a fault of `kvorum up` causes. */
const faultCodes = new Set(['NO_LEADER', 'NODE_DOWN', 'NODE_CUT_OFF']);

/** Windows and macOS have neither systemd nor pidstat. */
const isLinux = process.platform === 'linux';
const unavailable = isLinux ? /^(?:systemctl|journalctl) / : /^(?:systemctl|journalctl|pidstat) /;

/** Members that reach each other over loopback share a host, so the one systemd unit cannot be what runs them. */
export function isLocal({ members }: ClusterView): boolean {
  const named = members.find(({ status }) => status !== undefined)?.status?.members ?? [];
  const loopback = /^(?:127(?:\.\d+){3}|localhost|\[::1\]):\d+$/;
  return (
    named.length > (isLinux ? 1 : 0) && named.every(({ peerAddress }) => loopback.test(peerAddress))
  );
}

export function adviseLocally(finding: Finding): Finding {
  if (!unavailable.test(finding.command ?? '')) return finding;
  const remedy = faultCodes.has(finding.code) ? `${heal} ${finding.remedy}` : finding.remedy;
  return { ...finding, remedy, command: null };
}
