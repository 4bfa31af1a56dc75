/** CI runs a share of the longest checks. It derives `TEST_SHARE` from the commit; the same number repeats the choice. */

// oxlint-disable-next-line node/no-process-env -- set by .ci/run
export const share = process.env['TEST_SHARE'];
if (share !== undefined && !/^\d{1,9}$/.test(share))
  throw new Error(`TEST_SHARE must be a number of up to 9 digits, not "${share}"`);

/** Where a sweep over seeds begins. Each share has 200 seeds of its own, within the 31 bits of a seed. */
export const firstSeed = (Number(share ?? 0) % 10_000_000) * 200 + 1;

/** A number of iterations: a quarter of it in CI. */
export function scaled(count: number): number {
  return share === undefined ? count : Math.ceil(count / 4);
}

/** Returns at most `count` evenly spaced items. Which ones depends on `TEST_SHARE`. */
export function shareOf<T>(items: readonly T[], count: number): readonly T[] {
  const stride = Math.ceil(items.length / count);
  return items.filter((_, at) => at % stride === Number(share ?? 0) % stride);
}
