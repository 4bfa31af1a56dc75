/** Encodes benchmark operations as requests to Kvorum's KV service. */
import { kvMethods } from '../../api/index.ts';
import * as wire from '../../protos/gen/kv.ts';
import { encodeBenchKey, listEntries, Template, type Dialect, type Operation } from './workload.ts';

const { AtomicRequest, Consistency, GetRequest, ListRequest, MutationKind, ValueEncoding } = wire;

const atomicPath = kvMethods.Atomic.path;
const getPath = kvMethods.Get.path;
const listPath = kvMethods.List.path;
/** Protobuf tag of `AtomicResponse.committed`. A conflict starts with a different tag. */
const committedTag = 0x0a;
const isCommitted = (message: Uint8Array): boolean => message[0] === committedTag;
const acceptAny = (): boolean => true;

/** `prefix` is the encoded start of every key. */
export function kvorumDialect(valueBytes: number, prefix?: Uint8Array): Dialect {
  const put = new Template({ keys: 1, valueBytes, prefix }, ([key], value) =>
    AtomicRequest.encode({ mutations: [set(key, value)] }).finish(),
  );
  const gets = {
    strong: getTemplate(Consistency.CONSISTENCY_STRONG, prefix),
    eventual: getTemplate(Consistency.CONSISTENCY_EVENTUAL, prefix),
  };
  const list = new Template({ keys: 2, valueBytes: 0, prefix }, ([start, end]) =>
    ListRequest.encode({
      start,
      end,
      limit: listEntries,
      consistency: Consistency.CONSISTENCY_STRONG,
    }).finish(),
  );
  const atomic = new Template({ keys: 2, valueBytes, prefix }, (keys, value) =>
    AtomicRequest.encode({
      checks: [{ key: encodeBenchKey(-1, prefix), versionstamp: new Uint8Array() }],
      mutations: keys.map((key) => set(key, value)),
    }).finish(),
  );
  return {
    put: (key, value) => write(put.key(0, key).value(value).message),
    get: (key, consistency) => ({
      path: getPath,
      message: gets[consistency].key(0, key).message,
      responseBytesMin: valueBytes,
      accepts: acceptAny,
    }),
    list: (key, count = listEntries) => ({
      path: listPath,
      message: list.key(0, key).key(1, key + count).message,
      responseBytesMin: count * valueBytes,
      accepts: acceptAny,
    }),
    atomic: ([first, second], value) =>
      write(atomic.key(0, first).key(1, second).value(value).message),
    setAll: (keys, nextValue) =>
      write(
        AtomicRequest.encode({
          mutations: keys.map((key) => set(encodeBenchKey(key, prefix), nextValue())),
        }).finish(),
      ),
  };
}

function write(message: Uint8Array): Operation {
  return { path: atomicPath, message, responseBytesMin: 1, accepts: isCommitted };
}

function set(key: Uint8Array | undefined, data: Uint8Array): wire.IMutation {
  return {
    key,
    kind: MutationKind.MUTATION_KIND_SET,
    value: { data, encoding: ValueEncoding.VALUE_ENCODING_BYTES },
  };
}

function getTemplate(consistency: wire.Consistency, prefix: Uint8Array | undefined): Template {
  return new Template({ keys: 1, valueBytes: 0, prefix }, (keys) =>
    GetRequest.encode({ keys: [...keys], consistency }).finish(),
  );
}
