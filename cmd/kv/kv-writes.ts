/** Actions of the `kv` commands that write. Each returns an exit code, or throws on failure. */
import {
  mutationTraits,
  resolveSelector,
  type Check,
  type Expiry,
  type Mutation,
} from '../../api/model/index.ts';
import { valueToJson } from '../../api/tagged-json/index.ts';
import { countOf, formatTime } from '../../base/format.ts';
import { invariant } from '../../base/invariant.ts';
import type { Context } from '../common/context.ts';
import { exitCodes } from '../exit-codes.ts';
import type { ExitCode } from '../exit-codes.ts';
import { requireConfirmation } from '../common/confirm.ts';
import { CommandError, UsageError } from '../common/errors.ts';
import type { AtomicStep } from './atomic-syntax.ts';
import { hexOf } from './change-display.ts';
import { requireOutsideIndexes } from './index-ranges.ts';
import { formatKey, parseKey } from './key-syntax.ts';
import { encode, encodeRange, notFound } from './kv-context.ts';
import { countEntries } from './kv-reads.ts';
import { describeRange } from './range-syntax.ts';
import type { PartsRange } from './range-syntax.ts';
import { describeSimilar, notingAbsentKeys } from './similar-keys.ts';
import { valueToText } from './value-display.ts';
import { encodeOperand, readValue } from './value-syntax.ts';
import type { OperandType, ValueType } from './value-syntax.ts';

/** The prompt counts no further, so that it appears at once. */
const promptCountMax = 100_000;

export type RawBounds = { readonly min?: string | undefined; readonly max?: string | undefined };
export type Consent = { readonly dryRun?: boolean; readonly yes?: boolean };

export async function kvSet(
  context: Context,
  request: {
    readonly key: string;
    readonly value: string;
    readonly type: ValueType;
    readonly expiry?: Expiry | undefined;
  },
): Promise<ExitCode> {
  const key = parseKey(request.key);
  const { value: text, type, expiry } = request;
  return await commit(context, [{ kind: 'set', key, text, type, expiry }]);
}

export async function kvDelete(
  context: Context,
  texts: readonly string[],
  { dryRun = false }: Consent = {},
): Promise<ExitCode> {
  const keys = texts.map(parseKey);
  if (!dryRun) {
    const steps = keys.map((key) => ({ kind: 'delete', key }) as const);
    return await notingAbsentKeys(context, keys, async () => await commit(context, steps));
  }
  const encoded = keys.map(encode);
  const { entries } = await context.client.read(encoded, { consistency: 'strong' });
  const found = entries.filter(({ versionstamp }) => versionstamp !== undefined);
  const count = new Set(found.map(({ key }) => hexOf(key))).size;
  const preview = `permanently delete ${countOf(count, 'entry')}`;
  return await notingAbsentKeys(context, keys, () => printDryRun(context, preview, count));
}

export async function kvDeleteRange(
  context: Context,
  range: PartsRange,
  { dryRun = false, yes = false }: Consent,
): Promise<ExitCode> {
  const { client, io } = context;
  // Refuses an invalid range before the prompt.
  toRangeDeletion(range);
  if (dryRun || (!yes && io.stdinIsTerminal)) await requireOutsideIndexes(context, range);
  const preview = (what: string): string => `permanently delete ${what} ${describeRange(range)}`;
  const request = {
    ...encodeRange(range),
    consistency: 'strong',
    reverse: false,
  } as const;
  if (dryRun) {
    const count = await countEntries(client, request);
    return await printDryRun(context, preview(countOf(count, 'entry')), count);
  }
  if (!yes) {
    const limit = promptCountMax + 1;
    const count = io.stdinIsTerminal ? await countEntries(client, { ...request, limit }) : 0;
    const what = count < limit ? countOf(count, 'entry') : `more than ${promptCountMax} entries`;
    const effect = `permanently deletes the entries ${describeRange(range)}`;
    await requireConfirmation(io, { preview: preview(what), effect });
  }
  return await commit(context, [{ kind: 'deleteRange', range }]);
}

export async function kvSum(
  context: Context,
  request: { readonly key: string; readonly operand: string; readonly type: OperandType },
): Promise<ExitCode> {
  const { operand: text, type } = request;
  const unbounded = { min: undefined, max: undefined, clamp: false };
  const key = parseKey(request.key);
  return await commit(context, [{ kind: 'sum', key, text, type, ...unbounded }]);
}

export async function kvIncrement(
  context: Context,
  request: RawBounds & {
    readonly key: string;
    readonly operand: string;
    readonly type: OperandType;
    readonly expiry: Expiry | undefined;
  },
): Promise<ExitCode> {
  const { operand, type, expiry } = request;
  const key = encode(parseKey(request.key));
  const value = encodeOperand(operand, type);
  const boundType = type === 'u64' ? 'bigint' : type;
  const min = toBound(request.min, boundType);
  const max = toBound(request.max, boundType);
  const change = { key, value, ...(expiry && { expiry }) };
  const mutations: Mutation[] = [
    min.length + max.length > 0
      ? { kind: 'boundedIncrement', min, max, ...change }
      : { kind: 'increment', ...change },
  ];
  const { client, exactlyOnce, output } = context;
  context.onSending('entries');
  const result = await client.atomic({ checks: [], mutations }, { exactlyOnce });
  if (result.kind === 'conflict')
    throw checkFailed('the counter would be out of bounds', request.key);
  invariant(result.counters?.[0] !== undefined, 'an increment returns its counter');
  const counter = result.counters[0];
  await output.printResult(valueToText(counter.value), {
    ok: true,
    versionstamp: hexOf(result.versionstamp),
    value: valueToJson(counter.value),
    expireAt: counter.expireAtMs === 0 ? null : formatTime(counter.expireAtMs),
  });
  return exitCodes.done;
}

