/** The load's requests for etcd. */
import protobuf from 'protobufjs';

import {
  encodeBenchKey,
  listEntries,
  Template,
  type Dialect,
  type Operation,
} from '../../../cmd/bench/index.ts';
import type { SetIfUnchanged } from './compare-and-set.ts';
import { countField, type WatchDialect } from './watch-load.ts';

/** The fields of etcdserverpb that the benchmarks use. */
export const { root: etcdSchema } = protobuf.parse(`
  edition = "2023";
  message Put { bytes key = 1; bytes value = 2; }
  message Range { bytes key = 1; bytes end = 2; int64 limit = 3; bool serializable = 7; }
  message Compare { int32 target = 2; bytes key = 3; int64 createRevision = 5; int64 modRevision = 6; }
  message Found { int64 modRevision = 3; }
  message RangeResponse { Found found = 2; }
  message Op { Put put = 2; }
  message Txn { repeated Compare compare = 1; repeated Op success = 2; }
  message Watch { Range create = 1; }
  message Compaction { int64 revision = 1; bool physical = 2; }
  message Header { uint64 memberId = 2; int64 revision = 3; }
  message Status { Header header = 1; uint64 leader = 4; uint64 term = 6; }
`);
/** Tag of `WatchResponse.events`. */
const eventsTag = 0x5a;

export function encodeEtcd(type: string, fields: object): Uint8Array {
  return etcdSchema.lookupType(type).encode(fields).finish();
}

const putPath = '/etcdserverpb.KV/Put';
const rangePath = '/etcdserverpb.KV/Range';
const txnPath = '/etcdserverpb.KV/Txn';
const targetCreateRevision = 1;
const targetModRevision = 2;
const acceptAny = (): boolean => true;

export function etcdDialect(valueBytes: number): Dialect {
  const put = new Template({ keys: 1, valueBytes }, ([key], value) =>
    encodeEtcd('Put', { key, value }),
  );
  const gets = {
    strong: new Template({ keys: 1, valueBytes: 0 }, ([key]) => encodeEtcd('Range', { key })),
    eventual: new Template({ keys: 1, valueBytes: 0 }, ([key]) =>
      encodeEtcd('Range', { key, serializable: true }),
    ),
  };
  // The range ends at the limit, because etcd counts the entries of the whole range regardless of the limit.
  const list = new Template({ keys: 2, valueBytes: 0 }, ([key, end]) =>
    encodeEtcd('Range', { key, end, limit: listEntries }),
  );
  // The default comparison is EQUAL; the creation revision of an absent key is 0.
  const compare = [{ target: targetCreateRevision, key: encodeBenchKey(-1), createRevision: 0 }];
  const atomic = new Template({ keys: 2, valueBytes }, (keys, value) =>
    encodeEtcd('Txn', { compare, success: keys.map((key) => ({ put: { key, value } })) }),
  );
  return {
    put: (key, value) => ({
      path: putPath,
      message: put.key(0, key).value(value).message,
      responseBytesMin: 1,
      accepts: acceptAny,
    }),
    get: (key, consistency) => range(gets[consistency].key(0, key), valueBytes),
    list: (key, count = listEntries) =>
      range(list.key(0, key).key(1, key + count), count * valueBytes),
    atomic: ([first, second], value) =>
      txn(atomic.key(0, first).key(1, second).value(value).message),
    setAll: (keys, nextValue) => {
      const success = keys.map((key) => ({
        put: { key: encodeBenchKey(key), value: nextValue() },
      }));
      return txn(encodeEtcd('Txn', { success }));
    },
  };
}

const rangeResponse = etcdSchema.lookupType('RangeResponse');

export const etcdSetIfUnchanged: SetIfUnchanged = (key, value, read) => {
  const { found }: { readonly found?: object } = rangeResponse.toObject(rangeResponse.decode(read));
  const compare = [{ target: targetModRevision, key, ...found }];
  return txn(encodeEtcd('Txn', { compare, success: [{ put: { key, value } }] }));
};

export const etcdWatch: WatchDialect = {
  path: '/etcdserverpb.Watch/Watch',
  request: (key) => encodeEtcd('Watch', { create: { key } }),
  isOpenEnded: true,
  countEvents: (message) => countField(message, eventsTag),
};

export const etcdPrefixWatch: WatchDialect = {
  ...etcdWatch,
  request: (key, end) => encodeEtcd('Watch', { create: { key, end } }),
};

function txn(message: Uint8Array): Operation {
  return { path: txnPath, message, responseBytesMin: 1, accepts: hasSucceeded };
}

/** TxnResponse: 1 header (shorter than 128 bytes), then 2 succeeded. */
function hasSucceeded(message: Uint8Array): boolean {
  const succeededAt = 2 + (message[1] ?? 0);
  return message[succeededAt] === 0x10 && message[succeededAt + 1] === 1;
}

function range({ message }: Template, responseBytesMin: number): Operation {
  return { path: rangePath, message, responseBytesMin, accepts: acceptAny };
}
