/**
 * Runs catalog cases inside a client's process and prints one JSON line per case. Ordinary cases run one at a time;
 * those marked `waits` then run concurrently.
 */
import { rmSync } from 'node:fs';
import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { inspect, parseArgs } from 'node:util';
import type { KvKey } from '@deno/kv';
import type { Case, CaseContext, Client, ClientKv, CrossCase, TargetKind } from './case.ts';
import { reasonNotToRun } from './case.ts';
import { catalog } from './cases/catalog.ts';
import { pause } from './expectations.ts';
import { waitFor } from '../../support/wait-for.ts';

/** The timeout of one case; most take milliseconds. */
const caseMsMax = 180_000;
/** With maximum-length keys, this is half of a commit's size limit. */
const deletesPerCommit = 200;

/** Adapts one client library to the runner. */
export type ClientProgram = {
  readonly client: Client;
  /** `path` is a URL, a file, `:memory:`, or Kvorum's data directory. `token` defaults to the environment's. */
  readonly open: (path: string, token?: string) => Promise<ClientKv>;
  readonly u64: (value: bigint) => { readonly value: bigint };
  readonly isU64: (value: unknown) => boolean;
};

/** The result of a case, or of one step of a cross-client case. */
export type CaseResult = {
  readonly number: number;
  readonly outcome: 'passed' | 'failed';
  /** Set on failure. */
  readonly reason?: string;
  readonly ms: number;
};

export type Step = 'run' | 'write' | 'read';

/** A case, or one step of a cross-client case. */
type Task = Pick<Case, 'number' | 'waits' | 'only'> & {
  readonly run: (context: CaseContext) => Promise<void>;
};

function isStep(text: string): text is Step {
  return ['run', 'write', 'read'].includes(text);
}

export async function runProgram(program: ClientProgram): Promise<void> {
  const { values } = parseArgs({
    options: {
      target: { type: 'string', default: ':memory:' },
      step: { type: 'string', default: 'run' },
      only: { type: 'string', default: '' },
    },
  });
  if (!isStep(values.step))
    throw new Error(`--step must be run, write or read, not ${values.step}`);
  const numbers = new Set(values.only.split(',').filter(Boolean).map(Number));
  const isRemote = /^https?:/.test(values.target);
  // An embedded Kvorum node behaves like a cluster.
  const kind: TargetKind = isRemote || program.client === 'kvorum' ? 'kvorum' : 'local';
  const chosen = tasksOf(values.step, program.client, kind).filter(
    ({ number }) => numbers.size === 0 || numbers.has(number),
  );
  const target = { path: values.target, kind, isRemote, step: values.step };
  // Local-only cases use the queue, which all cases on one Kvorum database share, so there they run one at a time.
  const isSequential = ({ waits, only }: Task): boolean =>
    waits !== true || (kind === 'kvorum' && only === 'local');
  for (const task of chosen.filter(isSequential)) {
    await report(program, target, task);
  }
  await Promise.all(
    chosen
      .filter((task) => !isSequential(task))
      .map(async (task) => await report(program, target, task)),
  );
  if (kind === 'kvorum' && values.step === 'run') await leaveEmpty(program, values.target);
}

/** Empties the database: the next client cannot decode all of this client's values, or encode all of its keys. */
async function leaveEmpty(program: ClientProgram, path: string): Promise<void> {
  const kv = await program.open(path);
  try {
    await clear(kv);
  } finally {
    kv.close();
  }
}

/** Returns the work of `client` in `step`. */
function tasksOf(step: Step, client: Client, kind: TargetKind): readonly Task[] {
  return catalog.flatMap((it): readonly Task[] => {
    if ('leftOut' in it) return [];
    // Kvorum's client does not run against SQLite.
    if ('writer' in it && it.writer === 'kvorum' && kind === 'local') return [];
    if ('writer' in it) return crossTasksOf(it, step, client);
    if (step !== 'run' || reasonNotToRun(it, client, kind) !== undefined) return [];
    return [it];
  });
}

