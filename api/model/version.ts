/**
 * The cluster versions that this build supports.
 *
 * 1: release 0.1.0.
 * 2: state format 5; revoked tokens are remembered; range deletion, `setExpiry` and uploaded blobs.
 * 3: a database's data can be replaced; backup histories.
 * 4: release 0.4.0.
 */

/** The version of a new cluster, and of one whose state has no version record. */
export const firstClusterVersion = 1;

/** The highest version that this build supports. */
export const latestClusterVersion = 4;
