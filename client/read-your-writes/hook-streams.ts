/** Makes a client's commits wait for those of its hooks' streams that they may change. */
import { encodeKey, hasTarget, type Mutation } from '../../api/model/index.ts';
import { compareBytes } from '../../base/byte-arrays.ts';
import type { IndexInfo } from '../core/index-calls.ts';
import { withIndexes } from '../indexes.ts';
import type { Calls, Committed } from '../internal/calls.ts';
import { versionstampOf } from '../internal/keys.ts';
import { spanOfName, spanOfPrefix, touches, type Span } from '../internal/spans.ts';
import { HookStream, type Open, type State, type Subject } from './hook-stream.ts';

/** The definitions of the indexes are fetched again after this long, or for a new stream. */
const indexesMs = 10_000;

/** Undefined while the definitions are unknown. Any range with a name may then be of an index. */
type Indexes = readonly IndexInfo[] | undefined;

const streamsByCalls = new WeakMap<Calls, HookStreams>();

/** Yields the states of `open`. Until `end` aborts, the commits of `calls` wait for them. */
export async function* hookStream<T extends State>(
  calls: Calls,
  subject: Subject,
  open: Open<T>,
  end: AbortSignal,
): AsyncGenerator<T, void, undefined> {
  const streams = streamsByCalls.get(calls) ?? new HookStreams(calls);
  streamsByCalls.set(calls, streams);
  calls.awaitHooks = (mutations, commit) => streams.after(mutations, commit);
  const stream = new HookStream(subject, {
    clock: calls.clock,
    validate: (checks, options) => calls.reads.validate(checks, options),
  });
  const leave = streams.add(stream);
  // A generator that nobody reads does not reach its `finally`.
  end.addEventListener('abort', leave);
  try {
    yield* stream.follow(open, end);
  } finally {
    leave();
  }
}

class HookStreams {
  readonly #calls: Calls;
  readonly #streams = new Set<HookStream>();
  #indexes: { readonly until: number; all?: Indexes } | undefined;

  constructor(calls: Calls) {
    this.#calls = calls;
  }

  /** Returns a function that removes the stream. */
  add(stream: HookStream): () => void {
    this.#indexes = undefined;
    this.#streams.add(stream);
    return () => void this.#streams.delete(stream);
  }

  async after<Result extends Committed>(
    mutations: readonly Mutation[],
    commit: Promise<Result>,
  ): Promise<Result> {
    // Asked for now, so that the response arrives before that of the commit.
    this.#fetchIndexes(mutations);
    const result = await commit;
    const versionstamp = committedAt(result);
    const catchUp = async (stream: HookStream): Promise<void> => {
      const { spans } = stream;
      const own = mutations.filter((each) => spans.some((span) => touches(each, span)));
      const isFed = spans.some((span) => feeds(mutations, span, this.#indexes?.all));
      const isCertain = own.some(({ kind }) => kind === 'set');
      if (versionstamp && (own.length > 0 || isFed)) await stream.catchUp(versionstamp, isCertain);
    };
    await Promise.all(Array.from(this.#streams, catchUp));
    return result;
  }

  #fetchIndexes(mutations: readonly Mutation[]): void {
    const now = this.#calls.clock.monotonic();
    if (now <= (this.#indexes?.until ?? -Infinity)) return;
    const spans = [...this.#streams].flatMap((stream) => stream.spans);
    if (!spans.some((span) => feeds(mutations, span, undefined))) return;
    const fetched: { readonly until: number; all?: Indexes } = { until: now + indexesMs };
    this.#indexes = fetched;
    withIndexes(this.#calls, [], {}, (indexes) => indexes.list()).then(
      (all) => (fetched.all = all),
      () => undefined,
    );
  }
}

function committedAt(result: Committed): Uint8Array | undefined {
  if ('ok' in result) return versionstampOf(result.versionstamp);
  return result.kind === 'committed' ? result.versionstamp : undefined;
}

/** Returns true if the span may lie in an index that the mutations may change. */
function feeds(mutations: readonly Mutation[], span: Span, indexes: Indexes): boolean {
  const name = spanOfName(span);
  if (name === undefined || mutations.length === 0) return false;
  // A commit cannot write under the name of an index.
  if (indexes === undefined)
    return !mutations.some((each) => !hasTarget(each, 'range') && touches(each, name));
  const index = indexes.find((each) => compareBytes(encodeKey([each.name]), name.start) === 0);
  return index !== undefined && mutations.some((each) => touches(each, spanOfPrefix(index.prefix)));
}
