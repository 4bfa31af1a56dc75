/** Which calls count against the share of administration, if their caller may administer the cluster. */

/** The token alone does not decide, because a program with an admin token can leak connections too. */
export function isAdministration(path: string | undefined): boolean {
  return path !== undefined && /^\/kvorum\.(?:admin|backup|signing)\./.test(path);
}

/** Stands for all such calls. */
export const administrationPath = '/kvorum.admin.v1.Admin/Status';