/** No `expiry` clears it. */
export async function kvSetExpiry(
  context: Context,
  key: string,
  expiry: Expiry | undefined,
): Promise<ExitCode> {
  return await commit(context, [{ kind: 'setExpiry', key: parseKey(key), expiry }]);
}

/** `expiry` applies to every set that has no expiry of its own. */
export async function kvAtomic(
  context: Context,
  written: readonly AtomicStep[],
  expiry?: Expiry,
): Promise<ExitCode> {
  if (expiry !== undefined && !written.some(isSet)) {
    throw new UsageError('only a set can expire, and this operation has none');
  }
  const steps = written.map((step) => (isSet(step) ? { expiry, ...step } : step));
  if (steps.length === 0) {
    throw new UsageError('an atomic operation needs at least one --check, --set, --sum, ...');
  }
  return await commit(context, steps);
}

function isSet({ kind }: AtomicStep): boolean {
  return kind !== 'check' && mutationTraits[kind].stores === 'value';
}

async function commit(context: Context, steps: readonly AtomicStep[]): Promise<ExitCode> {
  const checkSteps = steps.filter((step) => step.kind === 'check');
  const mutationSteps = steps.filter((step) => step.kind !== 'check');
  const checks: Check[] = checkSteps.map(({ key, versionstamp }) => ({
    key: encode(key),
    versionstamp,
  }));
  const mutations: Mutation[] = [];
  for (const step of mutationSteps) mutations.push(await toMutation(context, step));
  const { client, exactlyOnce } = context;
  context.onSending('entries');
  const result = await client.atomic({ checks, mutations }, { exactlyOnce });
  if (result.kind === 'committed') {
    const versionstamp = hexOf(result.versionstamp);
    await context.output.printResult(versionstamp, { ok: true, versionstamp });
    return exitCodes.done;
  }
  const { failedChecks, missingEntries = [] } = result;
  if (failedChecks.length === 0) {
    const missing = mutationSteps.flatMap((step, at) =>
      'key' in step && missingEntries.includes(at) ? [step.key] : [],
    );
    throw notFound(
      `not found, nothing was changed: ${keysAt(mutationSteps, missingEntries)}`,
      await describeSimilar(context, missing),
    );
  }
  throw checkFailed('a check failed', keysAt(checkSteps, failedChecks));
}

function checkFailed(reason: string, keys: string): CommandError {
  return new CommandError(`${reason}, nothing was changed: ${keys}`, {
    exitCode: exitCodes.checkFailed,
    code: 'CHECK_FAILED',
  });
}

function keysAt(steps: readonly AtomicStep[], positions: readonly number[]): string {
  const keys = steps.map((step) => ('key' in step ? formatKey(step.key) : undefined));
  return positions.map((position) => keys[position] ?? `#${position}`).join(' ');
}

async function toMutation(
  context: Context,
  step: Exclude<AtomicStep, { kind: 'check' }>,
): Promise<Mutation> {
  if (step.kind === 'deleteRange') {
    const deletion = toRangeDeletion(step.range);
    await requireOutsideIndexes(context, step.range);
    return deletion;
  }
  const key = encode(step.key);
  switch (step.kind) {
    case 'set':
    case 'setVersionstampedKey': {
      const value = await readValue(step.text, step.type, context.io);
      const { kind, expiry } = step;
      return { kind, key, value, ...(expiry !== undefined && { expiry }) };
    }
    case 'delete':
      return { kind: 'delete', key };
    case 'setExpiry': {
      const { kind, expiry } = step;
      return { kind, key, ...(expiry !== undefined && { expiry }) };
    }
    case 'sum':
      return {
        kind: 'sum',
        key,
        value: encodeOperand(step.text, step.type),
        min: toBound(step.min, step.type),
        max: toBound(step.max, step.type),
        clamp: step.clamp,
      };
    case 'min':
    case 'max':
      return { kind: step.kind, key, value: encodeOperand(step.text, 'u64') };
  }
}

function toRangeDeletion(range: PartsRange): Mutation {
  const bounds = resolveSelector({ ...encodeRange(range), reverse: false, cursor: '' });
  if (bounds.kind === 'range') return { kind: 'deleteRange', key: bounds.start, end: bounds.end };
  throw new UsageError(`the range ${describeRange(range)} is invalid: ${bounds.message}`);
}

/** Encodes a min or max as a V8 number or bigint. A u64 sum cannot have bounds. */
function toBound(text: string | undefined, type: OperandType): Uint8Array {
  if (text === undefined) return new Uint8Array();
  if (type === 'u64') {
    throw new UsageError('min and max of a sum need a valueType of number or bigint');
  }
  return encodeOperand(text, type).bytes;
}

async function printDryRun(context: Context, preview: string, count: number): Promise<ExitCode> {
  await context.output.printResult(`would ${preview}`, { dryRun: true, preview, count });
  return exitCodes.done;
}
