/** Checks that no history of a database gives out a versionstamp or an id that another history has given out (N-10). */
import type { Findings } from '../world/findings.ts';

type Kind = 'versionstamp' | 'session id' | 'upload id' | 'message id';

export class RepeatChecker {
  readonly #findings: Findings;
  readonly #holders = new Map<string, string>();

  constructor(findings: Findings) {
    this.#findings = findings;
  }

  /** `holder` names what got the id. A replay or a repeated request may report the same holder again. */
  onGiven(database: string, kind: Kind, id: string | number, holder: string): void {
    const given = `${database} gives the ${kind} ${id}`;
    const first = this.#holders.get(given) ?? holder;
    this.#holders.set(given, first);
    this.#findings.require(
      first === holder,
      `repeated ${kind}`,
      () => `${given} to ${first}, and again to ${holder}`,
    );
  }
}
