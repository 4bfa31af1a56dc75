// Fails if a StatefulSet of the release has more pods than it would keep. Each limit is NAME=COUNT.
import { readFileSync } from 'node:fs';

const [server, tokenFile, namespace, release, ...limits] = process.argv.slice(1);

for (const [set, count] of limits.map((limit) => limit.split('='))) {
  const response = await fetch(
    `${server}/apis/apps/v1/namespaces/${namespace}/statefulsets/${set}`,
    {
      headers: { authorization: `Bearer ${readFileSync(tokenFile, 'utf8')}` },
      signal: AbortSignal.timeout(30_000),
    },
  );
  if (response.status === 404) continue;
  if (!response.ok) throw new Error(`cannot read ${set}: ${await response.text()}`);
  const { metadata, spec } = await response.json();
  if (metadata.labels?.['app.kubernetes.io/instance'] !== release) continue;
  if (spec.replicas <= Number(count)) continue;
  process.stderr.write(
    `${set} would shrink from ${spec.replicas} to ${count} pods, which would leave members or databases without pods. ` +
      'First run kvorum cluster remove for each such member, or kvorum group remove for each such group. ' +
      'Then upgrade with the value membersRemovedDownTo or groupsRemovedDownTo. ' +
      'If Helm shows a pending rollback, first run helm rollback without a revision, which changes no pod.\n',
  );
  process.exitCode = 1;
}