function crossTasksOf(it: CrossCase, step: Step, client: Client): readonly Task[] {
  if (step === 'write' && it.writer === client) return [{ number: it.number, run: it.write }];
  if (step === 'read' && it.readers.includes(client)) return [{ number: it.number, run: it.read }];
  return [];
}

type Target = {
  readonly path: string;
  readonly kind: TargetKind;
  readonly isRemote: boolean;
  readonly step: Step;
};

async function report(program: ClientProgram, target: Target, task: Task): Promise<void> {
  const beginMs = performance.now();
  let end: Pick<CaseResult, 'outcome' | 'reason'> = { outcome: 'passed' };
  try {
    await runTask(program, target, task);
  } catch (error) {
    const reason = error instanceof Error ? (error.stack ?? error.message) : String(error);
    end = { outcome: 'failed', reason };
  }
  const ms = Math.round(performance.now() - beginMs);
  const result: CaseResult = { number: task.number, ...end, ms };
  process.stdout.write(`${JSON.stringify(result)}\n`);
}

/** Runs one case on its own connections, and always closes them. */
async function runTask(program: ClientProgram, target: Target, task: Task): Promise<void> {
  const folder =
    !target.isRemote && task.waits === true
      ? await mkdtemp(join(tmpdir(), 'kvorum-case-'))
      : undefined;
  const path = folder === undefined ? target.path : join(folder, 'kv.sqlite3');
  const kv = await program.open(path);
  const opened = [kv];
  const context: CaseContext = {
    client: program.client,
    target: target.kind,
    kv,
    open: async () => {
      // Neither an in-memory database nor a data directory can be opened twice.
      if (path === ':memory:' || (!target.isRemote && target.kind === 'kvorum')) return kv;
      const another = await program.open(path);
      opened.push(another);
      return another;
    },
    openWithToken: async (token) => await program.open(path, token),
    u64: (value) => program.u64(value),
    isU64: (value) => program.isU64(value),
    afterExpiry: async (deadlineMs) =>
      await afterExpiry(kv, deadlineMs, async () =>
        target.kind === 'local' ? await program.open(path) : undefined,
      ),
  };
  try {
    if (target.step === 'run' && task.waits !== true && path !== ':memory:') await clear(kv);
    await withTimeout(caseMsMax, task.run(context));
  } finally {
    for (const each of opened) each.close();
    if (folder !== undefined) rmSync(folder, { recursive: true, force: true });
  }
}

/**
 * Deletes every entry.
 *
 * @throws Error if one remains. Some keys can be written but not deleted; a case that writes one must let it expire.
 */
async function clear(kv: ClientKv): Promise<void> {
  const all = { prefix: [] };
  let keys: KvKey[] = [];
  const deleteAll = async (): Promise<void> => {
    const commit = kv.atomic();
    for (const key of keys) commit.delete(key);
    await commit.commit();
    keys = [];
  };
  for await (const { key } of kv.list(all)) {
    keys.push(key);
    if (keys.length === deletesPerCommit) await deleteAll();
  }
  if (keys.length > 0) await deleteAll();
  for await (const { key } of kv.list(all)) throw new Error(`cannot delete ${inspect(key)}`);
}

/**
 * Waits until the entries that expire by `deadlineMs` are gone, which a sentinel with a later expiry shows. SQLite
 * removes them when `reopen` opens it again.
 */
async function afterExpiry(
  kv: ClientKv,
  deadlineMs: number,
  reopen: () => Promise<ClientKv | undefined>,
): Promise<void> {
  await pause(deadlineMs - Date.now());
  const sentinel = ['swept', deadlineMs];
  await kv.set(sentinel, 1, { expireIn: 5 });
  await pause(10);
  const another = await reopen();
  try {
    await waitFor(
      'the expiry',
      async () => (await kv.get(sentinel)).versionstamp === null,
      caseMsMax,
    );
  } finally {
    another?.close();
  }
}

async function withTimeout(ms: number, task: Promise<void>): Promise<void> {
  let timer: ReturnType<typeof setTimeout> | undefined;
  const timeout = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error(`timed out after ${ms} ms`)), ms);
  });
  try {
    await Promise.race([task, timeout]);
  } finally {
    clearTimeout(timer);
  }
}
