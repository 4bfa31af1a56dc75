/** Words a node's audit event, such as `database.drop done: name="shop"`, for people. */
import type { Audit } from '../../../../base/pinned-messages.ts';

/**
 * By action, or action and `kind` or `step`: the verb, its past tense, and the rest. A part in brackets is left out
 * unless the event has its `$field`; `?field` only tests for it. An invalid request has no fields.
 */
const phrases: Readonly<Record<string, string>> = {
  'member.change': 'change changed the membership',
  'member.change add': 'add added the node[ at $peerAddress][ in place of $replaces]',
  'member.change remove': 'remove removed member[ $member]',
  'member.change promote': 'promote promoted member[ $member]',
  'member.change demote': 'demote demoted member[ $member]',
  'member.change replace': 'replace replaced member[ $dead][ with $replacement]',
  'member.change updateAddresses': 'move moved member[ $member][ to $peerAddress]',
  'member.join': 'admit admitted node[ $name][?replica as a read replica][ in place of $replaces]',
  'member.replace': 'admit admitted node[ $name] in place of its old member',
  'member.swap': 'replace replaced the failed voter[ $dead] with the spare[ $spare]',
  'member.move': 'move moved member[ $name][ to $peerAddress]',
  'member.locate': 'locate located member[ $name][ in region $region][ in zone $zone]',
  'replica.remove': 'remove removed the read replica[ $name][: $reason]',
  'placement.set':
    'set set the regions[ for the leader to $leaderRegions][ for read leases to $readLeaseRegions]',
  'leader.transfer': 'transfer transferred leadership[ to $target]',
  'version.raise': 'raise raised the cluster version[ to $version]',
  'node.compact': 'start started a compaction',
  'node.scrub': 'start started a scrub',
  'node.supersede': 'stop stopped the node for the recovered cluster[ $clusterId]',
  'node.setAside': 'set set an unusable data directory aside[ as $path]',
  'node.deleteSetAside': 'delete deleted the data that was set aside[ as $path]',
  'node.rebuild': 'begin began to rebuild a state that diverged[ at entry $index]',
  'database.create': 'create created the database[ $name]',
  'database.drop': 'drop dropped the database[ $name]',
  'database.move': 'begin began to move the database[ $name][ to group $group]',
  'group.add': 'add added the group[ $name][ at $peerAddresses]',
  'group.remove': 'ask asked to[?cancel no longer] remove the group[ $name]',
  'group.reconnect': 'reconnect reconnected the groups',
  'balancer.set': 'switch switched the balancer[?on on]',
  'database.quota': 'change changed the limits of the database[ $name]',
  'database.replace':
    'replace replaced the database[ $name][ with $copyName][, keeping its data as $keptName]',
  'database.restore': 'restore restored a database',
  'database.restore begin': 'begin began to restore the database[ $name]',
  'token.create': 'create created the token[ $id][ "$label"][ for the database $database]',
  'token.create readOnly':
    'create created the read-only token[ $id][ "$label"][ for the database $database]',
  'token.create admin': 'create created the admin token[ $id][ "$label"]',
  'token.revoke': 'revoke revoked the token[ $id]',
  'token.load': 'load loaded the token[ $id] from a token file',
  'token.resetAdmin': 'reset reset the admin token[ to $id][?revokesOthers, revoking the others]',
  'backup.start': 'start started continuous backup[ to $target]',
  'backup.stop': 'stop stopped continuous backup',
  'backup.probe': 'test tested the backup target[ $target]',
  'backup.save': 'save saved a backup[ of the database $database]',
  'signingKey.add': 'add added the signing key[ $id][ to the database $database]',
  'signingKey.remove': 'remove removed the signing key[ $id][ from the database $database]',
  'issuer.set': 'trust trusted the issuer[ $name][ in the database $database]',
  'issuer.remove': 'remove removed the issuer[ $name][ from the database $database]',
  'index.create': 'declare declared the index[ $name][ on $on][ in the database $database]',
  'index.drop': 'drop dropped the index[ $name][ in the database $database]',
  'range.delete': 'delete deleted keys[ in the database $database][: $ranges]',
  'queue.cancel':
    'cancel cancelled the message[ $id][ of the topic $topic][ in the database $database]',
  'queue.purge': 'purge purged the messages[ of the topic $topic][ in the database $database]',
  'queue.release': 'release released the restored jobs[ in the database $database]',
  'schedule.run': 'request requested a run of the schedule[ $name][ in the database $database]',
  'deadLetters.retry':
    'retry retried[ $count of] the dead letters[ of the topic $topic][ in the database $database]',
  'deadLetters.purge':
    'purge purged[ $count of] the dead letters[ of the topic $topic][ in the database $database]',
};

/** Returns undefined if the action is unknown, as that of a newer node may be. */
export function auditSentence(audit: Audit): string | undefined {
  const { action, outcome, code } = audit;
  const fields = new Map(audit.fields.map(({ name, json }) => [name, describeJson(json)]));
  const phrase =
    phrases[`${action} ${fields.get('kind') ?? fields.get('step')}`] ?? phrases[action];
  if (phrase === undefined) return undefined;
  const [, verb, past, template] = /^(\w+) (\w+)(.*)$/.exec(phrase) ?? [];
  const rest = `${template}[?force by force]`.replaceAll(/\[(.*?)\]/g, (_, part: string) => {
    const [before, sign, name = '', after] = part.split(/([$?])(\w+)/);
    return fields.has(name) ? `${before}${sign === '$' ? fields.get(name) : ''}${after}` : '';
  });
  if (outcome === 'done') return `${past}${rest}`;
  return outcome === 'unknown'
    ? `tried to ${verb}${rest}, with an unknown outcome: ${code}`
    : `${outcome} to ${verb}${rest}: ${code}`;
}

function describeJson(json: string): string {
  try {
    return describe(JSON.parse(json));
  } catch {
    // The node has shortened a long value.
    return '…';
  }
}

function describe(value: unknown): string {
  if (Array.isArray(value)) return value.map(describe).join(', ') || 'none';
  if (typeof value !== 'object' || value === null) return String(value);
  return Object.entries(value)
    .map(([name, each]) => `${name} ${describe(each)}`)
    .join(' ');
}
