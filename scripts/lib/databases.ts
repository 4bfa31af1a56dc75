/** Databases for benchmarks, soaks and tests. */
export { createDatabase, type CreatedDatabase } from '../../verify/chaos/cluster/databases.ts';
