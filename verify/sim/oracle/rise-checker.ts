/**
 * A new cluster begins at version 1, with rules of apply that only old logs may reach. So until a node has applied the rise
 * to version 6 or later, a log may get only that rise, and the entries with which leaders begin their terms (N-6).
 */
import type { Entry, LogWrite } from '../../../raft/index.ts';
import { decodeCommand } from '../../../storage/index.ts';
import type { Findings } from '../world/findings.ts';
import type { Host } from '../world/host.ts';

export class RiseChecker {
  readonly #findings: Findings;
  #hasRisen = false;

  constructor(findings: Findings) {
    this.#findings = findings;
  }

  onWriteIssued(host: Pick<Host, 'name'>, { entries }: Pick<LogWrite, 'entries'>): void {
    if (this.#hasRisen) return;
    for (const entry of entries) {
      // The first entry is the bootstrap's.
      if (entry.index === 1 || entry.kind === 'leaderStart' || isRise(entry)) continue;
      const { kind } = entry.kind === 'config' ? entry : decodeCommand(entry.command);
      this.#findings.report(
        'N-6',
        `${host.name} writes entry ${entry.index} (${kind}) below cluster version 6`,
      );
    }
  }

  onApplied(entry: Entry): void {
    this.#hasRisen ||= isRise(entry);
  }
}

function isRise({ kind, command: bytes, term }: Entry): boolean {
  const command = kind === 'internal' ? decodeCommand(bytes) : undefined;
  return command?.kind === 'raiseClusterVersion' && command.term === term && command.version >= 6;
}
