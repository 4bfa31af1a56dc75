/** Asks every member of every group which tokens its token files hold. */
import type { TokenFilesReport } from '../../rpc/index.ts';
import { unlessFailed } from '../../service/index.ts';

export type TokenSurvey = {
  /** The names of the members that hold a token, by the id that follows from its hash. */
  readonly holders: ReadonlyMap<string, readonly string[]>;
  /** The members and groups that did not respond. They may hold any token. */
  readonly silent: readonly string[];
};

type Group = {
  readonly name: string;
  readonly clusterId: string;
  readonly members: readonly { readonly peerAddress: string }[];
};

type Deps = {
  readonly own: TokenFilesReport;
  readonly otherGroups: readonly Group[];
  readonly fetch: (address: string) => Promise<TokenFilesReport>;
};

/** Never rejects with a `KvorumError`. */
export async function surveyTokenFiles({ own, otherGroups, fetch }: Deps): Promise<TokenSurvey> {
  const holders = new Map<string, string[]>();
  const silent: string[] = [];
  const asked = new Map<string, Promise<TokenFilesReport | undefined>>();
  const ask = async (address: string): Promise<TokenFilesReport | undefined> => {
    if (!asked.has(address)) asked.set(address, unlessFailed(fetch(address)));
    return await asked.get(address);
  };
  const askMembers = async (members: TokenFilesReport['members']): Promise<void> => {
    await Promise.all(
      members.map(async ({ nodeId, name, peerAddress }) => {
        const report = nodeId === own.nodeId ? own : await ask(peerAddress);
        // Another node may have taken the address of a member that is down.
        if (report?.nodeId !== nodeId) silent.push(name);
        else for (const id of report.tokenIds) holders.getOrInsert(id, []).push(name);
      }),
    );
  };
  // The directory's list of a group's members may be out of date, so the group's own nodes name them.
  const askGroup = async ({ name, clusterId, members }: Group): Promise<void> => {
    const reports = await Promise.all(members.map(async (each) => await ask(each.peerAddress)));
    const named = reports.flatMap((each) => (each?.clusterId === clusterId ? each.members : []));
    if (named.length === 0) silent.push(`the group ${name}`);
    await askMembers([...new Map(named.map((member) => [member.nodeId, member])).values()]);
  };
  await Promise.all([askMembers(own.members), ...otherGroups.map(askGroup)]);
  return { holders, silent: silent.toSorted() };
}
