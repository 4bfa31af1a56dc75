/** Finds a database that two sites serve, although they are in contact. */
import { numberIn, type Database } from './model.ts';
import { nameOfSite, type Site, type Sites } from './sites.ts';

/**
 * Returns the first group, the sites that call it, and the former first groups that call one of those. A detached site calls
 * nobody, and an old machine that knows only other old machines cannot learn anything.
 */
export function sitesInContact(sites: Sites): readonly Site[] {
  const calls = (from: Site, to: Site): boolean => {
    const [caller, callee] = [from, to].map((site) => sites.leaderOf(site)?.groups.context);
    if (caller?.directory.identity?.isDetached !== false) return false;
    if (callee?.directory.identity?.isDetached !== false) return false;
    return caller.groups.some(({ clusterId }) => clusterId === callee.deps.clusterId);
  };
  const followers = sites.all.filter((site) => calls(site, sites.first));
  return sites.all.filter(
    (site) =>
      followers.includes(site) ||
      (site.group === 0 &&
        followers.some((each) => each.status === 'current' && calls(site, each))),
  );
}

export function findTwoOwners(sites: Sites, databases: readonly Database[]): string | undefined {
  const inContact = sitesInContact(sites);
  for (const database of databases) {
    const owners = inContact.filter((site) => {
      const leader = sites.leaderOf(site);
      const number = leader && numberIn(leader.stateMachine, database);
      return number !== undefined && leader?.groups.routing.locate(number).kind === 'here';
    });
    if (owners.length > 1)
      return `${database.name} is served by ${owners.map(nameOfSite).join(' and by ')}`;
  }
  return undefined;
}
