/** Follows the cluster version through the log, and checks that no entry of version 7 comes before the upgrade (N-6). */
import type { Command } from '../../../storage/index.ts';
import type { Findings } from '../world/findings.ts';

export class VersionGate {
  readonly #findings: Findings;
  /** The cluster version after the last entry. */
  version = 1;

  constructor(findings: Findings) {
    this.#findings = findings;
  }

  onApplied(
    { index, term }: { readonly index: number; readonly term: number },
    command: Command,
  ): void {
    if (command.kind === 'raiseClusterVersion' && command.term === term)
      this.version = Math.max(this.version, command.version);
    if (this.version < 7 && hasHold(command))
      this.#findings.report(
        'N-6',
        `entry ${index} has the hold of a copy before cluster version 7`,
      );
    if (this.version < 7 && command.kind === 'runSchedule')
      this.#findings.report('N-6', `entry ${index} runs a schedule before cluster version 7`);
  }
}

function hasHold(command: Command): boolean {
  if (command.kind !== 'loadDatabase') return command.kind === 'releaseQueues';
  const { action } = command;
  return action.kind === 'records' && Buffer.from(action.chunk).includes('q\0\0\0\0\x12');
}
