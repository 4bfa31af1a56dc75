/** The only differences between Deno's SQLite and Kvorum that the differential test ignores. */
import type { Mutation, Step } from './step.ts';
import type { DifferentialTarget } from './target.ts';

/**
 * `remote error`: Deno wraps a server's error message in a prefix with the URL and status, while SQLite throws a
 * TypeError with the bare message. Returns the bare message.
 */
export function textOfError(error: unknown): string {
  const message = error instanceof Error ? error.message : String(error);
  return withoutAdvice(message).replace(
    /^KV Connect failed to call '[^']*' \(status=\d+ [^)]*\): /,
    '',
  );
}

/** Kvorum's client adds advice to some of Deno's messages. */
export function withoutAdvice(message: string): string {
  return message.replace(/; (?:a key is|pass an|split it|store it).*$/, '');
}

/**
 * `no rollback`: when a mutation fails, SQLite keeps the commit's earlier mutations and Kvorum keeps none. Deletes
 * every key that the step touched, so that the targets agree again.
 */
export async function undoPartialCommit(target: DifferentialTarget, step: Step): Promise<void> {
  if (step.kind !== 'commit' || step.mutations.length < 2) return;
  const deletes: Mutation[] = [];
  for (const mutation of step.mutations) {
    if (mutation.type === 'set' && mutation.isVersionstamped) {
      for await (const { key } of target.list({ prefix: mutation.key }, {})) {
        deletes.push({ type: 'delete', key });
      }
    } else deletes.push({ type: 'delete', key: mutation.key });
  }
  for (const mutation of deletes) await target.commit([], [mutation]);
}
