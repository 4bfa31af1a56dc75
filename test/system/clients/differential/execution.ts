/** Executes a step on one target and renders its result as comparable text. */
import type { KvListOptions } from '@deno/kv';
import { renderCursor, renderEntry } from './rendering.ts';
import type { StampNames } from './rendering.ts';
import type { Check, Step } from './step.ts';
import type { DifferentialTarget } from './target.ts';
import { textOfError, undoPartialCommit } from './tolerated.ts';

/** A database, with names for the versionstamps it has returned. */
export type Side = { readonly target: DifferentialTarget; readonly names: StampNames };

const unissuedStamp = `${'f'.repeat(19)}0`;

export async function execute(side: Side, step: Step): Promise<string> {
  try {
    return await resultOf(side, step);
  } catch (error) {
    await undoPartialCommit(side.target, step);
    return `error: ${textOfError(error)}`;
  }
}

async function resultOf(side: Side, step: Step): Promise<string> {
  const { target, names } = side;
  switch (step.kind) {
    case 'get':
      return renderEntry(await target.get(step.key), names);
    case 'getMany': {
      const entries = await target.getMany(step.keys);
      return entries.map((entry) => renderEntry(entry, names)).join('\n');
    }
    case 'list':
      return await listText(side, step);
    case 'commit': {
      const checks = [];
      for (const check of step.checks) checks.push(await checkOf(side, check));
      const { ok, versionstamp } = await target.commit(checks, step.mutations);
      return ok ? `committed ${names.nameNew(versionstamp ?? '')}` : 'a check failed';
    }
  }
}

/** Resolves a check's `StampChoice` to a versionstamp of this target. */
async function checkOf(
  { target, names }: Side,
  { key, stamp }: Check,
): Promise<{ readonly key: Check['key']; readonly versionstamp: string | null }> {
  switch (stamp) {
    case 'current':
      return { key, versionstamp: (await target.get(key)).versionstamp };
    case 'absent':
      return { key, versionstamp: null };
    case 'unissued':
      return { key, versionstamp: unissuedStamp };
    default:
      return { key, versionstamp: names.at(stamp.shownIndex) ?? null };
  }
}

async function listText(
  { target, names }: Side,
  step: Extract<Step, { readonly kind: 'list' }>,
): Promise<string> {
  const lines: string[] = [];
  /** Lists up to `entriesMax` entries and returns the cursor. */
  const listUpTo = async (options: KvListOptions, entriesMax: number): Promise<string> => {
    const list = target.list(step.selector, options);
    for (let taken = 0; taken < entriesMax; taken += 1) {
      const { done, value } = await list.next();
      if (done === true) break;
      lines.push(renderEntry(value, names));
    }
    return list.cursor;
  };
  const cursor = await listUpTo(step.options, step.resumeAfter ?? Infinity);
  lines.push(`cursor ${renderCursor(cursor, names)}`);
  if (step.resumeAfter !== undefined && cursor !== '') {
    const end = await listUpTo({ ...step.options, cursor }, Infinity);
    lines.push(`cursor ${renderCursor(end, names)}`);
  }
  return lines.join('\n');
}
