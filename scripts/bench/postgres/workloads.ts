/** The workloads beside PostgreSQL. The mixes A to F have the proportions and distributions of YCSB's core workloads. */
import { random } from '../load/grpc-load.ts';
import { zipfianKeys, zipfianRanks } from '../load/zipfian.ts';
import type { Store } from './stores.ts';

type Call = () => Promise<unknown>;

export type Workload = {
  readonly name: string;
  readonly title: string;
  readonly callers: number;
  readonly call: Call;
  /** The target for Kvorum's ratio to PostgreSQL. */
  readonly ratioMin?: number;
};

const pageSize = 100;

function below(end: number): number {
  return Math.floor(random.next() * end);
}

function mix(share: number, first: Call, second: Call): Call {
  return () => (random.next() < share ? first() : second());
}

function ycsb(name: string, title: string, call: Call): Workload {
  return { name, title: `YCSB ${name}: ${title}`, callers: 64, call };
}

function requireRight(isRight: boolean, call: string): void {
  if (!isRight) throw new Error(`${call} returned a wrong result`);
}

/** The store has the documents below `filled`. Reads come first, while PostgreSQL's table is freshly vacuumed. */
export function workloadsOf(store: Store, filled: number): readonly Workload[] {
  const any = (): number => below(filled);
  const popular = zipfianKeys(filled, random);
  const age = zipfianRanks(filled, random);
  /** In the order in which their inserts were acknowledged. */
  const ids = Array.from({ length: filled }, (_, id) => id);
  const recent = (): number => ids.at(-1 - age()) ?? 0;
  let nextId = filled;

  const get = (idOf: () => number) => async (): Promise<void> => {
    const id = idOf();
    requireRight((await store.get(id))?.id === id, 'a get');
  };
  const put = (idOf: () => number) => (): Promise<unknown> => store.put(idOf());
  const modify = (idOf: () => number) => (): Promise<unknown> => store.modify(idOf());
  const insert = async (): Promise<void> => {
    const id = nextId++;
    await store.put(id);
    ids.push(id);
  };
  const list = async (id: number, limit: number): Promise<void> => {
    const from = Math.min(id, filled - limit);
    requireRight((await store.list(from, limit))[limit - 1]?.id === from + limit - 1, 'a list');
  };
  const page = (): Promise<void> => list(any(), pageSize);
  const scan = (): Promise<void> => list(popular(), 1 + below(pageSize));
  const count = async (): Promise<void> =>
    requireRight((await store.count()) === ids.length, 'a count');
  return [
    { name: 'get', title: 'Strong gets', callers: 64, call: get(any) },
    { name: 'one-get', title: 'Strong gets', callers: 1, call: get(any), ratioMin: 0.9 },
    { name: 'list', title: `Lists of ${pageSize}`, callers: 16, call: page, ratioMin: 1 },
    { name: 'count', title: 'Counts of all documents', callers: 1, call: count, ratioMin: 1 },
    { name: 'put', title: 'Puts', callers: 64, call: put(any) },
    { name: 'one-put', title: 'Puts', callers: 1, call: put(any), ratioMin: 0.75 },
    { name: 'transaction', title: 'Transactions: a get and a put', callers: 64, call: modify(any) },
    ycsb('A', '50% gets, 50% updates', mix(0.5, get(popular), put(popular))),
    ycsb('B', '95% gets, 5% updates', mix(0.95, get(popular), put(popular))),
    ycsb('C', 'gets', get(popular)),
    ycsb('D', '95% gets of recent documents, 5% inserts', mix(0.95, get(recent), insert)),
    ycsb('E', `95% lists of 1 to ${pageSize}, 5% inserts`, mix(0.95, scan, insert)),
    ycsb('F', '50% gets, 50% transactions', mix(0.5, get(popular), modify(popular))),
  ];
}
