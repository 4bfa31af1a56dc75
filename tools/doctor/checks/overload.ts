/** Names a database that alone overloads its group, and a node that its main thread limits. */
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

/** The main thread cannot keep more client threads busy with calls. */
const usefulThreadsMax = 4;

/** Only a note, because an import or a benchmark fills the thread too, and scripts act on the exit code of a warning. */
export function checkMainThreads(view: ClusterView): readonly Finding[] {
  return responding(view).flatMap(({ name, status: { details } }): readonly Finding[] => {
    if (details?.fullThread === undefined) return [];
    const { idleCores, clientThreads } = details.fullThread;
    return [
      {
        code: 'MAIN_THREAD_FULL',
        severity: 'note',
        nodes: [name],
        problem: `the main thread of ${name} is full, while ${idleCores === 1 ? '1 core is' : `${idleCores} cores are`} idle`,
        remedy:
          clientThreads === 0
            ? `If ${name} has many connections and runs on Linux, restart it with --client-threads ${Math.min(idleCores, usefulThreadsMax)}. Also spread the clients over all nodes.`
            : 'Client threads are already in use. Spread the clients over all nodes, or use the idle cores for a read replica or a node of another group.',
        command: null,
        runbook: 'the-main-thread-is-full',
      },
    ];
  });
}
