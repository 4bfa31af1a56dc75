/** The Raft groups of a cluster. protos/admin.proto describes the fields. */
export type { ListGroupsResponse as GroupsOverview } from '../protos/gen/admin.ts';

/** The name is also that of a folder in a backup. */
export const groupNameRule = '1 to 32 characters of a-z, 0-9 and "-", beginning with a letter';

export function isGroupName(text: string): boolean {
  return /^[a-z][a-z0-9-]{0,31}$/.test(text);
}
