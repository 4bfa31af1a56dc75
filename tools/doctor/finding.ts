/** The results of an examination. They are plain JSON, and this file imports nothing, so that a browser can use it. */

/**
 *   critical   the cluster does not serve, is about to stop, or is open to anyone
 *   warning    it serves, but with less safety or speed than it should have
 *   note       nothing is wrong, but it is worth knowing
 */
export type Severity = 'critical' | 'warning' | 'note';

export type Finding = {
  /** Stable, for scripts, such as `NO_LEADER`. */
  readonly code: string;
  readonly severity: Severity;
  /** The names of the nodes concerned; empty for the cluster as a whole. */
  readonly nodes: readonly string[];
  /** The Raft groups concerned, if the cluster has several. */
  readonly groups?: readonly string[];
  /** What is wrong. */
  readonly problem: string;
  /** What to do about it. */
  readonly remedy: string;
  /** The shell command that `remedy` leads up to. Words in capitals are for the operator to fill in. */
  readonly command: string | null;
  /** An anchor in docs/operations/runbook.md, without the "#". */
  readonly runbook: string;
};

export type Unexamined = { readonly what: string; readonly reason: string };

export type Diagnosis = {
  /** The most urgent first. */
  readonly findings: readonly Finding[];
  /** What the findings say nothing about. */
  readonly unexamined: readonly Unexamined[];
};
