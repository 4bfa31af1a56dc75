/** Follows the cluster version through the log, and checks that no entry comes before its version (N-6). */
import type { Command } from '../../../storage/index.ts';
import type { Findings } from '../world/findings.ts';

/** The commands and mutations on which a node of version 1 would stop. */
const kindsOfVersion2: ReadonlySet<string> = new Set([
  'deleteRange',
  'reclaimRanges',
  'setExpiry',
  'beginBlob',
  'writeBlob',
  'abortBlob',
  'setBlob',
  'loadDatabase',
  'removeBlobs',
  'setBackup',
  'recordBackup',
]);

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
    if (command.kind === 'raiseClusterVersion' && command.term === term) {
      this.version = Math.max(this.version, command.version);
    }
    if (command.kind === 'atomic' && this.version < 4 && command.checks.some(({ range }) => range))
      this.#findings.report('N-6', `entry ${index} has a range check before cluster version 4`);
    if (command.kind === 'atomic' && this.version < 6 && command.after !== undefined)
      this.#findings.report('N-6', `entry ${index} has a predecessor before cluster version 6`);
    if (command.kind === 'settleMessages' && command.cancels === true && this.version < 6)
      this.#findings.report('N-6', `entry ${index} frees keys before cluster version 6`);
    if (command.kind === 'loadDatabase' && command.action.kind === 'blobs' && this.version < 6)
      this.#findings.report('N-6', `entry ${index} loads many blobs before cluster version 6`);
    if (this.version < 7 && hasHold(command))
      this.#findings.report(
        'N-6',
        `entry ${index} has the hold of a copy before cluster version 7`,
      );
    if (command.kind === 'setImportRecord' && this.version < 6)
      this.#findings.report('N-6', `entry ${index} has an import record before cluster version 6`);
    if (command.kind === 'setSchedule' && command.orderingKey !== undefined && this.version < 6)
      this.#findings.report('N-6', `entry ${index} orders a schedule before cluster version 6`);
    if (command.kind.endsWith('SigningKey') && this.version < 4)
      this.#findings.report('N-6', `entry ${index} has a signing key before cluster version 4`);
    if (command.kind === 'changeIssuer' && this.version < 5)
      this.#findings.report('N-6', `entry ${index} has an issuer before cluster version 5`);
    const action = command.kind === 'changeIssuer' ? command.action : undefined;
    if (action?.kind === 'set' && action.trust.rules !== undefined && this.version < 6)
      this.#findings.report('N-6', `entry ${index} has claim rules before cluster version 6`);
    if (command.kind === 'recordBackup' && command.progress.running && this.version < 5)
      this.#findings.report('N-6', `entry ${index} has a running backup before cluster version 5`);
    if (command.kind === 'leaseMessages' && this.version < 5)
      this.#findings.report('N-6', `entry ${index} has a lease before cluster version 5`);
    if (command.kind === 'replaceDatabase' && this.version < 3)
      this.#findings.report('N-6', `entry ${index} replaces a database before cluster version 3`);
    if ((command.kind === 'createIndex' || command.kind === 'dropIndex') && this.version < 3)
      this.#findings.report('N-6', `entry ${index} has an index before cluster version 3`);
    if (command.kind === 'createIndex' && (command.depth ?? command.where) && this.version < 4)
      this.#findings.report('N-6', `entry ${index} has a selective index before cluster version 4`);
    if (command.kind === 'createIndex' && command.leadingParts !== undefined && this.version < 5)
      this.#findings.report('N-6', `entry ${index} has leading parts before cluster version 5`);
    if ((command.kind === 'setQuota' || command.kind === 'addReads') && this.version < 3)
      this.#findings.report('N-6', `entry ${index} has ${command.kind} before cluster version 3`);
    if (command.kind === 'atomic' && this.version < 3) {
      this.#findings.require(
        command.idempotency === undefined &&
          command.mutations.every(({ kind }) => kind !== 'increment'),
        'N-6',
        () => `entry ${index} has an idempotency key or an increment before cluster version 3`,
      );
    }
    const enqueues = command.kind === 'atomic' && this.version < 4 ? command.enqueues : undefined;
    if (enqueues?.some(({ orderingKey }) => orderingKey !== undefined) === true)
      this.#findings.report('N-6', `entry ${index} has an ordering key before cluster version 4`);
    const mutations = command.kind === 'atomic' && this.version < 5 ? command.mutations : [];
    if (mutations.some(({ kind }) => kind === 'boundedIncrement'))
      this.#findings.report('N-6', `entry ${index} has bounds before cluster version 5`);
    if (this.version >= 2) return;
    const parts: readonly { readonly kind: string }[] =
      command.kind === 'atomic' ? command.mutations : [command];
    const early = parts.find(({ kind }) => kindsOfVersion2.has(kind));
    if (early === undefined) return;
    this.#findings.report('N-6', `entry ${index} has ${early.kind} at cluster version 1`);
  }
}

function hasHold(command: Command): boolean {
  if (command.kind !== 'loadDatabase') return command.kind === 'releaseQueues';
  const { action } = command;
  return action.kind === 'records' && Buffer.from(action.chunk).includes('q\0\0\0\0\x12');
}
