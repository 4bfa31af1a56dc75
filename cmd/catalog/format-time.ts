/** Returns ISO 8601 to the second, or a dash for 0. */
export function formatTime(ms: number): string {
  return ms === 0 ? '–' : new Date(ms).toISOString().replace(/\.\d+Z$/, 'Z');
}
