/** The tables of Deno KV. */

/** How many of its migrations Deno finds applied. */
export const schemaVersion = 3;

/** Deno has one queue and ignores this table, which holds the messages of the others. */
export const namedQueues = 'kvorum_queue';

/** Deno ignores this table too: it would deliver these messages out of order. */
export const orderedQueues = 'kvorum_ordered_queue';

/** Deno ignores this table as well. A row has an index or a schedule, as in definitions.ts. */
export const definitions = 'kvorum_definitions';

/** Both lists are JSON text; a key is an array of its bytes. */
const message = `id text not null, data blob not null, backoff_schedule text not null,
  keys_if_undelivered blob not null`;

export const schema = `
  create table migration_state (k integer not null primary key, version integer not null);
  create table data_version (k integer primary key, version integer not null, seq integer not null default 0);
  create table kv (
    k blob primary key, v blob not null, v_encoding integer not null, version integer not null,
    seq integer not null default 0, expiration_ms integer not null default -1
  ) without rowid;
  create index kv_expiration_ms_idx on kv (expiration_ms);
  create table queue (ts integer not null, ${message}, primary key (ts, id));
  create table queue_running (deadline integer not null, ${message}, primary key (deadline, id));
  create table ${namedQueues} (ts integer not null, ${message}, topic text not null);
  create table ${orderedQueues} (ts integer not null, ${message}, topic text not null, ordering_key blob not null);
  create table ${definitions} (json text not null);
  insert into migration_state values (0, ${schemaVersion});
`;
