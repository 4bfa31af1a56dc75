/** Names a database that alone overloads its group. */
import type { ClusterView } from '../cluster-view.ts';
import type { Finding } from '../finding.ts';
import { responding } from './nodes.ts';

export function checkOverload(view: ClusterView): readonly Finding[] {
  return responding(view).flatMap(({ name, status: { role, details } }): readonly Finding[] => {
    if (role !== 'leader' || details?.overload === undefined) return [];
    const { database, percent, readsPerSecond, writesPerSecond } = details.overload;
    const [cure, limit] =
      readsPerSecond > writesPerSecond
        ? ['Add read replicas', 'reads']
        : ['Split the database, or use faster machines', 'writes'];
    return [
      {
        code: 'DATABASE_OVERLOADS_GROUP',
        severity: 'warning',
        nodes: [name],
        problem: `the leader ${name} is overloaded, and the database ${database} has ${percent} % of the load: ${readsPerSecond} reads and ${writesPerSecond} writes a second`,
        remedy: `A database does not span groups, so more groups do not help it. ${cure}. To protect other databases meanwhile:`,
        command: `kvorum db quota ${database} --${limit} RATE`,
        runbook: 'a-database-overloads-its-group',
      },
    ];
  });
}
