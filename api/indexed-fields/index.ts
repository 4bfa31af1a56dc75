/** The fields of a value as an index reads them. Nodes and transactions share this, so it runs in any runtime. */
export { readFields } from './fields.ts';
