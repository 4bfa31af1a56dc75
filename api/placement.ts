/** Regions, zones, and what the operator has chosen for them. */
import type { LogIndex } from '../base/brand.ts';
import type { Membership } from '../raft/index.ts';

export type Placement = NonNullable<Membership['placement']>;

/** An absent list stays as it is, and an empty one means none. */
export type PlacementChange = { readonly kind: 'setPlacement' } & Partial<Placement>;

export type PlacementRequest = Partial<Placement> & {
  /** The index of the membership that the caller saw (M-7). */
  readonly basedOn?: LogIndex;
  /** Accepts regions that have no member yet. */
  readonly force?: boolean;
};

export type PlacementResult = { readonly membershipIndex: LogIndex; readonly placement: Placement };

export const defaultRegion = 'default';
export const regionsMax = 32;
export const regionNameRule = '1 to 63 lower-case letters, digits and hyphens';

export function regionOf(member: { readonly region?: string | undefined } | undefined): string {
  return member?.region ?? defaultRegion;
}

export function parseRegionName(text: string): string | undefined {
  const name = text.trim().toLowerCase();
  return /^[a-z0-9-]{1,63}$/.test(name) ? name : undefined;
}
