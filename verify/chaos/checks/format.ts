/** Groups digits: `48 210`. */
export function formatCount(count: number): string {
  return String(count).replaceAll(/\B(?=(?:\d{3})+$)/g, ' ');
}

/** Returns the first finding and the total count. `findings` must not be empty. */
export function summarize(findings: readonly string[]): string {
  const [first = ''] = findings;
  return findings.length === 1
    ? first
    : `${first}; ${formatCount(findings.length)} findings in total`;
}
