/** Names of regions and zones. */

/** The region of a node that names none. */
export const defaultRegion = 'default';

/** Regions in one list of a placement. */
export const regionsMax = 32;

export const regionNameRule = '1 to 63 letters, digits and hyphens';

export function regionOf(node: { readonly region?: string | undefined } | undefined): string {
  return node?.region ?? defaultRegion;
}

/** True for a name as it is stored. */
export function isRegionName(text: string): boolean {
  return /^[a-z0-9-]{1,63}$/.test(text);
}

/** Reads a name as people type it. Returns undefined if it is invalid. */
export function parseRegionName(text: string): string | undefined {
  const name = text.trim().toLowerCase();
  return isRegionName(name) ? name : undefined;
}

export type Placement = {
  /** Where the leader should be, best first. */
  readonly leaderRegions: readonly string[];
  /** The members in these regions may hold read leases. Sorted. */
  readonly readLeaseRegions: readonly string[];
};
