/** Tells a breach of safety in the output of chaos from the failures that a busy machine can cause. */

const breach =
  /✘ (?:linearizability: .* not linearizable|(?:durability|fresh reads): (?!the check could not run|0 strong reads)|recovery: .* found committed data|equal hashes: .* diverged)/u;

export function showsBreach(output: string): boolean {
  return breach.test(output);
}
